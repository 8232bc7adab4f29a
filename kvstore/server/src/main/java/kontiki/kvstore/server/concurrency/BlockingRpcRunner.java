package kontiki.kvstore.server.concurrency;

import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;
import kontiki.kvstore.api.EtcdError;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs long-blocking RPCs, each on a virtual thread, and rejects those beyond a limit. */
final class BlockingRpcRunner {
  /** Maximum number of concurrent Lock, Campaign and Observe calls per member. */
  static final int LIMIT = 10_000;

  private static final Logger LOG = LoggerFactory.getLogger(BlockingRpcRunner.class);

  private final Semaphore permits;

  BlockingRpcRunner(int limit) {
    this.permits = new Semaphore(limit);
  }

  /** Runs {@code body} in the caller's context and sends any exception to the client. */
  <T> void start(StreamObserver<T> client, Consumer<LockOrElectionCall> body) {
    if (!permits.tryAcquire()) {
      client.onError(EtcdError.REQUEST_TOO_MANY_REQUESTS.asException());
      return;
    }
    LockOrElectionCall call = new LockOrElectionCall((ServerCallStreamObserver<T>) client);
    Runnable run =
        () -> {
          try {
            body.accept(call);
          } catch (RuntimeException e) {
            fail(e, client);
          } finally {
            permits.release();
          }
        };
    var _ = Thread.ofVirtual().name("waiting-call").start(Context.current().wrap(run));
  }

  /** Responds on the calling thread, exempt from the limit because these calls unblock waiters. */
  static <T> void respond(StreamObserver<T> client, Supplier<T> response) {
    try {
      client.onNext(response.get());
      client.onCompleted();
    } catch (RuntimeException e) {
      fail(e, client);
    }
  }

  /** Creates a lock or election error in the form that etcd sends. */
  static StatusRuntimeException recipeError(String text) {
    return Status.UNKNOWN.withDescription(text).asRuntimeException();
  }

  /**
   * Sends a failure to the client. etcd's lock and election services drop the store's status code,
   * so clients expect the message with code Unknown. Errors that can be retried on another member
   * keep their code.
   */
  private static void fail(RuntimeException failure, StreamObserver<?> client) {
    if (!(failure instanceof StatusRuntimeException statusError)) {
      LOG.error("call failed", failure);
      client.onError(
          Status.INTERNAL
              .withDescription("etcdserver: internal error: " + failure)
              .asRuntimeException());
      return;
    }
    Status status = statusError.getStatus();
    client.onError(
        switch (status.getCode()) {
          case UNAVAILABLE, CANCELLED, RESOURCE_EXHAUSTED, INTERNAL -> statusError;
          default -> recipeError(String.valueOf(status.getDescription()));
        });
  }
}
