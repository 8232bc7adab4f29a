package kontiki.node.cri;

import com.google.common.util.concurrent.Uninterruptibles;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import kontiki.node.cri.pb.ImageServiceGrpc;
import kontiki.node.cri.pb.RuntimeServiceGrpc;

/**
 * The connection to a container runtime. It gives each call a deadline, and throws a {@link
 * CriException} for each gRPC error. Thread-safe.
 */
final class CriConnection implements AutoCloseable {
  /** The timeout for read-only calls. */
  static final int QUERY_TIMEOUT_SECONDS = 20;

  /** The timeout for mutating calls; matches the kubelet's default runtime request timeout. */
  static final int MUTATION_TIMEOUT_SECONDS = 120;

  private final UnixSockets sockets = new UnixSockets("cri");
  private final ManagedChannel channel;

  CriConnection(Path socket) {
    channel = sockets.channel(socket);
  }

  /** Returns the channel for other services. Use it within {@link #call}. */
  ManagedChannel channel() {
    return channel;
  }

  <T> T query(Function<RuntimeServiceGrpc.RuntimeServiceBlockingStub, T> call) {
    return runtime(QUERY_TIMEOUT_SECONDS, call);
  }

  void mutate(Function<RuntimeServiceGrpc.RuntimeServiceBlockingStub, ?> call) {
    runtime(MUTATION_TIMEOUT_SECONDS, call);
  }

  <T> T queryImages(Function<ImageServiceGrpc.ImageServiceBlockingStub, T> call) {
    return image(QUERY_TIMEOUT_SECONDS, call);
  }

  <T> T runtime(long seconds, Function<RuntimeServiceGrpc.RuntimeServiceBlockingStub, T> call) {
    return call(() ->
        call.apply(
            RuntimeServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(seconds, TimeUnit.SECONDS)));
  }

  /** Makes a call that an interrupt can prevent but not cancel. Keeps the interrupt status. */
  <T> T uninterruptibly(
      long seconds, Function<RuntimeServiceGrpc.RuntimeServiceFutureStub, Future<T>> call) {
    if (Thread.currentThread().isInterrupted()) {
      throw new CriException(CriException.Reason.FAILED, "interrupted before the call was sent");
    }
    var stub =
        RuntimeServiceGrpc.newFutureStub(channel).withDeadlineAfter(seconds, TimeUnit.SECONDS);
    return call(() -> {
      try {
        return Uninterruptibles.getUninterruptibly(call.apply(stub));
      } catch (ExecutionException failed) {
        throw Status.fromThrowable(failed).asRuntimeException();
      }
    });
  }

  <T> T image(long seconds, Function<ImageServiceGrpc.ImageServiceBlockingStub, T> call) {
    return call(() ->
        call.apply(
            ImageServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(seconds, TimeUnit.SECONDS)));
  }

  <T> T call(Supplier<T> call) {
    try {
      return call.get();
    } catch (StatusRuntimeException failure) {
      CriException.Reason reason = reason(failure.getStatus());
      if (reason == CriException.Reason.UNAVAILABLE) {
        // Make the next call reconnect immediately instead of backing off.
        channel.resetConnectBackoff();
      }
      String description = failure.getStatus().getDescription();
      throw new CriException(
          reason,
          description == null ? failure.getStatus().getCode().toString() : description,
          failure);
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
    sockets.close();
  }

  private static CriException.Reason reason(Status status) {
    return switch (status.getCode()) {
      case NOT_FOUND -> CriException.Reason.NOT_FOUND;
      case UNAVAILABLE -> CriException.Reason.UNAVAILABLE;
      case DEADLINE_EXCEEDED -> CriException.Reason.DEADLINE_EXCEEDED;
      case UNIMPLEMENTED -> CriException.Reason.UNIMPLEMENTED;
      case OK,
          CANCELLED,
          UNKNOWN,
          INVALID_ARGUMENT,
          ALREADY_EXISTS,
          PERMISSION_DENIED,
          RESOURCE_EXHAUSTED,
          FAILED_PRECONDITION,
          ABORTED,
          OUT_OF_RANGE,
          INTERNAL,
          DATA_LOSS,
          UNAUTHENTICATED ->
          CriException.Reason.FAILED;
    };
  }
}
