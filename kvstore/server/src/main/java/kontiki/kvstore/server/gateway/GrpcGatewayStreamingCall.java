package kontiki.kvstore.server.gateway;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A blocking streaming call that one thread reads while another writes. Buffers at most one
 * message. gRPC's own blocking call is unsuitable: it waits for readiness even if the client sends
 * a single message, and such calls never signal readiness.
 */
final class GrpcGatewayStreamingCall extends ClientCall.Listener<Message> {
  private final ClientCall<Message, Message> call;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final boolean clientStreaming;
  private @Nullable Message received;
  private @Nullable Status closeStatus;

  private GrpcGatewayStreamingCall(ClientCall<Message, Message> call, boolean clientStreaming) {
    this.call = call;
    this.clientStreaming = clientStreaming;
  }

  static GrpcGatewayStreamingCall start(
      Channel channel, MethodDescriptor<Message, Message> method) {
    GrpcGatewayStreamingCall started =
        new GrpcGatewayStreamingCall(
            channel.newCall(method, CallOptions.DEFAULT),
            !method.getType().clientSendsOneMessage());
    started.call.start(started, new Metadata());
    return started;
  }

  /**
   * Waits for a message. Returns null if the call succeeded, and throws if it failed. The message
   * is requested only now, so the server counts the previous one as unsent while it is being
   * written.
   */
  @Nullable Message read() throws InterruptedException, StatusException {
    lock.lockInterruptibly();
    try {
      call.request(1);
      while (received == null && closeStatus == null) {
        changed.await();
      }
      Message next = received;
      if (next != null) {
        received = null;
        return next;
      }
      if (closeStatus != null && !closeStatus.isOk()) {
        throw closeStatus.asException();
      }
      return null;
    } finally {
      lock.unlock();
    }
  }

  /** Sends a message once the server is ready for it. Returns false if the call is closed. */
  boolean write(Message message) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      while (clientStreaming && !call.isReady() && closeStatus == null) {
        changed.await();
      }
      if (closeStatus != null) {
        return false;
      }
      call.sendMessage(message);
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** Signals that no more messages will be sent. */
  void halfClose() {
    lock.lock();
    try {
      if (closeStatus == null) {
        call.halfClose();
      }
    } finally {
      lock.unlock();
    }
  }

  void cancel(@Nullable String reason, @Nullable Throwable cause) {
    call.cancel(reason, cause);
  }

  @Override
  public void onMessage(Message message) {
    updateAndSignal(() -> received = message);
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    updateAndSignal(() -> closeStatus = status);
  }

  @Override
  public void onReady() {
    updateAndSignal(() -> {});
  }

  private void updateAndSignal(Runnable change) {
    lock.lock();
    try {
      change.run();
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
