package kontiki.node.setup.maintenance.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import kontiki.kvstore.api.pb.Member;
import kontiki.node.setup.bootstrap.controlplane.EtcdQuorumStatus;
import org.junit.jupiter.api.Test;

/** Tests that no member restarts until the datastore can keep quorum without it. */
class EtcdQuorumWaiterTest {
  private static final Duration LONG = Duration.ofMinutes(1);

  private static EtcdQuorumStatus store(Long... answering) {
    List<Member> members =
        List.of(1L, 2L, 3L).stream()
            .map(id ->
                Member.newBuilder()
                    .setID(id)
                    .setName("m" + id)
                    .addClientURLs("https://127.0.0.1:1")
                    .addPeerURLs("https://127.0.0.1:2")
                    .build())
            .toList();
    return new EtcdQuorumStatus(members, Set.of(answering));
  }

  @Test
  void waitsWhileMemberIsDownOrUnreachable() throws Exception {
    Deque<EtcdQuorumStatus> responses = new ArrayDeque<>(List.of(store(1L, 2L), store(1L, 2L, 3L)));
    int[] asked = {0};
    EtcdQuorumWaiter.await(
        () -> {
          if (asked[0]++ == 0) {
            throw new IOException("no etcd member responds");
          }
          return responses.remove();
        },
        LONG);
    assertThat(responses).isEmpty();
  }

  @Test
  void timesOut() {
    assertThatThrownBy(() -> EtcdQuorumWaiter.await(() -> store(1L, 2L), Duration.ZERO))
        .hasMessageContaining("unreachable: m3")
        .hasMessageEndingWith("Components that were not restarted keep running unchanged");
    EtcdQuorumWaiter.StatusQuery silent =
        () -> {
          throw new IOException("no etcd member responds");
        };
    assertThatThrownBy(() -> EtcdQuorumWaiter.await(silent, Duration.ZERO))
        .hasMessageStartingWith("no etcd member responds. ");
  }
}
