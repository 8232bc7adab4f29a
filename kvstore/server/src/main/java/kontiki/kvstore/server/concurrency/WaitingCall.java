package kontiki.kvstore.server.concurrency;

import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.CompletableFuture;
import kontiki.kvstore.api.EtcdError;

/**
 * An RPC that may block for as long as its client stays connected. Its thread waits for an event or
 * for cancellation, whichever comes first. The handlers may run on any thread.
 */
final class WaitingCall {
  private final ServerCallStreamObserver<?> client;
  private final CompletableFuture<Void> gone = new CompletableFuture<>();
  private volatile CompletableFuture<Void> room = new CompletableFuture<>();

  /** Must be called on the gRPC thread, before the service method returns. */
  WaitingCall(ServerCallStreamObserver<?> client) {
    this.client = client;
    client.setOnCancelHandler(() -> gone.complete(null));
    client.setOnReadyHandler(() -> room.complete(null));
  }

  boolean isGone() {
    return gone.isDone();
  }

  void requireClient() {
    if (isGone()) {
      throw EtcdError.CANCELED.asException();
    }
  }

  /** Waits for the future to complete; throws if the client cancels first. */
  void await(CompletableFuture<Void> news) {
    var unused = CompletableFuture.anyOf(news, gone).join();
    requireClient();
  }

  /** Waits until the client can receive more messages. */
  void awaitRoom() {
    while (!client.isReady()) {
      CompletableFuture<Void> next = new CompletableFuture<>();
      room = next;
      if (client.isReady()) {
        return;
      }
      await(next);
    }
    requireClient();
  }
}
