package kontiki.pki.transport.internal.grpc;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.util.concurrent.MoreExecutors;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Stream;
import java.io.IOException;
import java.io.InputStream;
import java.util.OptionalLong;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import kontiki.pki.transport.GrpcCallAccount;
import kontiki.pki.transport.internal.http.Http2ServerConnection;
import kontiki.pki.transport.internal.http.Http2StreamAcceptor.StreamHandler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One gRPC call on one HTTP/2 stream. The service's listener gets its events in order and one at a
 * time, and the last is {@code onComplete} or {@code onCancel}. Responses are never compressed.
 *
 * <p>The service sends from one thread at a time. Any thread may call {@link #request}, {@link
 * #isReady} and {@link #isCancelled}.
 */
final class GrpcServerCall<Q, R> extends ServerCall<Q, R> {
  private static final Logger LOG = LoggerFactory.getLogger(GrpcServerCall.class);

  /** Where a call's messages come from, and whether they may be compressed. */
  record Request(
      Http2ServerConnection connection, Http2Stream stream, Attributes peer, boolean isGzip) {}

  private final ServerMethodDefinition<Q, R> method;
  private final Request request;
  private final GrpcCallAccount account;
  private final Executor events;
  private final Context.CancellableContext context;
  private final GrpcResponseWriter response;
  private final Inbound inbound;

  /** Only the events use it. */
  private Listener<Q> listener = new Listener<>() {};

  private boolean headersSent;
  private volatile boolean isClosed;
  private volatile boolean isCancelled;

  GrpcServerCall(
      ServerMethodDefinition<Q, R> method,
      Request request,
      GrpcCallAccount account,
      Executor executor) {
    this.method = method;
    this.request = request;
    this.account = account;
    events = MoreExecutors.newSequentialExecutor(executor);
    context = account.attachTo(Context.ROOT).withCancellation();
    inbound = new Inbound(new GrpcRequestReader<>(request, method.getMethodDescriptor(), account));
    response =
        new GrpcResponseWriter(
            request.connection(), request.stream(), () -> deliver(() -> listener.onReady()));
  }

  /** Passes the call to its service. Called on the event loop. */
  StreamHandler start(Metadata headers, OptionalLong timeoutNanos) {
    timeoutNanos.ifPresent(inbound::failAfter);
    deliver(() -> {
      listener = method.getServerCallHandler().startCall(this, headers);
      listener.onReady();
    });
    return inbound;
  }

  @Override
  public MethodDescriptor<Q, R> getMethodDescriptor() {
    return method.getMethodDescriptor();
  }

  @Override
  public Attributes getAttributes() {
    return request.peer();
  }

  @Override
  public void request(int messages) {
    if (request.connection().context().executor().inEventLoop()) {
      inbound.want(messages);
    } else {
      request.connection().queue().add(() -> inbound.want(messages));
    }
  }

  @Override
  public void sendHeaders(Metadata headers) {
    checkState(!headersSent && !isClosed, "the response has already begun");
    headersSent = true;
    response.writeHeaders(headers);
    if (isResponseStream()) {
      response.flush();
    }
  }

  @Override
  public void sendMessage(R message) {
    checkState(headersSent && !isClosed, "a message must be between the headers and the trailers");
    try (InputStream bytes = getMethodDescriptor().streamResponse(message)) {
      response.writeMessage(bytes, isResponseStream());
    } catch (IOException | RuntimeException e) {
      failInService(e);
    }
    // After a cancellation there may be no trailers, and the queue must still free the buffers.
    if (isResponseStream() || isCancelled) {
      response.flush();
    }
  }

  private boolean isResponseStream() {
    return !getMethodDescriptor().getType().serverSendsOneMessage();
  }

  @Override
  public void close(Status status, Metadata trailers) {
    checkState(!isClosed, "the call is already closed");
    isClosed = true;
    response.writeTrailers(status, trailers);
  }

  @Override
  public boolean isReady() {
    return !isClosed && !isCancelled && response.isReady();
  }

  @Override
  public void setOnReadyThreshold(int bytes) {
    response.setReadyThreshold(bytes);
  }

  @Override
  public boolean isCancelled() {
    return isCancelled;
  }

  /** Queues an event for the listener, which does not get it if the call is cancelled first. */
  private void deliver(Runnable event) {
    events.execute(() -> {
      if (!isCancelled) {
        runInContext(event);
      }
    });
  }

  private void runInContext(Runnable event) {
    try {
      context.run(event);
    } catch (RuntimeException | StackOverflowError e) {
      failInService(e);
    }
  }

  private void failInService(Throwable cause) {
    // A service that sends on a cancelled call gets an exception from gRPC, which is no fault.
    if (!isCancelled) {
      LOG.error("cannot serve {}", getMethodDescriptor().getFullMethodName(), cause);
    }
    inbound.fail(
        cause instanceof StatusRuntimeException known
            ? known.getStatus()
            : Status.UNKNOWN.withDescription("the server failed to process the call"));
  }

  /** Receives the stream's frames. Apart from {@link #fail}, it is confined to the event loop. */
  private final class Inbound implements StreamHandler {
    private final GrpcRequestReader<Q> reader;
    private @Nullable Future<?> deadline;
    private long wantedMessages;
    private boolean hasEnded;
    private boolean isReading;
    private boolean acceptsData = true;
    private boolean isFinished;

    Inbound(GrpcRequestReader<Q> reader) {
      this.reader = reader;
    }

    void failAfter(long nanos) {
      Runnable expire = () -> fail(Status.DEADLINE_EXCEEDED.withDescription("context timed out"));
      deadline =
          request.connection().context().executor().schedule(expire, nanos, TimeUnit.NANOSECONDS);
    }

    void want(int messages) {
      wantedMessages += messages;
      read();
    }

    @Override
    public void data(ByteBuf data, boolean end) {
      if (!acceptsData) {
        request.connection().consume(request.stream(), data.readableBytes());
        return;
      }
      reader.add(data);
      hasEnded = end;
      read();
    }

    @Override
    public void end() {
      hasEnded = true;
      read();
    }

    /** A listener that runs on the event loop asks for the next message while it gets one. */
    private void read() {
      if (isReading) {
        return;
      }
      isReading = true;
      try {
        readMessages();
        if (acceptsData && hasEnded && reader.isEmpty()) {
          acceptsData = false;
          deliver(() -> listener.onHalfClose());
        }
      } catch (StatusRuntimeException refused) {
        acceptsData = false;
        reader.release();
        fail(refused.getStatus());
      } finally {
        isReading = false;
      }
    }

    private void readMessages() {
      while (acceptsData && wantedMessages > 0 && !reader.isEmpty()) {
        Q message = reader.next();
        if (message == null) {
          if (hasEnded) {
            throw GrpcRequestReader.malformed("the request ends in the middle of a message");
          }
          return;
        }
        wantedMessages--;
        deliver(() -> listener.onMessage(message));
      }
    }

    /** Sends the status in place of the rest of the response. Any thread may call it. */
    void fail(Status status) {
      request
          .connection()
          .queue()
          .add(() -> {
            finish(true);
            response.abort(status);
          });
    }

    @Override
    public void closed() {
      finish(!response.isEnded());
    }

    private void finish(boolean cancel) {
      if (isFinished) {
        return;
      }
      isFinished = true;
      acceptsData = false;
      isCancelled = cancel;
      reader.release();
      account.close();
      if (deadline != null) {
        deadline.cancel(false);
      }
      if (cancel) {
        response.flush();
        // An earlier event may be blocked until the context is cancelled.
        Thread.startVirtualThread(() -> context.cancel(new CancellationException()));
        events.execute(() -> runInContext(() -> listener.onCancel()));
      } else {
        events.execute(() -> {
          runInContext(() -> listener.onComplete());
          context.cancel(null);
        });
      }
    }
  }
}
