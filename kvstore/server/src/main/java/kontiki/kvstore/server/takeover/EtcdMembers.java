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
final class EtcdMembers {
  private final TreeMap<Long, Member> members = new TreeMap<>();
  private final Set<Long> removed = new HashSet<>();
  private final TreeSet<String> version2Keys = new TreeSet<>();

  EtcdMembers() {}

  EtcdMembers(Version2Store snapshot) {
    snapshot.members().forEach(member -> members.put(member.getID(), member));
    version2Keys.addAll(snapshot.keys());
  }

  void apply(Logged entry) {
    switch (entry) {
      case Logged.Nothing _, Logged.OfData _ -> {}
      case Logged.MemberAdded added -> add(added.member());
      case Logged.MemberPromoted promoted ->
          change(promoted.id(), member -> member.toBuilder().setIsLearner(false).build());
      case Logged.MemberRemoved gone -> {
        members.remove(gone.id());
        removed.add(gone.id());
      }
      case Logged.MemberMoved moved -> {
        if (areFree(moved.peerUrls(), moved.id())) {
          change(
              moved.id(),
              member ->
                  member.toBuilder().clearPeerURLs().addAllPeerURLs(moved.peerUrls()).build());
        }
      }
      case Logged.MemberIntroduced said ->
          change(
              said.id(),
              member ->
                  member.toBuilder()
                      .setName(said.name())
                      .clearClientURLs()
                      .addAllClientURLs(said.clientUrls())
                      .build());
      case Logged.OfVersion2 key -> {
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
        && areFree(member.getPeerURLsList(), id)) {
      members.put(id, member);
    }
  }

  private boolean areFree(Collection<String> urls, long id) {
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
  boolean isAlone(long id) {
    return members.size() == 1 && members.containsKey(id);
  }

  /** Returns the keys in etcd's v2 store. */
  Set<String> version2Keys() {
    return version2Keys;
  }
}
