package kontiki.node.gateway.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufHolder;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestEncoder;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import kontiki.node.gateway.route.HttpModifiers;
import kontiki.node.gateway.route.RoutingDecision;
import kontiki.node.gateway.route.RoutingRequestAttributes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proxies one request to a backend and its response to the client. Each side is read only as fast
 * as the other side accepts data, so a body of any size needs little memory. A request that did not
 * reach its backend, or is idempotent, is retried on another pod if the connection fails. Confined
 * to the event loop of its client.
 */
final class ProxyExchange
    implements BackendConnectionPool.ConnectCallback, BackendHandler.Listener {
  static final int MAX_ATTEMPTS = 3;

  /** See RFC 9110, 9.2.2. */
  private static final Set<String> IDEMPOTENT_METHODS =
      Set.of("GET", "HEAD", "OPTIONS", "TRACE", "PUT", "DELETE");

  private static final Logger LOG = LoggerFactory.getLogger(ProxyExchange.class);

  private final FrontendHandler frontend;
  private final HttpRequest request;
  private final RoutingDecision.Forward decision;
  private final HttpRequest head;
  private final RoutingRequestAttributes requestHead;
  private final BackendConnectionPool pool;
  private final ExchangeTimers timers;
  private final Optional<InetSocketAddress> stickyPod;
  private @Nullable Channel backendChannel;
  private @Nullable HttpResponse response;
  private int attempts;
  private long bodyBytes;
  private boolean isInInterimResponse;
  private boolean isTunnel;
  private boolean clientKeepAlive;
  private boolean isDone;

  ProxyExchange(
      FrontendHandler frontend,
      HttpRequest request,
      RoutingRequestAttributes requestHead,
      RoutingDecision.Forward decision,
      GatewayContext gateway) {
    this.frontend = frontend;
    this.request = request;
    this.requestHead = requestHead;
    this.decision = decision;
    Channel client = frontend.context().channel();
    pool = gateway.connectionPool(client.eventLoop());
    timers =
        new ExchangeTimers(
            client,
            decision.timeouts(),
            gateway.limits(),
            ProxyHeaders.isGrpc(request),
            this::onTimeout);
    stickyPod =
        decision.affinity().flatMap(affinity -> affinity.pod(requestHead, decision.backend()));
    head =
        ProxyHeaders.forBackend(request, frontend.client(), requestHead.peer(), decision.changes());
    ForwardedHeaders.countHop(request.headers(), head.headers());
  }

  /** Returns the Service port that handles the request. */
  String service() {
    return decision.backend().name();
  }

  void start() {
    if (!rejectIfTooLarge(HttpUtil.getContentLength(request, 0L))) {
      timers.start();
      attempt();
    }
  }

  private boolean rejectIfTooLarge(long bytes) {
    boolean isTooLarge = decision.maxBodyBytes() > 0 && bytes > decision.maxBodyBytes();
    if (isTooLarge) {
      fail(413, "the request body is larger than " + decision.maxBodyBytes() + " bytes");
    }
    return isTooLarge;
  }

  private void attempt() {
    attempts++;
    timers.stopAttempt();
    timers.attempt.restart();
    pool.acquire(
        decision.backend(),
        new BackendConnectionPool.ConnectOptions(
            decision.backend().http2() || ProxyHeaders.isGrpc(request),
            IDEMPOTENT_METHODS.contains(requestHead.method()),
            decision.timeouts().connect(),
            attempts == 1 ? stickyPod : Optional.empty()),
        this);
  }

  @Override
  public void onConnected(Channel channel) {
    if (isDone) {
      var _ = channel.close();
      return;
    }
    backendChannel = channel;
    BackendHandler.send(channel, head, this);
    if (frontend.requestEnded()) {
      var _ = channel.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT);
      awaitResponse();
    } else {
      channel.flush();
      frontend.sendContinue();
    }
    frontend.read();
    channel.read();
  }

  @Override
  public void onConnectFailed(String reason) {
    if (!isDone) {
      LOG.info(
          "cannot connect to any backend service={} last=\"{}\"",
          decision.backend().name(),
          reason);
      fail(502, "cannot connect to any pod of the service");
    }
  }

  /** Fails the exchange with an error response, or aborts the response if it has begun. */
  private void fail(int status, String reason) {
    cleanUp(false);
    if (response == null) {
      frontend.apply(
          request,
          requestHead,
          new RoutingDecision.Reject(status, reason, decision.changes().response()));
    } else {
      frontend.abort();
    }
  }

  private void cleanUp(boolean keepsConnection) {
    isDone = true;
    timers.stop();
    if (backendChannel != null) {
      pool.release(backendChannel, keepsConnection);
    }
  }

  /** Starts the response timeouts, once the backend has the whole request. */
  private void awaitResponse() {
    if (response == null) {
      timers.response.restart();
    }
    awaitRead();
  }

  /** The read timeout runs only while the gateway waits for the backend, not for the client. */
  private void awaitRead() {
    if (frontend.isWritable() && (frontend.requestEnded() || isTunnel)) {
      timers.read.restart();
    } else {
      timers.read.stop();
    }
  }

  private void readBackend(Channel channel) {
    awaitRead();
    if (frontend.isWritable()) {
      channel.read();
    }
  }

  private void onTimeout() {
    LOG.info("a backend timed out service={}", decision.backend().name());
    fail(504, "the service did not respond in time");
  }

  /** Forwards a body chunk, or the bytes of an upgraded connection, to the backend. */
  void onClientMessage(Object message) {
    Channel channel = backendChannel;
    bodyBytes += size(message);
    if (isDone || channel == null || (!isTunnel && rejectIfTooLarge(bodyBytes))) {
      ReferenceCountUtil.release(message);
      if (!isDone && bodyBytes > 0) {
        // The chunk arrived between two attempts, so the next backend would get an incomplete body.
        fail(502, "the service closed the connection prematurely");
      }
      return;
    }
    boolean isLast = message instanceof LastHttpContent;
    var _ = channel.writeAndFlush(message);
    if (isDone) {
      return;
    }
    if (isLast || isTunnel) {
      awaitResponse();
    }
    if (isLast || channel.isWritable()) {
      frontend.read();
    } else {
      timers.send.restart();
    }
  }

  private static int size(Object message) {
    return switch (message) {
      case ByteBufHolder part -> part.content().readableBytes();
      case ByteBuf bytes -> bytes.readableBytes();
      default -> 0;
    };
  }

  @Override
  public void onBackendWritable() {
    if (!isDone) {
      timers.send.stop();
      frontend.read();
    }
  }

  /** Resumes reading from the backend. */
  void onClientWritable() {
    if (!isDone && backendChannel != null) {
      readBackend(backendChannel);
    }
  }

  @Override
  public void onBackendMessage(Object message) {
    Channel channel = backendChannel;
    if (isDone || channel == null) {
      ReferenceCountUtil.release(message);
    } else if (message instanceof HttpResponse responseHead) {
      forwardResponseHead(channel, responseHead);
    } else if (isInInterimResponse) {
      // Skip the end of an interim (1xx) response.
      isInInterimResponse = !(message instanceof LastHttpContent);
      ReferenceCountUtil.release(message);
      channel.read();
    } else {
      forwardContent(channel, message);
    }
  }

  private void forwardResponseHead(Channel channel, HttpResponse responseHead) {
    boolean isTunnelNext = responseHead.status().equals(HttpResponseStatus.SWITCHING_PROTOCOLS);
    // An unrequested tunnel would carry further requests past every route.
    if (responseHead.decoderResult().isFailure()
        || (isTunnelNext && !head.headers().contains(HttpHeaderNames.UPGRADE))) {
      ReferenceCountUtil.release(responseHead);
      LOG.info(
          "a backend's response is malformed service={} cause=\"{}\"",
          decision.backend().name(),
          responseHead.decoderResult().isFailure()
              ? responseHead.decoderResult().cause().getMessage()
              : "it switched protocols without an upgrade request");
      fail(502, "the service's response is malformed");
      return;
    }
    if (responseHead.status().codeClass() == HttpStatusClass.INFORMATIONAL && !isTunnelNext) {
      isInInterimResponse = !(responseHead instanceof FullHttpResponse);
      ReferenceCountUtil.release(responseHead);
      channel.read();
      return;
    }
    response = responseHead;
    timers.response.stop();
    frontend.recordStatus(responseHead.status().code());
    // A client that gets an early response need not send the rest of its request.
    boolean mayKeepAlive = frontend.keepsAlive() && frontend.requestEnded();
    HttpResponse clientResponse =
        ProxyHeaders.forClient(
            responseHead, request, frontend.client(), mayKeepAlive, responseChanges(channel));
    clientKeepAlive = HttpUtil.isKeepAlive(clientResponse);
    if (responseHead instanceof FullHttpResponse full) {
      // A headers-only HTTP/2 response, as gRPC uses to reject a call, must stay headers-only.
      full.release();
      frontend.write(
          new DefaultFullHttpResponse(
              clientResponse.protocolVersion(),
              clientResponse.status(),
              Unpooled.EMPTY_BUFFER,
              clientResponse.headers(),
              full.trailingHeaders()));
      frontend.flush();
      finish(channel);
    } else {
      frontend.write(clientResponse);
      frontend.flush();
      readBackend(channel);
    }
  }

  private HttpModifiers responseChanges(Channel channel) {
    InetSocketAddress pod = BackendConnectionPool.pod(channel);
    return decision
        .affinity()
        .filter(affinity ->
            decision.backend().lookup().isEmpty() && !stickyPod.equals(Optional.of(pod)))
        .map(affinity ->
            decision
                .changes()
                .then(HttpModifiers.ofResponse(List.of(affinity.setCookie(requestHead, pod)))))
        .orElse(decision.changes());
  }

  private void forwardContent(Channel channel, Object message) {
    boolean isLast = message instanceof LastHttpContent;
    boolean isBroken = message instanceof HttpContent part && part.decoderResult().isFailure();
    if (isBroken) {
      ReferenceCountUtil.release(message);
      fail(502, "the service's response is malformed");
      return;
    }
    frontend.write(message);
    frontend.flush();
    if (isLast) {
      finish(channel);
    } else if (!isDone) {
      readBackend(channel);
    }
  }

  private void finish(Channel channel) {
    HttpResponse finalResponse = response;
    if (finalResponse != null
        && finalResponse.status().equals(HttpResponseStatus.SWITCHING_PROTOCOLS)) {
      isTunnel = true;
      timers.request.stop();
      timers.attempt.stop();
      var _ = channel.pipeline().remove(HttpRequestEncoder.class);
      frontend.becomeTunnel(
          finalResponse
              .headers()
              .contains(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET, true));
      frontend.read();
      readBackend(channel);
      return;
    }
    cleanUp(
        frontend.requestEnded() && finalResponse != null && HttpUtil.isKeepAlive(finalResponse));
    frontend.onResponseComplete(clientKeepAlive);
  }

  @Override
  public void onBackendClosed() {
    if (isDone) {
      return;
    }
    backendChannel = null;
    if (isTunnel) {
      cleanUp(false);
      frontend.close();
    } else if (response == null
        && attempts < MAX_ATTEMPTS
        && bodyBytes == 0
        && IDEMPOTENT_METHODS.contains(requestHead.method())) {
      attempt();
    } else {
      LOG.info("a backend closed the connection prematurely service={}", decision.backend().name());
      fail(502, "the service closed the connection prematurely");
    }
  }

  /** Cancels the backend request because the client has disconnected. */
  void onClientClosed() {
    if (!isDone) {
      cleanUp(false);
    }
  }
}
