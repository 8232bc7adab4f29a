package kontiki.kvstore.cli.top;

import java.net.URI;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.cli.Connection;
import kontiki.pki.transport.TlsIdentity;
import org.jspecify.annotations.Nullable;

/**
 * Polls all members of a cluster. Starts with the given endpoints and discovers the other members,
 * including ones that join later, from their member lists. Not thread-safe.
 */
final class Cluster implements AutoCloseable {
  /** More members would not fit on a screen, and etcd recommends at most seven. */
  private static final int MOST_MEMBERS = 64;

  private final Connection connection;
  private final TlsIdentity identity;
  private final List<Observed> observed = new ArrayList<>();

  Cluster(Connection connection) {
    this.connection = connection;
    this.identity = connection.identity();
    connection.endpoints().forEach(this::observe);
  }

  private void observe(URI endpoint) {
    observed.add(new Observed(endpoint, connection, identity));
  }

  /**
   * Polls every member once.
   *
   * @param patienceNanos how long to wait for responses; applies again to newly discovered members
   */
  List<MemberView> look(long patienceNanos) throws InterruptedException {
    int taken = 0;
    while (taken < observed.size()) {
      List<Observed> fresh = List.copyOf(observed.subList(taken, observed.size()));
      fresh.forEach(Observed::ask);
      long deadline = System.nanoTime() + patienceNanos;
      for (Observed member : fresh) {
        member.take(deadline);
      }
      taken = observed.size();
      discover();
    }
    return views();
  }

  private void discover() {
    Set<Long> answering = new HashSet<>();
    Set<URI> endpoints = new HashSet<>();
    for (Observed member : observed) {
      endpoints.add(member.endpoint());
      if (member.last() != null) {
        answering.add(member.last().status().getHeader().getMemberId());
      }
    }
    for (Member member : members().values()) {
      List<URI> urls = member.getClientURLsList().stream().map(URI::create).toList();
      if (!urls.isEmpty()
          && !answering.contains(member.getID())
          && urls.stream().noneMatch(endpoints::contains)
          && observed.size() < MOST_MEMBERS) {
        observe(urls.getFirst());
      }
    }
  }

  /** Returns the members by ID, as reported by the member with the highest Raft index. */
  private Map<Long, Member> members() {
    Sample newest = null;
    for (Observed member : observed) {
      Sample said = member.last();
      if (said != null
          && (newest == null || said.status().getRaftIndex() > newest.status().getRaftIndex())) {
        newest = said;
      }
    }
    Map<Long, Member> members = new TreeMap<>(Long::compareUnsigned);
    if (newest != null) {
      newest.cluster().getMembersList().forEach(member -> members.put(member.getID(), member));
    }
    return members;
  }

  private List<MemberView> views() {
    Map<Long, Member> members = members();
    long committed = 0;
    for (Observed member : observed) {
      if (member.last() != null) {
        committed = Math.max(committed, member.last().status().getRaftIndex());
      }
    }
    Map<String, MemberView> views = new TreeMap<>();
    for (Observed member : observed) {
      Sample last = member.last();
      Member known =
          last == null
              ? at(member.endpoint(), members)
              : members.get(last.status().getHeader().getMemberId());
      String name =
          known == null || known.getName().isEmpty()
              ? member.endpoint().getAuthority()
              : known.getName();
      if (last != null) {
        views.put(name, MemberView.of(name, member.before(), last, committed));
      } else {
        views.putIfAbsent(name, new MemberView(name, null, List.of(member.problem())));
      }
    }
    return List.copyOf(views.values());
  }

  private static @Nullable Member at(URI endpoint, Map<Long, Member> members) {
    return members.values().stream()
        .filter(member -> member.getClientURLsList().contains(endpoint.toString()))
        .findFirst()
        .orElse(null);
  }

  @Override
  public void close() {
    observed.forEach(Observed::close);
  }
}
