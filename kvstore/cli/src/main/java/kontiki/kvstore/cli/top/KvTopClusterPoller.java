package kontiki.kvstore.cli.top;

import java.net.URI;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.cli.KvConnectionConfig;
import kontiki.pki.transport.TlsIdentity;
import org.jspecify.annotations.Nullable;

/**
 * Polls all members of a cluster. Starts with the given endpoints and discovers the other members,
 * including ones that join later, from their member lists. Not thread-safe.
 */
final class KvTopClusterPoller implements AutoCloseable {
  /** More members would not fit on a screen, and etcd recommends at most seven. */
  private static final int MAX_MEMBERS = 64;

  private final KvConnectionConfig connection;
  private final TlsIdentity identity;
  private final List<KvTopMemberPoller> pollers = new ArrayList<>();

  KvTopClusterPoller(KvConnectionConfig connection) {
    this.connection = connection;
    this.identity = connection.identity();
    connection.endpoints().forEach(this::addPoller);
  }

  private void addPoller(URI endpoint) {
    pollers.add(new KvTopMemberPoller(endpoint, connection, identity));
  }

  /**
   * Polls every member once.
   *
   * @param timeoutNanos how long to wait for responses; applies again to newly discovered members
   */
  List<KvTopRow> poll(long timeoutNanos) throws InterruptedException {
    int polled = 0;
    while (polled < pollers.size()) {
      List<KvTopMemberPoller> batch = List.copyOf(pollers.subList(polled, pollers.size()));
      batch.forEach(KvTopMemberPoller::startPoll);
      long deadline = System.nanoTime() + timeoutNanos;
      for (KvTopMemberPoller member : batch) {
        member.awaitPoll(deadline);
      }
      polled = pollers.size();
      discover();
    }
    return views();
  }

  private void discover() {
    Set<Long> responding = new HashSet<>();
    Set<URI> endpoints = new HashSet<>();
    for (KvTopMemberPoller member : pollers) {
      endpoints.add(member.endpoint());
      if (member.last() != null) {
        responding.add(member.last().status().getHeader().getMemberId());
      }
    }
    for (Member member : members().values()) {
      List<URI> urls = member.getClientURLsList().stream().map(URI::create).toList();
      if (!urls.isEmpty()
          && !responding.contains(member.getID())
          && urls.stream().noneMatch(endpoints::contains)
          && pollers.size() < MAX_MEMBERS) {
        addPoller(urls.getFirst());
      }
    }
  }

  /** Returns the members by ID, as reported by the member with the highest Raft index. */
  private Map<Long, Member> members() {
    KvTopMemberSample newest = null;
    for (KvTopMemberPoller member : pollers) {
      KvTopMemberSample sample = member.last();
      if (sample != null
          && (newest == null || sample.status().getRaftIndex() > newest.status().getRaftIndex())) {
        newest = sample;
      }
    }
    Map<Long, Member> members = new TreeMap<>(Long::compareUnsigned);
    if (newest != null) {
      newest.cluster().getMembersList().forEach(member -> members.put(member.getID(), member));
    }
    return members;
  }

  private List<KvTopRow> views() {
    Map<Long, Member> members = members();
    long committed = 0;
    for (KvTopMemberPoller member : pollers) {
      if (member.last() != null) {
        committed = Math.max(committed, member.last().status().getRaftIndex());
      }
    }
    Map<String, KvTopRow> views = new TreeMap<>();
    for (KvTopMemberPoller member : pollers) {
      KvTopMemberSample last = member.last();
      Member known =
          last == null
              ? findByEndpoint(member.endpoint(), members)
              : members.get(last.status().getHeader().getMemberId());
      String name =
          known == null || known.getName().isEmpty()
              ? member.endpoint().getAuthority()
              : known.getName();
      if (last != null) {
        views.put(name, KvTopRow.of(name, member.previous(), last, committed));
      } else {
        views.putIfAbsent(name, new KvTopRow(name, null, List.of(member.error())));
      }
    }
    return List.copyOf(views.values());
  }

  private static @Nullable Member findByEndpoint(URI endpoint, Map<Long, Member> members) {
    return members.values().stream()
        .filter(member -> member.getClientURLsList().contains(endpoint.toString()))
        .findFirst()
        .orElse(null);
  }

  @Override
  public void close() {
    pollers.forEach(KvTopMemberPoller::close);
  }
}
