package kontiki.pki.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import kontiki.pki.transport.internal.netty.ConnectionWriteQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server side of an HTTP/1.1 connection. Handles one request at a time, in order. Pipelined
 * messages are queued, and reading pauses at {@link #MAX_PIPELINED} of them; a client that exceeds
 * the Netty codec's limit of 128 at once is disconnected. Reading also pauses while the handler
 * leaves too much of a body unread.
 *
 * <p>Confined to its event loop.
 */
final class Http1Connection extends ChannelInboundHandlerAdapter {
  /** The maximum number of pipelined messages queued behind the current request. */
  static final int MAX_PIPELINED = 64;

  /** The number of unread body bytes at which reading from the socket pauses. */
  static final int MAX_UNREAD = 256 * 1024;

  private static final Logger LOG = LoggerFactory.getLogger(Http1Connection.class);

  private final HttpHandler handler;
  private final HttpExchange.Peer peer;
  private final Deque<Object> pipelined = new ArrayDeque<>();
  private @Nullable Http1Exchange current;
  private @Nullable ChannelHandlerContext context;
  private @Nullable ConnectionWriteQueue queue;
  private boolean closing;
  private boolean refusesNewRequests;
  private final TransportLimits limits;
  private @Nullable Future<?> readTimer;

  Http1Connection(HttpHandler handler, HttpExchange.Peer peer, TransportLimits limits) {
    this.handler = handler;
    this.peer = peer;
    this.limits = limits;
  }

  /** Precedes the codec, and starts the header timeout when the first bytes of a request arrive. */
  final class HeaderTimeoutStarter extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
      if (current == null) {
        startReadTimer(limits.requestHeader());
      }
      ctx.fireChannelRead(message);
    }
  }

  ChannelHandlerContext context() {
    return Objects.requireNonNull(context);
  }

  TransportLimits limits() {
    return limits;
  }

  ConnectionWriteQueue queue() {
    return Objects.requireNonNull(queue);
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    context = ctx;
    queue = new ConnectionWriteQueue(ctx.channel());
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (closing) {
      ReferenceCountUtil.release(message);
    } else if (message instanceof ByteBuf raw && current != null) {
      current.onRawBytes(raw);
      adjustReading();
    } else if (current != null && (!pipelined.isEmpty() || current.requestEnded())) {
      pipelined.add(message);
      adjustReading();
    } else {
      accept(message);
    }
  }

  /** Handles a message that belongs to the current exchange or starts the next one. */
  private void accept(Object message) {
    try {
      if (message instanceof HttpRequest request) {
        begin(request);
      }
      Http1Exchange exchange = current;
      if (exchange != null && message instanceof HttpContent content) {
        if (content.decoderResult().isFailure()) {
          reject(HttpResponseStatus.BAD_REQUEST, content.decoderResult());
          return;
        }
        exchange.onContent(content.content(), content instanceof LastHttpContent);
        if (exchange.isFinished()) {
          onExchangeFinished(exchange);
        } else {
          adjustReading();
        }
      }
    } finally {
      ReferenceCountUtil.release(message);
    }
  }

  private void begin(HttpRequest request) {
    cancelReadTimer();
    DecoderResult result = request.decoderResult();
    if (result.isFailure()) {
      reject(
          switch (result.cause()) {
            case TooLongHttpHeaderException e -> HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE;
            case TooLongHttpLineException e -> HttpResponseStatus.REQUEST_URI_TOO_LONG;
            default -> HttpResponseStatus.BAD_REQUEST;
          },
          result);
      return;
    }
    Http1Exchange exchange = new Http1Exchange(this, request, peer);
    current = exchange;
    exchange.start(handler);
  }

  private void cancelReadTimer() {
    Future<?> timer = readTimer;
    if (timer != null) {
      readTimer = null;
      var cancelled = timer.cancel(false);
      assert cancelled || closing;
    }
  }

  private void startReadTimer(Duration timeout) {
    if (readTimer == null && context().channel().isOpen()) {
      readTimer =
          context().executor().schedule(this::closeNow, timeout.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  /** Limits the wait for the unneeded rest of the current request. Called on the event loop. */
  void awaitRequestEnd() {
    startReadTimer(limits.reading());
  }

  /** Responds to a malformed request and closes the connection. */
  private void reject(HttpResponseStatus status, DecoderResult result) {
    LOG.debug("rejected a request: remote={} cause={}", peer.remote(), result.toString());
    Http1Exchange exchange = current;
    closing = true;
    if (exchange != null) {
      exchange.onFailed(new IOException("the request is malformed"));
      closeNow();
      return;
    }
    DefaultFullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status);
    response.headers().set(HttpHeaderNames.CONTENT_LENGTH, 0);
    response.headers().set(HttpHeaderNames.CONNECTION, "close");
    var _ = context().writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
  }

  /** Finishes the exchange and starts the next request. Called on the event loop. */
  void onExchangeFinished(Http1Exchange exchange) {
    if (current != exchange) {
      return;
    }
    current = null;
    cancelReadTimer();
    exchange.onCompleted();
    if (closing || refusesNewRequests || !exchange.keepAlive()) {
      closing = true;
      var _ =
          context().writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
      return;
    }
    while (current == null || !current.requestEnded()) {
      Object next = pipelined.poll();
      if (next == null) {
        break;
      }
      accept(next);
    }
    adjustReading();
  }

  /** Pauses or resumes reading, depending on the buffered input. Called on the event loop. */
  void adjustReading() {
    Http1Exchange exchange = current;
    boolean hasCapacity =
        pipelined.size() < MAX_PIPELINED && (exchange == null || exchange.unread() < MAX_UNREAD);
    Channel channel = context().channel();
    if (channel.config().isAutoRead() != hasCapacity) {
      channel.config().setAutoRead(hasCapacity);
    }
  }

  /** Switches the connection to raw bytes for an upgraded protocol. Called on the event loop. */
  void removeCodec() {
    // Bytes that the codec has already buffered are passed on unchanged.
    var codec = context().pipeline().remove(HttpServerCodec.class);
    assert codec != null;
  }

  /** Closes the connection after the current request. Called on the event loop. */
  void closeAfterCurrent() {
    closing = true;
    if (current == null) {
      closeNow();
    }
  }

  /** Like {@link #closeAfterCurrent}, but the current request still gets its input. */
  void refuseNewRequests() {
    refusesNewRequests = true;
    if (current == null) {
      closeNow();
    }
  }

  void closeNow() {
    closing = true;
    var _ = context().close();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof IdleStateEvent && (current == null || current.isUnread())) {
      closeNow();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    Http1Exchange exchange = current;
    current = null;
    closing = true;
    if (readTimer != null) {
      readTimer.cancel(false);
    }
    if (exchange != null) {
      exchange.onFailed(new IOException("the client has closed the connection"));
    }
    pipelined.forEach(ReferenceCountUtil::release);
    pipelined.clear();
    ctx.fireChannelInactive();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    LOG.debug("connection failed: remote={} cause={}", peer.remote(), cause.toString());
    closeNow();
  }
}
