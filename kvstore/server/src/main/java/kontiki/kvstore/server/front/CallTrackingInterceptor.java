package kontiki.kvstore.server.front;

import com.google.protobuf.MessageLite;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.RequestId;
import kontiki.kvstore.server.metrics.GrpcMethodMetrics;
import kontiki.kvstore.server.metrics.GrpcServerMetrics;
import kontiki.kvstore.server.telemetry.EtcdRequestTrace;
import org.jspecify.annotations.Nullable;

/**
 * Tracks every call from start to finish: records metrics and passes unary calls to the {@link
 * EtcdRequestLogger}. Streams are not logged, because the client controls their duration. Also
 * limits the total number of open calls, since one connection may carry any number. Thread-safe;
 * completion is recorded on the responding thread.
 */
public final class CallTrackingInterceptor implements ServerInterceptor {
  private static final Metadata.Key<String> API_VERSION =
      Metadata.Key.of("client-api-version", Metadata.ASCII_STRING_MARSHALLER);

  private static final long SEND_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

  private final GrpcServerMetrics meters;
  private final EtcdRequestLogger log;
  private final LongSupplier nanoTime;
  private final long maxOpenCalls;
  private final AtomicLong openCalls = new AtomicLong();
  private final AtomicLong openUnaryCalls = new AtomicLong();
  private volatile long lastUnaryCallFinished;

  /** Limits concurrent calls to {@code maxOpenCalls}. The clock is like {@link System#nanoTime}. */
  public CallTrackingInterceptor(
      GrpcServerMetrics meters, EtcdRequestLogger log, LongSupplier nanoTime, long maxOpenCalls) {
    this.maxOpenCalls = maxOpenCalls;
    this.meters = meters;
    this.log = log;
    this.nanoTime = nanoTime;
    this.lastUnaryCallFinished = nanoTime.getAsLong() - SEND_NANOS;
  }

  /** Returns whether a unary call is in progress, or its response may not have been sent yet. */
  public boolean isBusy() {
    return openUnaryCalls.get() > 0 || nanoTime.getAsLong() - lastUnaryCallFinished < SEND_NANOS;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    boolean unary = call.getMethodDescriptor().getType() == MethodType.UNARY;
    meters.countRequest(unary, headers.get(API_VERSION));
    TrackedCall<Q, A> tracked =
        new TrackedCall<>(call, unary ? headers.get(RequestId.KEY) : null, unary);
    if (openCalls.get() > maxOpenCalls) {
      tracked.close(EtcdError.REQUEST_TOO_MANY_REQUESTS.status(), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    return tracked.wrapListener(next.startCall(tracked, headers));
  }

  private final class TrackedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private final long started = nanoTime.getAsLong();
    private final AtomicBoolean finished = new AtomicBoolean();
    private final GrpcMethodMetrics meter;
    private final @Nullable String id;
    private final @Nullable EtcdRequestTrace trace;
    private volatile @Nullable Q request;
    private volatile @Nullable A response;

    TrackedCall(ServerCall<Q, A> call, @Nullable String id, boolean unary) {
      super(call);
      this.id = id;
      this.trace = unary ? new EtcdRequestTrace(started) : null;
      this.meter = meters.of(call.getMethodDescriptor());
      meter.started();
      openCalls.incrementAndGet();
      if (unary) {
        openUnaryCalls.incrementAndGet();
      }
    }

    ServerCall.Listener<Q> wrapListener(ServerCall.Listener<Q> listener) {
      return new SimpleForwardingServerCallListener<>(listener) {
        @Override
        public void onMessage(Q message) {
          meter.received();
          meters.received(size(message));
          if (trace != null) {
            request = message;
          }
          super.onMessage(message);
        }

        /** gRPC invokes the service method of a unary call from this callback. */
        @Override
        public void onHalfClose() {
          if (trace == null) {
            super.onHalfClose();
          } else {
            trace.run(super::onHalfClose);
          }
        }

        /** The client stopped waiting; the service may or may not still respond. */
        @Override
        public void onCancel() {
          finish(Status.CANCELLED);
          super.onCancel();
        }
      };
    }

    @Override
    public void sendMessage(A message) {
      meter.sent();
      meters.sent(size(message));
      if (trace != null) {
        response = message;
      }
      super.sendMessage(message);
    }

    @Override
    public void close(Status status, Metadata trailers) {
      finish(status);
      super.close(status, trailers);
    }

    private void finish(Status status) {
      if (!finished.compareAndSet(false, true)) {
        return;
      }
      openCalls.decrementAndGet();
      long now = nanoTime.getAsLong();
      if (trace != null) {
        lastUnaryCallFinished = now;
        openUnaryCalls.decrementAndGet();
      }
      meter.handled(status, now - started);
      if (trace != null && log.shouldLog(now - started)) {
        log.logCompleted(
            new EtcdRequestLogger.Call(
                getMethodDescriptor(), id, request, response, status.getCode(), trace),
            started,
            now);
      }
      // The call stays open until the client has read the encoded response.
      response = null;
    }
  }

  /** Protobuf caches the size and has to compute it anyway. */
  private static int size(Object message) {
    return message instanceof MessageLite proto ? proto.getSerializedSize() : 0;
  }
}
