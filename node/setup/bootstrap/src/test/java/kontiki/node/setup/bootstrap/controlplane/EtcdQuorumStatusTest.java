package kontiki.node.setup.bootstrap.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import kontiki.kvstore.api.pb.Member;
import kontiki.orchestrator.api.tree.Json;
import org.junit.jupiter.api.Test;

class EtcdQuorumStatusTest {
  private static Member member(int id, boolean learner) {
    return Member.newBuilder()
        .setID(id)
        .setName("n" + id)
        .addPeerURLs("https://10.0.0." + id + ":2380")
        .addClientURLs("https://10.0.0." + id + ":2379")
        .setIsLearner(learner)
        .build();
  }

  private static final Member ONE = member(1, false);
  private static final Member TWO = member(2, false);
  private static final Member THREE = member(3, false);

  private static String text(Set<Long> responding, Member... members) {
    return new EtcdQuorumStatus(List.of(members), responding).text();
  }

  @Test
  void reportsFailureTolerance() {
    assertThat(text(Set.of(1L), ONE))
        .isEqualTo("Datastore: 1 member, n1 (10.0.0.1). It tolerates no member failure.");
    assertThat(text(Set.of(1L, 2L), ONE, member(2, true)))
        .isEqualTo(
            "Datastore: 1 member, n1 (10.0.0.1). It tolerates no member failure. n2 (10.0.0.2) is a"
                + " learner (non-voting) until a third control plane joins.");
    assertThat(text(Set.of(1L, 2L, 3L), ONE, TWO, THREE)).endsWith("It survives the loss of 1.");
    assertThat(text(Set.of(1L, 2L), ONE, TWO, THREE))
        .endsWith("; unreachable: n3 (10.0.0.3). It tolerates no further failure.");
    assertThat(text(Set.of(1L), ONE, TWO, THREE))
        .endsWith("Quorum is lost: writes fail until 1 more voting member(s) recover.");
  }

  /** A member that was added but has never started does not count towards quorum. */
  @Test
  void ignoresMemberThatNeverStarted() {
    Member expected = Member.newBuilder().setID(4).addPeerURLs("https://10.0.0.4:2380").build();
    assertThat(text(Set.of(1L, 2L, 3L), ONE, TWO, THREE, expected))
        .endsWith("It survives the loss of 1. 10.0.0.4 is a learner (non-voting).");
  }

  @Test
  void advisesOnUnreachableMemberOnlyWithQuorum() {
    List<Member> members = List.of(ONE, TWO, THREE);
    assertThat(new EtcdQuorumStatus(members, Set.of(1L, 2L)).advice().orElseThrow())
        .contains("Start the host of n3 (10.0.0.3)", "reset --lost n3'");
    assertThat(new EtcdQuorumStatus(members, Set.of(1L, 2L, 3L)).advice()).isEmpty();
    assertThat(new EtcdQuorumStatus(members, Set.of(1L)).advice()).isEmpty();
  }

  @Test
  void reportsMembersAsJson() {
    assertThat(new EtcdQuorumStatus(List.of(ONE, member(2, true)), Set.of(1L)).toJson())
        .isEqualTo(
            Json.parseObject(
                """
                {"members": [
                   {"name": "n1", "peerURLs": ["https://10.0.0.1:2380"], "voter": true, "reachable": true},
                   {"name": "n2", "peerURLs": ["https://10.0.0.2:2380"], "voter": false, "reachable": false}],
                 "failureTolerance": 0}
                """));
  }
}
