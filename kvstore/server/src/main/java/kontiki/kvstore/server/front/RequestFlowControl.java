package kontiki.kvstore.server.front;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Reads no further requests of a stream while its client does not read the responses. Otherwise a
 * client could fill the memory with responses to lease renewals or watch requests. Thread-safe.
 */
final class RequestFlowControl implements ServerInterceptor {
  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    if (call.getMethodDescriptor().getType() != MethodType.BIDI_STREAMING) {
      return next.startCall(call, headers);
    }
    PausingCall<Q, R> pausing = new PausingCall<>(call);
    return new SimpleForwardingServerCallListener<>(next.startCall(pausing, headers)) {
      @Override
      public void onReady() {
        // This goes first, because a busy watch is not ready again once it has sent its events.
        pausing.resume();
        super.onReady();
      }
    };
  }

  private static final class PausingCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private final AtomicInteger deferred = new AtomicInteger();

    PausingCall(ServerCall<Q, R> call) {
      super(call);
    }

    @Override
    public void request(int messages) {
      deferred.addAndGet(messages);
      if (isReady()) {
        resume();
      }
    }

    void resume() {
      int messages = deferred.getAndSet(0);
      if (messages > 0) {
        super.request(messages);
      }
    }
  }
}
