package kontiki.pki.transport.internal.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http2.AbstractHttp2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;
import io.netty.handler.timeout.IdleState;
import io.netty.handler.timeout.IdleStateEvent;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import kontiki.pki.transport.Http2StreamIdCheck;
import kontiki.pki.transport.TransportLimits;
import kontiki.pki.transport.internal.netty.ConnectionWriteQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server side of an HTTP/2 connection. Passes each stream to {@link Http2StreamAcceptor},
 * writes responses under flow control, pings an idle peer, and sends GOAWAY before closing.
 *
 * <p>Confined to its event loop; other threads use {@link #queue}.
 */
public final class Http2ServerConnection extends Http2ConnectionHandler {
  private static final Logger LOG = LoggerFactory.getLogger(Http2ServerConnection.class);
  private static final long PING = 0x6b6f6e74696b69L;

  private final TransportLimits limits;
  private @Nullable ChannelHandlerContext context;
  private @Nullable ConnectionWriteQueue queue;
  private @Nullable Future<?> idleCheck;
  private boolean pingOutstanding;
  private long lastStreamNanos;

  private Http2ServerConnection(
      Http2ConnectionDecoder decoder,
      Http2ConnectionEncoder encoder,
      Http2Settings settings,
      TransportLimits limits) {
    super(decoder, encoder, settings);
    this.limits = limits;
    gracefulShutdownTimeoutMillis(limits.drain().toMillis());
  }

  public static Http2ServerConnection create(Http2StreamAcceptor streams, TransportLimits limits) {
    return new Builder(streams, limits).build();
  }

  private static final class Builder
      extends AbstractHttp2ConnectionHandlerBuilder<Http2ServerConnection, Builder> {
    private static final int RESET_WINDOW_SECONDS = 30;

    private final TransportLimits limits;
    private final Listener listener;
    private final DefaultHttp2Connection connection;

    Builder(Http2StreamAcceptor streams, TransportLimits limits) {
      this.limits = limits;
      this.connection = new DefaultHttp2Connection(true);
      // The default distributor maintains a priority tree, which RFC 9113 has deprecated.
      connection
          .remote()
          .flowController(
              new DefaultHttp2RemoteFlowController(
                  connection, new UniformStreamByteDistributor(connection)));
      this.listener = new Listener(connection.newKey(), streams);
      connection(connection);
      frameListener(listener);
      autoAckPingFrame(false);
      validateRequiredPseudoHeaders(true);
      frameLogger(Http2StreamIdCheck.INSTANCE);
      initialSettings(
          new Http2Settings()
              .maxConcurrentStreams(limits.streamsPerConnection())
              .initialWindowSize(limits.streamWindow())
              .maxHeaderListSize(limits.headerBytes()));
      decoderEnforceMaxRstFramesPerWindow(limits.resetsPerHalfMinute(), RESET_WINDOW_SECONDS);
      encoderEnforceMaxRstFramesPerWindow(limits.resetsPerHalfMinute(), RESET_WINDOW_SECONDS);
      gracefulShutdownTimeoutMillis(limits.drain().toMillis());
    }

    @Override
    protected Http2ServerConnection build() {
      return super.build();
    }

    @Override
    protected Http2ServerConnection build(
        Http2ConnectionDecoder decoder, Http2ConnectionEncoder encoder, Http2Settings settings) {
      Http2ServerConnection handler = new Http2ServerConnection(decoder, encoder, settings, limits);
      listener.owner = handler;
      connection.addListener(listener.closeListener);
      return handler;
    }
  }

  public TransportLimits limits() {
    return limits;
  }

  /** Returns the command queue of this connection's event loop. */
  public ConnectionWriteQueue queue() {
    return Objects.requireNonNull(queue);
  }

  public ChannelHandlerContext context() {
    return Objects.requireNonNull(context);
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) throws Exception {
    context = ctx;
    queue = new ConnectionWriteQueue(ctx.channel());
    super.handlerAdded(ctx);
    lastStreamNanos = System.nanoTime();
    scheduleIdleCheck(ctx, limits.idle().toNanos());
    // The timer would keep a closed connection in memory, outside the limit on connections.
    var _ =
        ctx.channel()
            .closeFuture()
            .addListener(_ -> Objects.requireNonNull(idleCheck).cancel(false));
    int increment = limits.connectionWindow() - Http2CodecUtil.DEFAULT_WINDOW_SIZE;
    if (increment > 0) {
      connection()
          .local()
          .flowController()
          .incrementWindowSize(connection().connectionStream(), increment);
    }
  }

  /** Schedules a check that closes the connection if it has had no stream for the idle timeout. */
  private void scheduleIdleCheck(ChannelHandlerContext ctx, long delayNanos) {
    idleCheck =
        ctx.executor()
            .schedule(
                () -> {
                  long idle = System.nanoTime() - lastStreamNanos;
                  long remaining = limits.idle().toNanos() - idle;
                  if (!ctx.channel().isActive()) {
                    return;
                  }
                  if (connection().numActiveStreams() > 0) {
                    scheduleIdleCheck(ctx, limits.idle().toNanos());
                  } else if (remaining > 0) {
                    scheduleIdleCheck(ctx, remaining);
                  } else {
                    var _ = ctx.channel().close();
                  }
                },
                delayNanos,
                TimeUnit.NANOSECONDS);
  }

  /** Writes a HEADERS frame that data or trailers will follow. Called on the event loop. */
  public void writeHeaders(Http2Stream stream, Http2Headers headers) {
    if (!isClosed(stream)) {
      var _ =
          encoder().writeHeaders(context(), stream.id(), headers, 0, false, context().newPromise());
    }
  }

  /**
   * Writes a HEADERS frame that ends the stream, after any flow-controlled data. Called on the
   * event loop.
   */
  public void writeLastHeaders(Http2Stream stream, Http2Headers headers) {
    if (isClosed(stream)) {
      return;
    }
    ChannelFuture written =
        encoder().writeHeaders(context(), stream.id(), headers, 0, true, context().newPromise());
    resetIfRequestUnfinished(stream, written);
  }

  /** Writes body data as the peer's flow-control window allows. Called on the event loop. */
  public void writeData(Http2Stream stream, ByteBuf data, boolean end, Runnable written) {
    if (isClosed(stream)) {
      data.release();
      written.run();
      return;
    }
    ChannelPromise promise = context().newPromise();
    ChannelFuture future = encoder().writeData(context(), stream.id(), data, 0, end, promise);
    var _ = future.addListener(done -> written.run());
    if (end) {
      resetIfRequestUnfinished(stream, future);
    }
  }

  /** Returns bytes to the stream's flow-control window. Called on the event loop. */
  public void consume(Http2Stream stream, int bytes) {
    if (bytes <= 0 || isClosed(stream)) {
      return;
    }
    try {
      if (connection().local().flowController().consumeBytes(stream, bytes)) {
        context().flush();
      }
    } catch (Http2Exception e) {
      onError(context(), true, e);
    }
  }

  /** Resets the stream. Called on the event loop. */
  public void reset(Http2Stream stream, Http2Error error) {
    if (!isClosed(stream)) {
      var _ =
          encoder().writeRstStream(context(), stream.id(), error.code(), context().newPromise());
    }
  }

  private static boolean isClosed(Http2Stream stream) {
    return stream.state() == Http2Stream.State.CLOSED;
  }

  /** If the response ends before the request, asks the client to stop sending (RFC 9113, 8.1). */
  private void resetIfRequestUnfinished(Http2Stream stream, ChannelFuture written) {
    var _ =
        written.addListener(future -> {
          if (future.isSuccess() && stream.state() == Http2Stream.State.HALF_CLOSED_LOCAL) {
            reset(stream, Http2Error.NO_ERROR);
            context().flush();
          }
        });
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
    if (event instanceof IdleStateEvent idle && idle.state() == IdleState.READER_IDLE) {
      if (!pingOutstanding) {
        ping(ctx);
      }
    } else {
      super.userEventTriggered(ctx, event);
    }
  }

  private void ping(ChannelHandlerContext ctx) {
    pingOutstanding = true;
    var _ = encoder().writePing(ctx, false, PING, ctx.newPromise());
    ctx.flush();
    long timeoutMillis = limits.pingTimeout().toMillis();
    var timer =
        ctx.executor()
            .schedule(
                () -> {
                  if (pingOutstanding && ctx.channel().isActive()) {
                    LOG.info(
                        "closed a connection after a ping timeout: remote={}",
                        ctx.channel().remoteAddress());
                    closeNow(ctx);
                  }
                },
                timeoutMillis,
                TimeUnit.MILLISECONDS);
    assert !timer.isCancelled();
  }

  /** Any data from the peer shows that it is alive. */
  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) throws Exception {
    pingOutstanding = false;
    super.channelRead(ctx, message);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) throws Exception {
    if (Http2CodecUtil.getEmbeddedHttp2Exception(cause) != null) {
      super.exceptionCaught(ctx, cause);
      return;
    }
    // TLS decoding errors arrive as DecoderException. This is the last handler, so do not
    // propagate.
    if (cause instanceof IOException || cause instanceof DecoderException) {
      LOG.debug(
          "connection lost: remote={} cause={}", ctx.channel().remoteAddress(), cause.toString());
    } else {
      LOG.error("cannot serve a connection: remote={}", ctx.channel().remoteAddress(), cause);
    }
    closeNow(ctx);
  }

  /** Sends GOAWAY, and sets no time limit for the open streams. Called on the event loop. */
  public void refuseNewStreams() {
    ChannelHandlerContext ctx = context();
    int last = connection().remote().lastStreamCreated();
    if (!connection().goAwaySent()) {
      var _ =
          goAway(ctx, last, Http2Error.NO_ERROR.code(), Unpooled.EMPTY_BUFFER, ctx.newPromise());
      ctx.flush();
    }
  }

  /** Closes without waiting for streams, and notifies each of them. Called on the event loop. */
  public void closeNow(ChannelHandlerContext ctx) {
    // Close through the context to bypass this handler's graceful close, which waits.
    var _ = ctx.close();
  }

  @Override
  protected void onConnectionError(
      ChannelHandlerContext ctx, boolean outbound, Throwable cause, @Nullable Http2Exception http) {
    LOG.debug(
        "connection error: remote={} cause={}", ctx.channel().remoteAddress(), cause.toString());
    super.onConnectionError(ctx, outbound, cause, http);
  }

  @Override
  protected void onStreamError(
      ChannelHandlerContext ctx,
      boolean outbound,
      Throwable cause,
      Http2Exception.StreamException http) {
    LOG.debug("stream error: stream={} cause={}", http.streamId(), cause.toString());
    super.onStreamError(ctx, outbound, cause, http);
  }

  /** Dispatches inbound frames to their streams. */
  private static final class Listener extends Http2FrameAdapter {
    private final Http2Connection.PropertyKey streamKey;
    private final Http2StreamAcceptor streams;
    private final Http2PingResponder pings = new Http2PingResponder();
    private @Nullable Http2ServerConnection owner;
    private final Http2ConnectionAdapter closeListener =
        new Http2ConnectionAdapter() {
          @Override
          public void onStreamClosed(Http2Stream stream) {
            Http2StreamAcceptor.StreamHandler handler = stream.getProperty(streamKey);
            if (handler != null) {
              Objects.requireNonNull(owner).lastStreamNanos = System.nanoTime();
              handler.closed();
            }
          }
        };

    Listener(Http2Connection.PropertyKey streamKey, Http2StreamAcceptor streams) {
      this.streamKey = streamKey;
      this.streams = streams;
    }

    @Override
    public void onHeadersRead(
        ChannelHandlerContext ctx,
        int streamId,
        Http2Headers headers,
        int streamDependency,
        short weight,
        boolean exclusive,
        int padding,
        boolean end) {
      headersRead(streamId, headers, end);
    }

    @Override
    public void onHeadersRead(
        ChannelHandlerContext ctx, int streamId, Http2Headers headers, int padding, boolean end) {
      headersRead(streamId, headers, end);
    }

    private void headersRead(int streamId, Http2Headers headers, boolean end) {
      Http2ServerConnection connection = Objects.requireNonNull(owner);
      Http2Stream stream = connection.connection().stream(streamId);
      if (stream == null) {
        return;
      }
      Http2StreamAcceptor.StreamHandler handler = stream.getProperty(streamKey);
      if (handler == null) {
        stream.setProperty(streamKey, streams.open(connection, stream, headers, end));
      } else if (end) {
        handler.end();
      }
    }

    @Override
    public int onDataRead(
        ChannelHandlerContext ctx, int streamId, ByteBuf data, int padding, boolean end) {
      Http2Stream stream = Objects.requireNonNull(owner).connection().stream(streamId);
      Http2StreamAcceptor.StreamHandler handler =
          stream == null ? null : stream.getProperty(streamKey);
      if (handler == null) {
        return data.readableBytes() + padding;
      }
      handler.data(end && !data.isReadable() ? Unpooled.EMPTY_BUFFER : data, end);
      return padding;
    }

    @Override
    public void onPingRead(ChannelHandlerContext ctx, long data) {
      Http2ConnectionEncoder encoder = Objects.requireNonNull(owner).encoder();
      pings.onPing(
          ctx,
          data,
          () -> {
            var _ = encoder.writePing(ctx, true, data, ctx.newPromise());
          });
    }

    @Override
    public void onPingAckRead(ChannelHandlerContext ctx, long data) {
      Objects.requireNonNull(owner).pingOutstanding = false;
    }
  }
}
