package kontiki.kvstore.server.peer;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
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

  // By leader term: completes when Ratis has responded to all requests with entries so far.
  // A leader commits only through entries of its own term, so it need not wait for other terms.
  private final Map<Long, CompletableFuture<?>> written = new ConcurrentHashMap<>();

  /**
   * Acknowledges entries only after earlier appends are synced. Ratis acknowledges a resent entry
   * as soon as it finds it in memory.
   */
  public CompletableFuture<AppendEntriesReplyProto> receive(
      AppendEntriesRequestProto request, Handler ratis) {
    // Registered first, because a copy can arrive on another connection while Ratis has this one.
    CompletableFuture<?> own =
        request.getEntriesCount() == 0 ? null : register(request.getLeaderTerm());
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
    CompletableFuture<?> all = written.getOrDefault(request.getLeaderTerm(), own);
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

  private CompletableFuture<?> register(long term) {
    CompletableFuture<?> own = new CompletableFuture<>();
    CompletableFuture<?> all = written.merge(term, own, CompletableFuture::allOf);
    // A failure stays, because the entries that were not written stay in Ratis' memory.
    var _ = all.thenRun(() -> written.remove(term, all));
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
