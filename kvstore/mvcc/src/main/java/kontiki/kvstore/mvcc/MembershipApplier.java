package kontiki.kvstore.mvcc;

import java.util.List;
import java.util.Optional;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.pb.Member;

/** Applies membership changes as etcd does. The ID of a removed member can never be reused. */
final class MembershipApplier {
  private final EngineView view;
  private final WriteSet writes;

  MembershipApplier(EngineView view, WriteSet writes) {
    this.view = view;
    this.writes = writes;
  }

  void run(Command.ChangeMembers change) {
    switch (change.kind()) {
      case FOUND -> bootstrap(change.members());
      case ADD -> add(change.members());
      case REMOVE -> change.members().forEach(member -> remove(member.getID()));
      case PROMOTE -> change.members().forEach(member -> promote(member.getID()));
      case UPDATE -> change.members().forEach(this::update);
    }
  }

  /** Updates a member's name and client URLs. Its peer URLs and learner status stay unchanged. */
  void publish(Member requested) {
    Optional<Member> known = find(requested.getID());
    if (known.isEmpty() && ClusterTable.isBootstrapped(view)) {
      throw new RefusedException(EtcdError.MEMBER_NOT_FOUND);
    }
    ClusterTable.put(
        writes,
        known
            .map(member ->
                member.toBuilder()
                    .setName(requested.getName())
                    .clearClientURLs()
                    .addAllClientURLs(requested.getClientURLsList())
                    .build())
            .orElse(requested));
  }

  private void bootstrap(List<Member> members) {
    if (ClusterTable.isBootstrapped(view)) {
      return;
    }
    ClusterTable.markBootstrapped(writes);
    for (Member member : members) {
      List<String> clientUrls =
          find(member.getID())
              .map(requested -> List.copyOf(requested.getClientURLsList()))
              .orElse(List.of());
      ClusterTable.put(writes, member.toBuilder().addAllClientURLs(clientUrls).build());
    }
  }

  private void add(List<Member> listed) {
    List<Long> counted =
        listed.stream().filter(MembershipApplier::isCountedLearner).map(Member::getID).toList();
    listed.stream()
        .filter(member -> !isCountedLearner(member))
        .forEach(member -> add(member, counted));
  }

  private static boolean isCountedLearner(Member listed) {
    return listed.getIsLearner() && listed.getPeerURLsCount() == 0;
  }

  private void add(Member member, List<Long> countedLearners) {
    rejectRemoved(member.getID());
    if (find(member.getID()).isPresent()) {
      throw new RefusedException(EtcdError.MEMBER_EXIST);
    }
    List<Member> members = ClusterTable.members(view);
    rejectDuplicatePeerUrl(member, members);
    if (member.getIsLearner()
        && members.stream()
            .anyMatch(other -> other.getIsLearner() && !countedLearners.contains(other.getID()))) {
      throw new RefusedException(EtcdError.TOO_MANY_LEARNERS);
    }
    ClusterTable.put(writes, member);
  }

  private void remove(long id) {
    Member member = existing(id);
    ClusterTable.remove(writes, member.getID());
  }

  private void promote(long id) {
    Member member = existing(id);
    if (!member.getIsLearner()) {
      throw new RefusedException(EtcdError.MEMBER_NOT_LEARNER);
    }
    ClusterTable.put(writes, member.toBuilder().setIsLearner(false).build());
  }

  private void update(Member requested) {
    Member member = existing(requested.getID());
    rejectDuplicatePeerUrl(requested, ClusterTable.members(view));
    ClusterTable.put(
        writes,
        member.toBuilder().clearPeerURLs().addAllPeerURLs(requested.getPeerURLsList()).build());
  }

  private static void rejectDuplicatePeerUrl(Member requested, List<Member> members) {
    if (members.stream()
        .filter(other -> other.getID() != requested.getID())
        .flatMap(other -> other.getPeerURLsList().stream())
        .anyMatch(requested.getPeerURLsList()::contains)) {
      throw new RefusedException(EtcdError.PEER_URL_EXIST);
    }
  }

  private Member existing(long id) {
    rejectRemoved(id);
    return find(id).orElseThrow(() -> new RefusedException(EtcdError.MEMBER_NOT_FOUND));
  }

  private void rejectRemoved(long id) {
    if (ClusterTable.isRemoved(view, id)) {
      throw new RefusedException(EtcdError.MEMBER_NOT_FOUND);
    }
  }

  private Optional<Member> find(long id) {
    return ClusterTable.members(view).stream().filter(member -> member.getID() == id).findFirst();
  }
}
