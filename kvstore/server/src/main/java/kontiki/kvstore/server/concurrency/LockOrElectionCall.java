package kontiki.kvstore.server.concurrency;

import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.CompletableFuture;
import kontiki.kvstore.api.EtcdError;

/**
 * An RPC that may block for as long as its client stays connected. Its thread waits for an event or
 * for cancellation, whichever comes first. The handlers may run on any thread.
 */
final class LockOrElectionCall {
  private final ServerCallStreamObserver<?> client;
  private final CompletableFuture<Void> canceled = new CompletableFuture<>();
  private volatile CompletableFuture<Void> writable = new CompletableFuture<>();

  /** Must be called on the gRPC thread, before the service method returns. */
  LockOrElectionCall(ServerCallStreamObserver<?> client) {
    this.client = client;
    client.setOnCancelHandler(() -> canceled.complete(null));
    client.setOnReadyHandler(() -> writable.complete(null));
  }

  boolean isCanceled() {
    return canceled.isDone();
  }

  void throwIfCanceled() {
    if (isCanceled()) {
      throw EtcdError.CANCELED.asException();
    }
  }

  /** Waits for the future to complete; throws if the client cancels first. */
  void await(CompletableFuture<Void> event) {
    var _ = CompletableFuture.anyOf(event, canceled).join();
    throwIfCanceled();
  }

  /** Waits until the client can receive more messages. */
  void awaitWritable() {
    while (!client.isReady()) {
      CompletableFuture<Void> next = new CompletableFuture<>();
      writable = next;
      if (client.isReady()) {
        return;
      }
      await(next);
    }
    throwIfCanceled();
  }
}
