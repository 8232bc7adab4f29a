package kontiki.kvstore.server.front;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.function.Consumer;

/**
 * A streaming call that the server can abort at any time, whatever its service is doing. The client
 * gets the status immediately, and the service sees a cancellation. Later messages are dropped.
 * Thread-safe.
 */
final class BreakableCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
  private final Consumer<BreakableCall<?, ?>> onEnd;
  private volatile ServerCall.Listener<Q> service = new ServerCall.Listener<>() {};
  private boolean ended;

  /**
   * @param onEnd called at least once when the stream closes
   */
  BreakableCall(ServerCall<Q, R> call, Consumer<BreakableCall<?, ?>> onEnd) {
    super(call);
    this.onEnd = onEnd;
  }

  /** Wraps the service's listener so that its callbacks are serialized. */
  ServerCall.Listener<Q> listen(ServerCall.Listener<Q> listener) {
    service = new Heard(listener);
    return service;
  }

  /** Aborts the call. Blocks while the service is handling an earlier callback. */
  void breakOff(Status reason) {
    close(reason, new Metadata());
    service.onCancel();
  }

  @Override
  public synchronized void sendHeaders(Metadata headers) {
    if (!ended) {
      super.sendHeaders(headers);
    }
  }

  @Override
  public synchronized void sendMessage(R message) {
    if (!ended) {
      super.sendMessage(message);
    }
  }

  @Override
  public synchronized void close(Status status, Metadata trailers) {
    if (!ended) {
      ended = true;
      onEnd.accept(this);
      super.close(status, trailers);
    }
  }

  private final class Heard extends SimpleForwardingServerCallListener<Q> {
    Heard(ServerCall.Listener<Q> service) {
      super(service);
    }

    @Override
    public synchronized void onMessage(Q message) {
      super.onMessage(message);
    }

    @Override
    public synchronized void onHalfClose() {
      super.onHalfClose();
    }

    @Override
    public synchronized void onReady() {
      super.onReady();
    }

    @Override
    public synchronized void onCancel() {
      onEnd.accept(BreakableCall.this);
      super.onCancel();
    }

    @Override
    public synchronized void onComplete() {
      onEnd.accept(BreakableCall.this);
      super.onComplete();
    }
  }
}
