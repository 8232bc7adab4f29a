package kontiki.node.gateway.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufHolder;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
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
import kontiki.node.gateway.route.Changes;
import kontiki.node.gateway.route.Decision;
import kontiki.node.gateway.route.RequestHead;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proxies one request to a backend and its response to the client. Each side is read only as fast
 * as the other side accepts data, so a body of any size needs little memory. A request that did not
 * reach its backend, or is idempotent, is retried on another pod if the connection fails. Confined
 * to the event loop of its client.
 */
final class Exchange implements Upstreams.Taker, Back.Listener {
  static final int TRIES = 3;

  /** See RFC 9110, 9.2.2. */
  private static final Set<String> REPEATABLE =
      Set.of("GET", "HEAD", "OPTIONS", "TRACE", "PUT", "DELETE");

  private static final Logger LOG = LoggerFactory.getLogger(Exchange.class);

  private final Front front;
  private final HttpRequest request;
  private final Decision.Forward to;
  private final HttpRequest head;
  private final RequestHead view;
  private final Upstreams upstreams;
  private final ExchangeTimers timers;
  private final Optional<InetSocketAddress> stickyPod;
  private @Nullable Channel back;
  private @Nullable HttpResponse answer;
  private int tries;
  private long bodyBytes;
  private boolean isBetween;
  private boolean isTunnel;
  private boolean clientStays;
  private boolean over;

  Exchange(Front front, HttpRequest request, RequestHead view, Decision.Forward to, Plant plant) {
    this.front = front;
    this.request = request;
    this.view = view;
    this.to = to;
    Channel client = front.context().channel();
    upstreams = plant.upstreams(client.eventLoop());
    timers =
        new ExchangeTimers(
            client, to.timeouts(), plant.limits(), Heads.isGrpc(request), this::timedOut);
    stickyPod = to.affinity().flatMap(affinity -> affinity.pod(view, to.backend()));
    head = Heads.forBackend(request, front.client(), view.peer(), to.changes());
    Forwarding.countHop(request.headers(), head.headers());
  }

  /** Returns the Service port that handles the request. */
  String service() {
    return to.backend().name();
  }

  void start() {
    if (!refusesBody(HttpUtil.getContentLength(request, 0L))) {
      timers.start();
      attempt();
    }
  }

  private boolean refusesBody(long bytes) {
    boolean isTooLarge = to.maxBodyBytes() > 0 && bytes > to.maxBodyBytes();
    if (isTooLarge) {
      fail(413, "the request body is larger than " + to.maxBodyBytes() + " bytes");
    }
    return isTooLarge;
  }

  private void attempt() {
    tries++;
    timers.stopAttempt();
    timers.attempt.restart();
    upstreams.open(
        to.backend(),
        new Upstreams.Needs(
            to.backend().http2() || Heads.isGrpc(request),
            REPEATABLE.contains(view.method()),
            to.timeouts().connect(),
            tries == 1 ? stickyPod : Optional.empty()),
        this);
  }

