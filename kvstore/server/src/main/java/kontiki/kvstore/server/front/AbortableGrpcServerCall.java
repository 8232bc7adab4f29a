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
final class AbortableGrpcServerCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
  private final Consumer<AbortableGrpcServerCall<?, ?>> onClose;
  private volatile ServerCall.Listener<Q> service = new ServerCall.Listener<>() {};
  private boolean closed;

  /**
   * @param onClose called at least once when the stream closes
   */
  AbortableGrpcServerCall(ServerCall<Q, R> call, Consumer<AbortableGrpcServerCall<?, ?>> onClose) {
    super(call);
    this.onClose = onClose;
  }

  /** Wraps the service's listener so that its callbacks are serialized. */
  ServerCall.Listener<Q> wrapListener(ServerCall.Listener<Q> listener) {
    service = new SynchronizedListener(listener);
    return service;
  }

  /** Aborts the call. Blocks while the service is handling an earlier callback. */
  void abort(Status reason) {
    close(reason, new Metadata());
    service.onCancel();
  }

  @Override
  public synchronized void sendHeaders(Metadata headers) {
    if (!closed) {
      super.sendHeaders(headers);
    }
  }

  @Override
  public synchronized void sendMessage(R message) {
    if (!closed) {
      super.sendMessage(message);
    }
  }

  @Override
  public synchronized void close(Status status, Metadata trailers) {
    if (!closed) {
      closed = true;
      onClose.accept(this);
      super.close(status, trailers);
    }
  }

  private final class SynchronizedListener extends SimpleForwardingServerCallListener<Q> {
    SynchronizedListener(ServerCall.Listener<Q> service) {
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
      onClose.accept(AbortableGrpcServerCall.this);
      super.onCancel();
    }

    @Override
    public synchronized void onComplete() {
      onClose.accept(AbortableGrpcServerCall.this);
      super.onComplete();
    }
  }
}
