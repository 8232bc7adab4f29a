package kontiki.kvstore.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.junit.jupiter.api.Test;

class AppendReceiverTest {
  private static final AppendEntriesRequestProto APPEND =
      AppendEntriesRequestProto.newBuilder()
          .setLeaderTerm(2)
          .addEntries(LogEntryProto.newBuilder().setTerm(2).setIndex(5))
          .build();

  /** Ratis finds the resent entry in memory, and acknowledges it at once. */
  @Test
  void neverAcknowledgesAnEntryWhoseWriteHasFailed() {
    AppendReceiver receiver = new AppendReceiver();
    var full = new IOException("No space left on device");
    assertThat(receiver.receive(APPEND, _ -> CompletableFuture.failedFuture(full)))
        .isCompletedExceptionally();

    for (int resend = 0; resend < 2; resend++) {
      var success = AppendEntriesReplyProto.getDefaultInstance();
      assertThat(receiver.receive(APPEND, _ -> CompletableFuture.completedFuture(success)))
          .isCompletedExceptionally();
    }
  }
}
