package kontiki.node.host.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import kontiki.kvstore.api.pb.Member;
import kontiki.node.host.plane.StoreOutlook;
import org.junit.jupiter.api.Test;

/** Tests that no member restarts until the datastore can keep quorum without it. */
class SpareMemberTest {
  private static final Duration LONG = Duration.ofMinutes(1);

  private static StoreOutlook store(Long... answering) {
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
    return new StoreOutlook(members, Set.of(answering));
  }

  @Test
  void isAwaitedWhereTheStoreIsSilentOrLacksOne() throws Exception {
    Deque<StoreOutlook> answers = new ArrayDeque<>(List.of(store(1L, 2L), store(1L, 2L, 3L)));
    int[] asked = {0};
    SpareMember.await(
        () -> {
          if (asked[0]++ == 0) {
            throw new IOException("no etcd member responds");
          }
          return answers.remove();
        },
        LONG);
    assertThat(answers).isEmpty();
  }

  @Test
  void isNotAwaitedForEver() {
    assertThatThrownBy(() -> SpareMember.await(() -> store(1L, 2L), Duration.ZERO))
        .hasMessageContaining("unreachable: m3")
        .hasMessageEndingWith("Components that were not restarted keep running unchanged");
    SpareMember.Question silent =
        () -> {
          throw new IOException("no etcd member responds");
        };
    assertThatThrownBy(() -> SpareMember.await(silent, Duration.ZERO))
        .hasMessageStartingWith("no etcd member responds. ");
  }
}
