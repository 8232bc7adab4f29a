package kontiki.node.gateway.wire;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http2.DefaultHttp2ResetFrame;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import kontiki.node.gateway.route.IngressRequestRouter;
import kontiki.node.gateway.route.RoutingDecision;
import kontiki.node.gateway.route.RoutingRequestAttributes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Netty handler on the client side: for an HTTP/1.1 connection, which carries one request at a
 * time, or for one HTTP/2 stream. It routes each request, and responds itself to those that are not
 * forwarded. Confined to its event loop.
 */
final class FrontendHandler extends ChannelInboundHandlerAdapter {
  /** How much of an unwanted body is discarded to keep the connection open. */
  static final int MAX_DISCARDED_BYTES = 256 << 10;

  private static final Logger LOG = LoggerFactory.getLogger(FrontendHandler.class);

  private final GatewayContext gateway;
  private final ClientConnectionInfo client;
  private final Supplier<IngressRequestRouter> routers;
  private final List<Runnable> limitReleases = new ArrayList<>();
  private @Nullable ChannelHandlerContext context;
  private @Nullable HttpRequest request;
  private @Nullable HttpRequest next;
  private @Nullable ProxyExchange exchange;
  private @Nullable IngressRequestAuthenticator authenticator;
  private @Nullable Future<?> closeTimer;
  private @Nullable Future<?> lastWrite;
  private boolean requestEnded;
  private boolean awaitsContinue;
  private boolean isClosing;
  private int discarded;
  private long startNanos;
  private int status;

  FrontendHandler(
      GatewayContext gateway, ClientConnectionInfo client, Supplier<IngressRequestRouter> routers) {
    this.routers = routers;
    this.gateway = gateway;
    this.client = client;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    context = ctx;
    if (ctx.channel().isActive()) {
      awaitRequest();
    }
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    if (request == null && closeTimer == null) {
      awaitRequest();
    }
  }

  ChannelHandlerContext context() {
    return Objects.requireNonNull(context);
  }

  ClientConnectionInfo client() {
    return client;
  }

  private void awaitRequest() {
    request = null;
    discarded = 0;
    HttpRequest pipelined = next;
    next = null;
    if (pipelined != null) {
      begin(pipelined);
    } else if (isClosing) {
      close();
    } else {
      closeAfter(
          gateway.isDraining() ? ConnectionDrainer.IDLE_GRACE : gateway.limits().headerTimeout());
      read();
    }
  }

  /** Shortens the wait for the next request, once the gateway is draining. */
  void drain() {
    if (request == null && !isClosing) {
      awaitRequest();
    }
  }

