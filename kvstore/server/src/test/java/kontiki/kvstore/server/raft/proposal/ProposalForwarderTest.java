package kontiki.kvstore.server.raft.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.ConnectException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import kontiki.kvstore.server.raft.RaftStatus;
import kontiki.kvstore.server.scheduling.TaskScheduler;
import org.junit.jupiter.api.Test;

/** Tests the forwarder against a leader with scripted responses. */
class ProposalForwarderTest {
  private static final RaftStatus FOLLOWER = new RaftStatus(3, 2, 1, false);
  private static final Exception LOST = new IllegalStateException("the connection was closed");
  private static final Exception NEVER_SENT = new ConnectException("refused");

  private final Queue<CompletableFuture<ByteBuffer>> responses = new ArrayDeque<>();
  private volatile RaftStatus role = FOLLOWER;

  @Test
  void resendsEntryAfterLostResponse() throws Exception {
    responses.addAll(List.of(failed(LOST), failed(NEVER_SENT), response(ProposalResult.COMMITTED)));
    assertThat(forward(Duration.ofMinutes(1))).isEqualTo(ProposalResult.COMMITTED);
    assertThat(responses).isEmpty();
  }

  @Test
  void doesNotResendToNewLeader() throws Exception {
    role = new RaftStatus(4, 3, 1, false);
    responses.add(failed(LOST));
    assertThat(forward(Duration.ofMinutes(1))).isEqualTo(ProposalResult.UNKNOWN);
  }

  @Test
  void unsentEntryIsNotProposed() throws Exception {
    role = new RaftStatus(4, 3, 1, false);
    responses.add(failed(NEVER_SENT));
    assertThat(forward(Duration.ofMinutes(1))).isEqualTo(ProposalResult.NOT_PROPOSED);
  }

  @Test
  void resultStaysUnknownOncePossiblySent() throws Exception {
    responses.addAll(List.of(failed(LOST), failed(NEVER_SENT)));
    ProposalForwarder forwarder =
        new ProposalForwarder(
            (_, _) -> {
              role = responses.size() == 1 ? new RaftStatus(4, 3, 1, false) : FOLLOWER;
              return responses.remove();
            },
            () -> role,
            Duration.ofMillis(1),
            Duration.ofMinutes(1),
            TaskScheduler.system());
    assertThat(forwarder.forward(new byte[1], FOLLOWER).get(10, TimeUnit.SECONDS))
        .isEqualTo(ProposalResult.UNKNOWN);
    assertThat(responses).isEmpty();
  }

  @Test
  void givesUpOnUnresponsiveLeader() throws Exception {
    responses.add(failed(LOST));
    assertThat(forward(Duration.ZERO)).isEqualTo(ProposalResult.UNKNOWN);
  }

  private ProposalResult forward(Duration timeout) throws Exception {
    return new ProposalForwarder(
            (_, _) -> responses.remove(),
            () -> role,
            Duration.ofMillis(1),
            timeout,
            TaskScheduler.system())
        .forward(new byte[1], FOLLOWER)
        .get(10, TimeUnit.SECONDS);
  }

  private static CompletableFuture<ByteBuffer> failed(Exception cause) {
    return CompletableFuture.failedFuture(cause);
  }

  private static CompletableFuture<ByteBuffer> response(ProposalResult fate) {
    return CompletableFuture.completedFuture(ByteBuffer.wrap(new byte[] {fate.code()}));
  }
}