  @Override
  public void taken(Channel channel) {
    if (over) {
      var unused = channel.close();
      return;
    }
    back = channel;
    Back.send(channel, head, this);
    if (front.requestEnded()) {
      var unusedEnd = channel.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT);
      awaitAnswer();
    } else {
      channel.flush();
      front.inviteBody();
    }
    front.read();
    channel.read();
  }

  @Override
  public void refused(String why) {
    if (!over) {
      LOG.info("cannot connect to any backend service={} last=\"{}\"", to.backend().name(), why);
      fail(502, "cannot connect to any pod of the service");
    }
  }

  /** Fails the exchange with an error response, or aborts the response if it has begun. */
  private void fail(int status, String reason) {
    end(false);
    if (answer == null) {
      front.apply(request, view, new Decision.Refuse(status, reason, to.changes().response()));
    } else {
      front.breakOff();
    }
  }

  private void end(boolean keepsConnection) {
    over = true;
    timers.stop();
    if (back != null) {
      upstreams.release(back, keepsConnection);
    }
  }

  /** Starts the response timeouts, once the backend has the whole request. */
  private void awaitAnswer() {
    if (answer == null) {
      timers.response.restart();
    }
    awaitRead();
  }

  /** The read timeout runs only while the gateway waits for the backend, not for the client. */
  private void awaitRead() {
    if (front.isWritable() && (front.requestEnded() || isTunnel)) {
      timers.read.restart();
    } else {
      timers.read.stop();
    }
  }

  private void readBackend(Channel channel) {
    awaitRead();
    if (front.isWritable()) {
      channel.read();
    }
  }

  private void timedOut() {
    LOG.info("a backend timed out service={}", to.backend().name());
    fail(504, "the service did not respond in time");
  }

  /** Forwards a body chunk, or the bytes of an upgraded connection, to the backend. */
  void fromClient(Object message) {
    Channel channel = back;
    bodyBytes += size(message);
    if (over || channel == null || (!isTunnel && refusesBody(bodyBytes))) {
      ReferenceCountUtil.release(message);
      if (!over && bodyBytes > 0) {
        // The chunk arrived between two attempts, so the next backend would get an incomplete body.
        fail(502, "the service closed the connection prematurely");
      }
      return;
    }
    boolean isLast = message instanceof LastHttpContent;
    var unused = channel.writeAndFlush(message);
    if (over) {
      return;
    }
    if (isLast || isTunnel) {
      awaitAnswer();
    }
    if (isLast || channel.isWritable()) {
      front.read();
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
  public void backendTakesMore() {
    if (!over) {
      timers.send.stop();
      front.read();
    }
  }

  /** Resumes reading from the backend. */
  void clientTakesMore() {
    if (!over && back != null) {
      readBackend(back);
    }
  }

  @Override
  public void fromBackend(Object message) {
    Channel channel = back;
    if (over || channel == null) {
      ReferenceCountUtil.release(message);
    } else if (message instanceof HttpResponse first) {
      receive(channel, first);
    } else if (isBetween) {
      // Skip the end of an interim (1xx) response.
      isBetween = !(message instanceof LastHttpContent);
      ReferenceCountUtil.release(message);
      channel.read();
    } else {
      pass(channel, message);
    }
  }

  private void receive(Channel channel, HttpResponse first) {
    boolean isTunnelNext = first.status().equals(HttpResponseStatus.SWITCHING_PROTOCOLS);
    // An unrequested tunnel would carry further requests past every route.
    if (first.decoderResult().isFailure()
        || (isTunnelNext && !head.headers().contains(HttpHeaderNames.UPGRADE))) {
      ReferenceCountUtil.release(first);
      LOG.info(
          "a backend's response is malformed service={} cause=\"{}\"",
          to.backend().name(),
          first.decoderResult().isFailure()
              ? first.decoderResult().cause().getMessage()
              : "it switched protocols without an upgrade request");
      fail(502, "the service's response is malformed");
      return;
    }
    if (first.status().codeClass() == HttpStatusClass.INFORMATIONAL && !isTunnelNext) {
      isBetween = !(first instanceof FullHttpResponse);
      ReferenceCountUtil.release(first);
      channel.read();
      return;
    }
    answer = first;
    timers.response.stop();
    front.answers(first.status().code());
    // A client that gets an early response need not send the rest of its request.
    boolean mayStay = front.keepsAlive() && front.requestEnded();
    HttpResponse passed =
        Heads.forClient(first, request, front.client(), mayStay, responseChanges(channel));
    clientStays = HttpUtil.isKeepAlive(passed);
    if (first instanceof FullHttpResponse whole) {
      // A headers-only HTTP/2 response, as gRPC uses to reject a call, must stay headers-only.
      whole.release();
      front.write(
          new DefaultFullHttpResponse(
              passed.protocolVersion(),
              passed.status(),
              Unpooled.EMPTY_BUFFER,
              passed.headers(),
              whole.trailingHeaders()));
      front.flush();
      finish(channel);
    } else {
      front.write(passed);
      front.flush();
      readBackend(channel);
    }
  }

  private Changes responseChanges(Channel channel) {
    InetSocketAddress pod = Upstreams.pod(channel);
    return to.affinity()
        .filter(affinity -> to.backend().lookup().isEmpty() && !stickyPod.equals(Optional.of(pod)))
        .map(affinity ->
            to.changes().then(Changes.ofResponse(List.of(affinity.setCookie(view, pod)))))
        .orElse(to.changes());
  }

  private void pass(Channel channel, Object message) {
    boolean isLast = message instanceof LastHttpContent;
    boolean isBroken = message instanceof HttpContent part && part.decoderResult().isFailure();
    if (isBroken) {
      ReferenceCountUtil.release(message);
      fail(502, "the service's response is malformed");
      return;
    }
    front.write(message);
    front.flush();
    if (isLast) {
      finish(channel);
    } else if (!over) {
      readBackend(channel);
    }
  }

  private void finish(Channel channel) {
    HttpResponse given = answer;
    if (given != null && given.status().equals(HttpResponseStatus.SWITCHING_PROTOCOLS)) {
      isTunnel = true;
      timers.request.stop();
      timers.attempt.stop();
      var unused = channel.pipeline().remove(HttpRequestEncoder.class);
      front.becomeTunnel();
      front.read();
      readBackend(channel);
      return;
    }
    end(front.requestEnded() && given != null && HttpUtil.isKeepAlive(given));
    front.answered(clientStays);
  }

  @Override
  public void backendGone() {
    if (over) {
      return;
    }
    back = null;
    if (isTunnel) {
      end(false);
      front.close();
    } else if (answer == null
        && tries < TRIES
        && bodyBytes == 0
        && REPEATABLE.contains(view.method())) {
      attempt();
    } else {
      LOG.info("a backend closed the connection prematurely service={}", to.backend().name());
      fail(502, "the service closed the connection prematurely");
    }
  }

  /** Cancels the backend request because the client has disconnected. */
  void clientGone() {
    if (!over) {
      end(false);
    }
  }
}
