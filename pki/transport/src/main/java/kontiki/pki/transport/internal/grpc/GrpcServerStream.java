package kontiki.pki.transport.internal.grpc;

import io.grpc.Attributes;
import io.grpc.InternalStatus;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.internal.AbstractServerStream;
import io.grpc.internal.ServerTransportListener;
import io.grpc.internal.StatsTraceContext;
import io.grpc.internal.WritableBuffer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.concurrent.Executor;
import kontiki.pki.transport.internal.http.Http2ServerConnection;
import kontiki.pki.transport.internal.http.Http2StreamAcceptor;
import org.jspecify.annotations.Nullable;

/**
 * One gRPC call on one HTTP/2 stream. grpc-java calls the outer class from the call's thread, and
 * its writes go through the connection's queue. {@link State} and {@link Inbound} are confined to
 * the event loop.
 */
public final class GrpcServerStream extends AbstractServerStream {
  private final Http2ServerConnection connection;
  private final Http2Stream stream;
  private final State state;
  private final Outbound outbound = new Outbound();
  private final Inbound inbound = new Inbound();
  private final GrpcServerAdapter.Transport transport;
  private final String authority;
  private final Executor events;

  /**
   * @param events passes an event of this call to grpc-java, synchronously
   */
  public GrpcServerStream(
      Http2ServerConnection connection,
      Http2Stream stream,
      GrpcServerAdapter.Transport transport,
      StatsTraceContext statistics,
      int maxMessageBytes,
      String authority,
      Executor events) {
    super(GrpcBufferAdapters.allocator(connection.context().alloc()), statistics);
    this.connection = connection;
    this.stream = stream;
    this.transport = transport;
    this.authority = authority;
    this.events = events;
    this.state = new State(maxMessageBytes, statistics);
  }

  /** Returns the handler for the stream's inbound frames. */
  public Http2StreamAcceptor.StreamHandler inbound() {
    return inbound;
  }

  /** Registers the call with grpc-java, after which events may start. Runs on the event loop. */
  public void begin(ServerTransportListener core, String method, Metadata metadata) {
    events.execute(() -> {
      core.streamCreated(this, method, metadata);
      state.onStreamAllocated();
    });
  }

  @Override
  protected State transportState() {
    return state;
  }

  @Override
  protected Sink abstractServerStreamSink() {
    return outbound;
  }

  @Override
  public Attributes getAttributes() {
    return transport.attributes();
  }

  @Override
  public String getAuthority() {
    return authority;
  }

  @Override
  public int streamId() {
    return stream.id();
  }

  /** Writes the call's output to the connection. */
  private final class Outbound implements Sink {
    /** Small messages are batched up to this size, which is one TLS record. */
    private static final int MAX_BATCH_BYTES = 16 << 10;

    private boolean headersWritten;
    // The batch that the event loop has not taken yet and that can still grow. Guarded by this.
    private @Nullable ByteBuf openBatch;

    @Override
    public void writeHeaders(Metadata metadata, boolean flush) {
      Http2Headers head = GrpcHeaders.response(metadata);
      Runnable command =
          () -> {
            headersWritten = true;
            connection.writeHeaders(stream, head);
          };
      if (flush) {
        connection.queue().add(command);
      } else {
        connection.queue().addLazily(command);
      }
    }

    @Override
    public void writeFrame(@Nullable WritableBuffer frame, boolean flush, int messages) {
      if (frame == null) {
        // No data: flush what was queued earlier.
        connection.queue().schedule();
        return;
      }
      ByteBuf data = ((GrpcBufferAdapters.Writable) frame).buffer();
      onSendingBytes(data.readableBytes());
      if (!appendToBatch(data)) {
        connection.queue().addLazily(flush ? startBatch(data) : unbatchedWrite(data));
      }
      if (flush) {
        connection.queue().schedule();
      }
    }

    private synchronized boolean appendToBatch(ByteBuf data) {
      ByteBuf before = openBatch;
      if (before == null || before.maxWritableBytes() < data.readableBytes()) {
        return false;
      }
      before.writeBytes(data);
      data.release();
      return true;
    }

    /** Returns a command that writes this message and any added before the event loop runs it. */
    private Runnable startBatch(ByteBuf data) {
      int size = data.readableBytes();
      if (size > MAX_BATCH_BYTES / 2) {
        return unbatchedWrite(data);
      }
      int capacity = Math.min(MAX_BATCH_BYTES, 8 * size);
      ByteBuf batch = connection.context().alloc().directBuffer(capacity, MAX_BATCH_BYTES);
      batch.writeBytes(data);
      data.release();
      synchronized (this) {
        openBatch = batch;
      }
      return () -> {
        synchronized (this) {
          if (openBatch == batch) {
            openBatch = null;
          }
        }
        write(batch);
      };
    }

    /** Closes the open batch and returns a command that writes only this buffer. */
    private synchronized Runnable unbatchedWrite(ByteBuf data) {
      openBatch = null;
      return () -> write(data);
    }

    private void write(ByteBuf data) {
      int size = data.readableBytes();
      connection.writeData(stream, data, false, () -> state.onSentBytes(size));
    }

    @Override
    public void writeTrailers(Metadata trailers, boolean headersSent, Status status) {
      Http2Headers last =
          headersSent ? GrpcHeaders.trailers(trailers) : GrpcHeaders.response(trailers);
      connection
          .queue()
          .add(() -> {
            headersWritten = true;
            connection.writeLastHeaders(stream, last, () -> events.execute(state::complete));
          });
    }

    @Override
    public void cancel(Status status) {
      connection.queue().add(() -> state.fail(status));
    }

    /** Sends the status, or resets the stream if headers were sent. Called on the event loop. */
    private void abort(Status status) {
      if (headersWritten) {
        connection.reset(stream, Http2Error.CANCEL);
        return;
      }
      headersWritten = true;
      Metadata trailers = new Metadata();
      trailers.put(InternalStatus.CODE_KEY, status);
      if (status.getDescription() != null) {
        trailers.put(InternalStatus.MESSAGE_KEY, status.getDescription());
      }
      connection.writeLastHeaders(stream, GrpcHeaders.response(trailers), () -> {});
    }
  }

  /** Passes inbound frames to the call. */
  private final class Inbound implements Http2StreamAcceptor.StreamHandler {
    @Override
    public void data(ByteBuf data, boolean end) {
      GrpcBufferAdapters.Readable bytes = new GrpcBufferAdapters.Readable(data.retain());
      events.execute(() -> state.inboundDataReceived(bytes, end));
    }

    @Override
    public void end() {
      data(Unpooled.EMPTY_BUFFER, true);
    }

    @Override
    public void closed() {
      events.execute(() ->
          state.transportReportStatus(
              Status.CANCELLED.withDescription("the client has disconnected")));
    }
  }

  /** The call's transport state, which drives gRPC's deframer and listener. */
  private final class State extends TransportState {
    State(int maxMessageBytes, StatsTraceContext statistics) {
      super(maxMessageBytes, statistics, transport.tracer());
    }

    @Override
    public void runOnTransportThread(Runnable task) {
      if (connection.context().executor().inEventLoop()) {
        task.run();
      } else {
        connection.queue().add(task);
      }
    }

    @Override
    public void bytesRead(int bytes) {
      connection.consume(stream, bytes);
    }

    @Override
    public void deframeFailed(Throwable cause) {
      fail(Status.fromThrowable(cause));
    }

    private void fail(Status status) {
      transportReportStatus(status);
      outbound.abort(status);
      connection.context().flush();
    }
  }
}
