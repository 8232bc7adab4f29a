package kontiki.pki.transport;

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
import org.jspecify.annotations.Nullable;

/**
 * One gRPC call on one HTTP/2 stream. grpc-java calls the outer class from the call's thread, and
 * its writes go through the connection's queue. {@link State} and {@link Inbound} are confined to
 * the event loop.
 */
final class GrpcServerStream extends AbstractServerStream {
  private final Http2Connection connection;
  private final Http2Stream stream;
  private final State state;
  private final Outbound outbound = new Outbound();
  private final Inbound inbound = new Inbound();
  private final GrpcService.Transport transport;
  private final String authority;
  private final Executor events;

  /**
   * @param events passes an event of this call to grpc-java, synchronously
   */
  GrpcServerStream(
      Http2Connection connection,
      Http2Stream stream,
      GrpcService.Transport transport,
      StatsTraceContext statistics,
      int maxMessageBytes,
      String authority,
      Executor events) {
    super(NettyBytes.allocator(connection.context().alloc()), statistics);
    this.connection = connection;
    this.stream = stream;
    this.transport = transport;
    this.authority = authority;
    this.events = events;
    this.state = new State(maxMessageBytes, statistics);
  }

  /** Returns the handler for the stream's inbound frames. */
  Http2Streams.Stream inbound() {
    return inbound;
  }

  /**
   * Registers the call with grpc-java, after which its events may start. Called on the event loop.
   */
  void begin(ServerTransportListener core, String method, Metadata metadata) {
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
    private static final int TOGETHER_BYTES = 16 << 10;

    private boolean headSent;
    // The batch that the event loop has not taken yet and that can still grow. Guarded by this.
    private @Nullable ByteBuf open;

    @Override
    public void writeHeaders(Metadata metadata, boolean flush) {
      Http2Headers head = GrpcHeaders.response(metadata);
      Runnable command =
          () -> {
            headSent = true;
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
      ByteBuf data = ((NettyBytes.Writable) frame).buffer();
      onSendingBytes(data.readableBytes());
      if (!addToOpen(data)) {
        connection.queue().addLazily(flush ? opened(data) : closed(data));
      }
      if (flush) {
        connection.queue().schedule();
      }
    }

    private synchronized boolean addToOpen(ByteBuf data) {
      ByteBuf before = open;
      if (before == null || before.maxWritableBytes() < data.readableBytes()) {
        return false;
      }
      before.writeBytes(data);
      data.release();
      return true;
    }

    /**
     * Returns a command that writes this message, and any others added before the event loop runs
     * it.
     */
    private Runnable opened(ByteBuf data) {
      int size = data.readableBytes();
      if (size > TOGETHER_BYTES / 2) {
        return closed(data);
      }
      int room = Math.min(TOGETHER_BYTES, 8 * size);
      ByteBuf together = connection.context().alloc().directBuffer(room, TOGETHER_BYTES);
      together.writeBytes(data);
      data.release();
      synchronized (this) {
        open = together;
      }
      return () -> {
        synchronized (this) {
          if (open == together) {
            open = null;
          }
        }
        write(together);
      };
    }

    /** Closes the open batch and returns a command that writes only this buffer. */
    private synchronized Runnable closed(ByteBuf data) {
      open = null;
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
            headSent = true;
            connection.writeLastHeaders(stream, last, () -> events.execute(state::complete));
          });
    }

    @Override
    public void cancel(Status status) {
      connection.queue().add(() -> state.fail(status));
    }

    /**
     * Sends the status if no headers were sent yet, or else resets the stream. Called on the event
     * loop.
     */
    private void refuse(Status status) {
      if (headSent) {
        connection.reset(stream, Http2Error.CANCEL);
        return;
      }
      headSent = true;
      Metadata trailers = new Metadata();
      trailers.put(InternalStatus.CODE_KEY, status);
      if (status.getDescription() != null) {
        trailers.put(InternalStatus.MESSAGE_KEY, status.getDescription());
      }
      connection.writeLastHeaders(stream, GrpcHeaders.response(trailers), () -> {});
    }
  }

  /** Passes inbound frames to the call. */
  private final class Inbound implements Http2Streams.Stream {
    @Override
    public void data(ByteBuf data, boolean end) {
      NettyBytes.Readable bytes = new NettyBytes.Readable(data.retain());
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
      outbound.refuse(status);
      connection.context().flush();
    }
  }
}
