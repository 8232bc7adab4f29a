package kontiki.kvstore.server.takeover;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import kontiki.kvstore.api.pb.Member;

/**
 * Reconstructs an etcd cluster's membership from its snapshot and WAL. Changes that etcd would
 * reject at apply time are ignored. Not thread-safe.
 */
final class WalMembershipReplayer {
  private final TreeMap<Long, Member> members = new TreeMap<>();
  private final Set<Long> removed = new HashSet<>();
  private final TreeSet<String> version2Keys = new TreeSet<>();

  WalMembershipReplayer() {}

  WalMembershipReplayer(EtcdV2Store snapshot) {
    snapshot.members().forEach(member -> members.put(member.getID(), member));
    version2Keys.addAll(snapshot.keys());
  }

  void apply(EtcdLogOperation entry) {
    switch (entry) {
      case EtcdLogOperation.NoOp _, EtcdLogOperation.DataChange _ -> {}
      case EtcdLogOperation.MemberAdded added -> add(added.member());
      case EtcdLogOperation.MemberPromoted promoted ->
          change(promoted.id(), member -> member.toBuilder().setIsLearner(false).build());
      case EtcdLogOperation.MemberRemoved removal -> {
        members.remove(removal.id());
        removed.add(removal.id());
      }
      case EtcdLogOperation.MemberUpdated update -> {
        if (areUrlsUnused(update.peerUrls(), update.id())) {
          change(
              update.id(),
              member ->
                  member.toBuilder().clearPeerURLs().addAllPeerURLs(update.peerUrls()).build());
        }
      }
      case EtcdLogOperation.MemberPublished published ->
          change(
              published.id(),
              member ->
                  member.toBuilder()
                      .setName(published.name())
                      .clearClientURLs()
                      .addAllClientURLs(published.clientUrls())
                      .build());
      case EtcdLogOperation.V2KeyChange key -> {
        if (key.present()) {
          version2Keys.add(key.path());
        } else {
          version2Keys.removeIf(
              path -> path.equals(key.path()) || path.startsWith(key.path() + "/"));
        }
      }
    }
  }

  private void add(Member member) {
    long id = member.getID();
    if (!members.containsKey(id)
        && !removed.contains(id)
        && areUrlsUnused(member.getPeerURLsList(), id)) {
      members.put(id, member);
    }
  }

  private boolean areUrlsUnused(Collection<String> urls, long id) {
    return members.values().stream()
        .filter(other -> other.getID() != id)
        .flatMap(other -> other.getPeerURLsList().stream())
        .noneMatch(urls::contains);
  }

  private void change(long id, UnaryOperator<Member> change) {
    members.computeIfPresent(id, (_, member) -> change.apply(member));
  }

  /** Returns the members ordered by ID. */
  List<Member> all() {
    return List.copyOf(members.values());
  }

  /** Returns whether this is the only member, so that it alone decides what is committed. */
  boolean isSoleMember(long id) {
    return members.size() == 1 && members.containsKey(id);
  }

  /** Returns the keys in etcd's v2 store. */
  Set<String> version2Keys() {
    return version2Keys;
  }
}