  private void closeAfter(Duration timeout) {
    cancelCloseTimer();
    if (context().channel().isOpen()) {
      closeTimer =
          context().executor().schedule(this::close, timeout.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  private void cancelCloseTimer() {
    if (closeTimer != null) {
      closeTimer.cancel(false);
      closeTimer = null;
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (message instanceof HttpRequest head) {
      if (request == null) {
        begin(head);
      } else {
        // A pipelined request, or buffered data of a client that has disconnected.
        ReferenceCountUtil.release(next);
        next = head;
      }
    } else if (message instanceof HttpContent part) {
      receive(part);
    } else if (exchange != null) {
      exchange.onClientMessage(message);
    } else {
      ReferenceCountUtil.release(message);
    }
  }

  private void begin(HttpRequest head) {
    cancelCloseTimer();
    startNanos = System.nanoTime();
    status = 0;
    request = head;
    requestEnded = head instanceof LastHttpContent;
    awaitsContinue = !requestEnded && HttpUtil.is100ContinueExpected(head);
    // Only the head of a full request is needed: a request with a body arrives in chunks.
    ReferenceCountUtil.release(head);
    RoutingRequestAttributes requestHead = requestHead(head);
    Optional<RoutingDecision.Reject> invalid = LocalResponses.ofInvalid(head, client);
    isClosing |= invalid.isPresent();
    apply(
        head,
        requestHead,
        invalid.isPresent()
            ? invalid.get()
            : router().decide(requestHead, ProxyHeaders.target(head), gateway.nextRandom()));
  }

  private RoutingRequestAttributes requestHead(HttpRequest head) {
    var headers = head.headers();
    int port =
        context().channel().localAddress() instanceof InetSocketAddress local ? local.getPort() : 0;
    return RoutingRequestAttributes.of(
            client.secure(),
            head.method().name(),
            headers.get(HttpHeaderNames.HOST, ""),
            ProxyHeaders.target(head),
            name ->
                headers.contains(name)
                    ? Optional.of(String.join(",", headers.getAll(name)))
                    : Optional.empty())
        .withPeer(ForwardedHeaders.peer(headers, client, port));
  }

  IngressRequestRouter router() {
    return routers.get();
  }

  /** Applies a routing decision to the current request. */
  void apply(HttpRequest head, RoutingRequestAttributes requestHead, RoutingDecision decision) {
    authenticator = null;
    switch (decision) {
      case RoutingDecision.Forward forward -> {
        exchange = new ProxyExchange(this, head, requestHead, forward, gateway);
        exchange.start();
      }
      case RoutingDecision.Authenticate first -> {
        authenticator = new IngressRequestAuthenticator(this, gateway, head, requestHead, first);
        authenticator.start();
      }
      case RoutingDecision.Limit first -> {
        Optional<Runnable> release =
            gateway
                .rateLimiter()
                .admit(first.limit(), requestHead.peer().address(), System::nanoTime);
        release.ifPresent(limitReleases::add);
        apply(
            head,
            requestHead,
            release.isEmpty()
                ? new RoutingDecision.Reject(
                    503, "too many requests from this address", first.headers())
                : first.next());
      }
      case RoutingDecision.Redirect redirect -> respond(LocalResponses.of(head, redirect));
      case RoutingDecision.Preflight preflight -> respond(LocalResponses.of(preflight));
      case RoutingDecision.Reject reject -> {
        LOG.debug(
            "rejected request status={} client={} reason=\"{}\"",
            reject.status(),
            client.address(),
            reject.message());
        respond(LocalResponses.of(head, reject));
      }
    }
  }

  private void releaseLimit() {
    limitReleases.forEach(Runnable::run);
    limitReleases.clear();
  }

  private void receive(HttpContent part) {
    if (next != null) {
      // Content of the next request, delivered because the client disconnected.
      part.release();
      return;
    }
    boolean isLast = part instanceof LastHttpContent;
    requestEnded |= isLast;
    if (part.decoderResult().isFailure()) {
      part.release();
      close();
    } else if (exchange != null) {
      exchange.onClientMessage(part);
    } else if (client.multiplexed()) {
      // Closing the stream now would discard a response that has not been sent yet.
      part.release();
      read();
    } else {
      discarded += part.content().readableBytes();
      part.release();
      if (isLast) {
        awaitRequest();
      } else if (discarded > MAX_DISCARDED_BYTES) {
        close();
      } else {
        read();
      }
    }
  }

  /** Records the status of the response that is about to be sent. */
  void recordStatus(int code) {
    status = code;
  }

  /** Records the metrics of the current request, whether or not it got a response. */
  private void recordMetrics(String service) {
    int code = status == 0 ? GatewayMetrics.CLIENT_CLOSED_REQUEST : status;
    gateway.metrics().recordRequest(service, code, System.nanoTime() - startNanos);
  }

  private static String service(@Nullable ProxyExchange of) {
    return of == null ? "" : of.service();
  }

  /** Reads the next chunk of the request or, once it is complete, reads to detect a disconnect. */
  void read() {
    if (next == null) {
      context().read();
    }
  }

  boolean requestEnded() {
    return requestEnded;
  }

  /** Sends 100 Continue if the client is waiting for it. */
  void sendContinue() {
    if (awaitsContinue) {
      awaitsContinue = false;
      var _ =
          context()
              .writeAndFlush(
                  new DefaultFullHttpResponse(
                      HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE, Unpooled.EMPTY_BUFFER));
    }
  }

  /** Returns whether the client may send another request after this one, as far as is known. */
  boolean keepsAlive() {
    HttpRequest current = request;
    // Without 100 Continue the client may or may not send the body, so the start of the next
    // request is ambiguous.
    return !isClosing
        && !gateway.isDraining()
        && !awaitsContinue
        && current != null
        && HttpUtil.isKeepAlive(current);
  }

  void write(Object message) {
    lastWrite = context().write(message);
  }

  void flush() {
    context().flush();
  }

  boolean isWritable() {
    return context().channel().isWritable();
  }

  private void respond(FullHttpResponse response) {
    boolean keepsAlive = keepsAlive();
    recordStatus(response.status().code());
    if (!keepsAlive && !client.multiplexed()) {
      response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
    }
    write(response);
    flush();
    onResponseComplete(keepsAlive);
  }

  /** Moves on to the next request once the whole response is written. */
  void onResponseComplete(boolean keepsAlive) {
    releaseLimit();
    recordMetrics(service(exchange));
    exchange = null;
    if (client.multiplexed()) {
      if (!requestEnded) {
        // A reset is not flow-controlled, so it would overtake a body that has not been sent yet.
        var _ = Objects.requireNonNull(lastWrite).addListener(_ -> stopRequestBody());
        // Netty releases a closed stream only once its buffered data has been read.
        read();
      }
    } else if (!keepsAlive) {
      close();
    } else if (requestEnded) {
      awaitRequest();
    } else {
      closeAfter(gateway.limits().headerTimeout());
      read();
    }
  }

  /**
   * Notifies an HTTP/2 client that the rest of its request is not needed (RFC 9113, 8.1). A small
   * body is discarded instead: data that arrives after a reset is a stream error, and Netty closes
   * a connection that has many of those.
   */
  private void stopRequestBody() {
    if (requestEnded) {
      return;
    }
    long length = HttpUtil.getContentLength(Objects.requireNonNull(request), Long.MAX_VALUE);
    if (length <= MAX_DISCARDED_BYTES && !awaitsContinue) {
      closeAfter(gateway.limits().headerTimeout());
    } else {
      write(new DefaultHttp2ResetFrame(Http2Error.NO_ERROR));
      flush();
    }
  }

  /** Switches the connection to raw bytes after a protocol upgrade. */
  void becomeTunnel(boolean isWebSocket) {
    if (isWebSocket) {
      context().pipeline().addBefore(context().name(), null, new WebSocketCloseHandler());
    }
    context().channel().attr(ConnectionDrainer.TUNNEL).set(true);
    // The codec passes on its buffered bytes unchanged when it is removed.
    var codec = context().pipeline().remove(HttpServerCodec.class);
    assert codec != null;
  }

  /** Closes the connection or the stream after the pending writes. */
  void close() {
    cancelCloseTimer();
    isClosing = true;
    var _ =
        client.multiplexed()
            ? context().close()
            : context()
                .writeAndFlush(Unpooled.EMPTY_BUFFER)
                .addListener(ChannelFutureListener.CLOSE);
  }

  /** Aborts an incomplete response, so that the client does not mistake it for a complete one. */
  void abort() {
    recordMetrics(service(exchange));
    exchange = null;
    var _ = context().close();
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    if (exchange != null && isWritable()) {
      exchange.onClientWritable();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    cancelCloseTimer();
    releaseLimit();
    isClosing = true;
    ReferenceCountUtil.release(next);
    next = null;
    if (authenticator != null) {
      authenticator.cancel();
    }
    ProxyExchange aborted = exchange;
    exchange = null;
    if (aborted != null) {
      recordMetrics(aborted.service());
      aborted.onClientClosed();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    LOG.debug("connection failed client={} cause={}", client.address(), cause.toString());
    // A request in flight is notified when the channel closes. After a stream error Netty closes it
    // with that error's code, whereas closing it here would send CANCEL.
    if (!(cause instanceof Http2Exception.StreamException)) {
      var _ = ctx.close();
    }
  }
}
