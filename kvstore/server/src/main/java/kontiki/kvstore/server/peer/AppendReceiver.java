package kontiki.kvstore.server.peer;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;

/**
 * Passes a leader's appends to Ratis, and works around two of its defects: see
 * docs/decisions/0053-replication-simulation.md. Thread-safe.
 */
public final class AppendReceiver {
  /** Ratis' handler of AppendEntries. */
  @FunctionalInterface
  public interface Handler {
    CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request)
        throws IOException;
  }

  // Completes when Ratis has responded to all requests with entries so far. Fails if a write did.
  private volatile CompletableFuture<?> written = CompletableFuture.completedFuture(null);

  /**
   * Acknowledges entries only after earlier appends are synced. Ratis acknowledges a resent entry
   * as soon as it finds it in memory.
   */
  public CompletableFuture<AppendEntriesReplyProto> receive(
      AppendEntriesRequestProto request, Handler ratis) {
    // Registered first, because a copy can arrive on another connection while Ratis has this one.
    CompletableFuture<?> own = request.getEntriesCount() == 0 ? null : register();
    CompletableFuture<AppendEntriesReplyProto> reply;
    try {
      reply = ratis.append(limitCommit(request));
    } catch (IOException | RuntimeException e) {
      if (own != null) {
        own.complete(null);
      }
      return CompletableFuture.failedFuture(e);
    }
    if (own == null) {
      return reply;
    }
    CompletableFuture<?> all = written;
    var _ =
        reply.whenComplete((_, failure) -> {
          if (failure == null) {
            own.complete(null);
          } else {
            own.completeExceptionally(failure);
          }
        });
    return all.thenCompose(_ -> reply);
  }

  private synchronized CompletableFuture<?> register() {
    CompletableFuture<?> own = new CompletableFuture<>();
    written = written.isDone() ? own : CompletableFuture.allOf(written, own);
    return own;
  }

  /** Without a previous entry, Ratis commits one more entry than the request shows to match. */
  private static AppendEntriesRequestProto limitCommit(AppendEntriesRequestProto request) {
    long limit = request.getEntriesCount() - 1L;
    return request.hasPreviousLog() || request.getLeaderCommit() <= limit
        ? request
        : request.toBuilder().setLeaderCommit(limit).build();
  }
}
