package kontiki.kvstore.server.front;

import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.mvcc.AnswerTooLargeException;
import kontiki.kvstore.mvcc.Outcome;
import kontiki.kvstore.mvcc.RangeAnswer;
import kontiki.kvstore.mvcc.RefusedException;
import kontiki.kvstore.mvcc.StoreClosedException;
import kontiki.kvstore.server.memory.CallMemory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the result of a request to its gRPC client. */
final class GrpcResponses {
  private static final Logger LOG = LoggerFactory.getLogger(GrpcResponses.class);

  private GrpcResponses() {}

  /**
   * Responds when the future completes, on the completing thread.
   *
   * @param <T> the response type that the state machine returns for this command
   */
  static <T extends MessageLite> void respondWhenDone(
      CompletableFuture<Outcome> outcome, Class<T> type, StreamObserver<T> client) {
    var _ =
        outcome.whenComplete((result, failure) -> {
          if (failure != null) {
            fail(failure, client);
            return;
          }
          switch (result) {
            case Outcome.Done success -> send(type.cast(success.response()), client);
            case Outcome.Refused refused -> client.onError(refused.error().asException());
            // The command took effect, but its response was lost when the state was replaced.
            case Outcome.Unanswered _ -> client.onError(EtcdError.LEADER_CHANGED.asException());
          }
        });
  }

  @FunctionalInterface
  interface ResponseSupplier<T> {
    T get();
  }

  /** Computes the response on the calling thread and sends it, or the error. */
  static <T> void respond(ResponseSupplier<T> source, StreamObserver<T> client) {
    T response;
    try {
      response = source.get();
    } catch (RuntimeException e) {
      fail(e, client);
      return;
    }
    send(response, client);
  }

  /**
   * Like {@link #respond}, for a source that charges its response to the {@link CallMemory}. If
   * other calls use the memory, the source runs again on the executor once that is free.
   */
  static <T> void respondWithinMemory(
      ResponseSupplier<T> source, Executor executor, StreamObserver<T> client) {
    T response;
    try {
      response = source.get();
    } catch (CallMemory.ShortageException shortage) {
      CallMemory memory = CallMemory.current();
      Runnable again = Context.current().wrap(() -> respondWithinMemory(source, executor, client));
      var _ =
          memory
              .reserveResponse(shortage.bytes())
              .thenAccept(isReserved -> {
                if (isReserved) {
                  executor.execute(again);
                } else {
                  client.onError(memory.refuse().asException());
                }
              });
      return;
    } catch (RuntimeException e) {
      fail(e, client);
      return;
    }
    send(response, client);
  }

  /** Blocks on a read barrier; throws {@link RefusedException} if it fails. */
  static void awaitBarrier(CompletableFuture<Outcome> barrier) {
    if (barrier.join() instanceof Outcome.Refused refused) {
      throw new RefusedException(refused.error());
    }
  }

  static void fail(Throwable failure, StreamObserver<?> client) {
    if (failure instanceof CompletionException && failure.getCause() != null) {
      fail(failure.getCause(), client);
    } else if (failure instanceof RefusedException refused) {
      client.onError(refused.error().asException());
    } else if (failure instanceof StoreClosedException) {
      client.onError(EtcdError.STOPPED.asException());
    } else if (failure instanceof StatusRuntimeException) {
      client.onError(failure);
    } else if (failure instanceof AnswerTooLargeException) {
      client.onError(
          Status.RESOURCE_EXHAUSTED.withDescription(failure.getMessage()).asRuntimeException());
    } else {
      LOG.error("request failed", failure);
      client.onError(
          Status.INTERNAL
              .withDescription("etcdserver: internal error: " + failure)
              .asRuntimeException());
    }
  }

  private static <T> void send(T response, StreamObserver<T> client) {
    try {
      client.onNext(response);
    } finally {
      if (response instanceof RangeAnswer source) {
        source.closeUnlessTaken();
      }
    }
    client.onCompleted();
  }
}
