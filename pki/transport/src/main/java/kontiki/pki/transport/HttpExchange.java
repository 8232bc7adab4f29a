package kontiki.pki.transport;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.pki.transport.internal.http.PeerClosedException;
import kontiki.pki.transport.internal.http.RequestTarget;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One HTTP request and its response. The handler's thread owns it until the handler returns; other
 * threads may use {@link #onClose}, {@link #isClosed}, the body and the response stream meanwhile.
 */
public final class HttpExchange {
  private static final Logger LOG = LoggerFactory.getLogger(HttpExchange.class);

  /** Long, because a user may be paging through a command's output on an upgraded connection. */
  private static final Duration UPGRADED_WRITE_TIMEOUT = Duration.ofHours(4);

  /** The request line and headers. */
  record Request(
      String method, String target, String protocol, String authority, Headers headers) {}

  /** The connection's addresses and the client's certificates. */
  record Peer(
      InetSocketAddress remote,
      InetSocketAddress local,
      List<X509Certificate> certificates,
      boolean isEncrypted) {}

  private final Request request;
  private final Peer peer;
  private final HttpServerExchangeTransport transport;
  private final HttpRequestBodyStream body;
  private final ByteBufAllocator allocator;
  private final Duration ioTimeout;
  private final long arrivedNanos = System.nanoTime();
  private final List<Runnable> closeActions = new ArrayList<>();
  private @Nullable RequestTarget target;
  private Headers commonHeaders = Headers.empty();
  private boolean responseStarted;
  private boolean closed;
  private @Nullable HttpRequestBodyStream upgradedInput;
  private volatile @Nullable ResponseBody response;

  /**
   * @param ioTimeout how long the client may take to read pending response data, or to send a body
   *     that is needed in full
   */
  HttpExchange(
      Request request,
      Peer peer,
      HttpServerExchangeTransport transport,
      ByteBufAllocator allocator,
      Duration ioTimeout) {
    this.request = request;
    this.peer = peer;
    this.transport = transport;
    this.body = new HttpRequestBodyStream(transport);
    this.allocator = allocator;
    this.ioTimeout = ioTimeout;
  }

  /** Returns the {@link System#nanoTime} when the headers were read, before a handler started. */
  public long arrivedNanos() {
    return arrivedNanos;
  }

  /** Returns the method as sent, in upper case, such as {@code GET}. */
  public String method() {
    return request.method;
  }

  /** Returns the percent-decoded path, such as {@code /api/v1/pods}. */
  public String path() {
    return target().path();
  }

  /** Returns the path as sent. */
  public String rawPath() {
    return target().rawPath();
  }

  /** Returns the query string as sent; empty if there is none. */
  public String rawQuery() {
    return target().rawQuery();
  }

  /** Returns the decoded query parameters, in order. */
  public Map<String, List<String>> query() {
    return target().query();
  }

  /** Returns the first value of a query parameter. */
  public Optional<String> query(String name) {
    List<String> values = query().get(name);
    return values == null ? Optional.empty() : Optional.of(values.getFirst());
  }

  /** Returns {@code HTTP/1.1} or {@code HTTP/2.0}. */
  public String protocol() {
    return request.protocol;
  }

  /** Returns the requested host and optional port; empty if the client sent none. */
  public String authority() {
    return request.authority;
  }

  public Headers headers() {
    return request.headers;
  }

  /** Returns the first value of a header. */
  public Optional<String> header(String name) {
    return request.headers.first(name);
  }

  /** Returns the client's verified chain, leaf first; empty if it presented none. */
  public List<X509Certificate> peerCertificates() {
    return peer.certificates;
  }

  /** Returns whether the connection uses TLS. */
  public boolean isEncrypted() {
    return peer.isEncrypted;
  }

  /** Adds a header to the response that {@link #respond} or {@link #stream} sends later. */
  public void addResponseHeader(String name, String value) {
    commonHeaders = commonHeaders.with(name, value);
  }

  public InetSocketAddress remoteAddress() {
    return peer.remote;
  }

  public InetSocketAddress localAddress() {
    return peer.local;
  }

  /** Returns the request body. Reads block, and unread bytes apply backpressure to the client. */
  public InputStream body() {
    return body;
  }

  /**
   * Returns the request body for a handler that needs all of it. Reads fail with a {@link
   * SlowSenderException} if the whole body does not arrive within {@link TransportLimits#reading}.
   */
  public InputStream wholeBody() {
    body.setReadDeadline(ioTimeout);
    return body;
  }

  /**
   * Sends a complete response and adds {@code content-length}.
   *
   * @param content not copied; must not be modified afterwards
   * @throws IllegalStateException if a response was already started
   */
  public void respond(int status, Headers headers, byte[] content) {
    begin();
    ResponseBody responseBody = new ResponseBody(transport, allocator, ioTimeout);
    response = responseBody;
    boolean bodiless = status == 204 || status == 304;
    Headers sized =
        bodiless || headers.contains("content-length")
            ? headers
            : headers.with("content-length", Integer.toString(content.length));
    boolean end = content.length == 0 || bodiless || request.method.equals("HEAD");
    if (end) {
      transport.writeResponseHead(status, sized.withAll(commonHeaders), true);
    } else {
      transport.writeResponse(
          status, sized.withAll(commonHeaders), Unpooled.wrappedBuffer(content));
    }
    responseBody.markEnded();
  }

  /** Sends a plain-text response. */
  public void respond(int status, String text) {
    respond(
        status,
        Headers.of("content-type", "text/plain; charset=utf-8"),
        text.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Starts a streaming response. The headers are sent immediately; body data is sent on a flush or
   * when a chunk is full.
   *
   * @throws IllegalStateException if a response was already started
   */
  public ResponseBody stream(int status, Headers headers) {
    begin();
    ResponseBody stream = new ResponseBody(transport, allocator, ioTimeout);
    response = stream;
    transport.writeResponseHead(status, headers.withAll(commonHeaders), false);
    if (isClosed()) {
      stream.fail(new IOException("the peer has closed the connection"));
    }
    return stream;
  }

  /**
   * Responds with 101 and switches the connection to another protocol (SPDY/3.1, WebSocket). From
   * then on, the client's bytes are read from {@link Duplex#in}, and bytes written to {@link
   * Duplex#out} are sent unchanged. The connection closes when the handler returns.
   *
   * @param headers the headers of the 101 response: {@code connection}, {@code upgrade} and any
   *     that the protocol requires
   * @throws IOException if the request used HTTP/2, which does not support upgrades
   * @throws IllegalStateException if a response was already started
   */
  public Duplex upgrade(Headers headers) throws IOException {
    HttpRequestBodyStream inbound = new HttpRequestBodyStream(transport);
    if (responseStarted) {
      throw new IllegalStateException("the response has already started");
    }
    if (!transport.upgrade(headers, inbound)) {
      throw new IOException("HTTP/2 does not support upgrades: the client must use HTTP/1.1");
    }
    responseStarted = true;
    ResponseBody outbound = new ResponseBody(transport, allocator, UPGRADED_WRITE_TIMEOUT);
    response = outbound;
    if (isClosed()) {
      outbound.fail(new IOException("the peer has closed the connection"));
      inbound.end();
    }
    upgradedInput = inbound;
    return new Duplex(inbound, outbound);
  }

  /** Aborts an unfinished response, so that the client does not treat it as complete. */
  public void abort() {
    transport.abort();
  }

  /** Estimates the memory of the request's target and headers. */
  public int headBytes() {
    return request.target.length() + request.headers.memoryBytes();
  }

  /** Returns for how long the client has read none of the data that is waiting for it. */
  public Duration unreadFor() {
    ResponseBody sent = response;
    return sent == null ? Duration.ZERO : sent.unreadFor();
  }

  public boolean responseBegun() {
    return responseStarted;
  }

  /**
   * Runs the action once when the response has been sent or the peer has disconnected, or
   * immediately if that has already happened. The action runs on an event loop and must not block.
   */
  public void onClose(Runnable action) {
    synchronized (closeActions) {
      if (!closed) {
        closeActions.add(action);
        return;
      }
    }
    action.run();
  }

  public boolean isClosed() {
    synchronized (closeActions) {
      return closed;
    }
  }

  HttpRequestBodyStream requestBody() {
    return body;
  }

  /** Runs the handler to completion on the calling thread. */
  void run(HttpHandler handler) {
    try {
      handler.handle(this);
      finish();
    } catch (Exception e) {
      if (isClosed()) {
        LOG.debug(
            "handler failed after the peer disconnected: path={} error={}",
            rawPath(),
            e.toString());
      } else {
        LOG.error("handler failed: method={} path={}", method(), rawPath(), e);
      }
      if (responseStarted) {
        transport.abort();
      } else {
        respond(500, "internal error\n");
      }
    } catch (Throwable fault) {
      transport.abort();
      throw fault;
    } finally {
      body.discard();
      if (upgradedInput != null) {
        upgradedInput.discard();
      }
      transport.handlerFinished();
    }
  }

  /** Called by the protocol, on the event loop, when the exchange is over. */
  void onClosed(@Nullable IOException cause) {
    List<Runnable> actions;
    synchronized (closeActions) {
      if (closed) {
        return;
      }
      closed = true;
      actions = List.copyOf(closeActions);
      closeActions.clear();
    }
    IOException reason =
        cause == null ? new PeerClosedException("the peer has closed the connection") : cause;
    body.fail(reason);
    ResponseBody stream = response;
    if (stream != null) {
      stream.fail(reason);
    }
    for (Runnable action : actions) {
      action.run();
    }
  }

  private void finish() throws IOException {
    ResponseBody stream = response;
    if (stream != null) {
      stream.close();
    } else {
      respond(200, Headers.empty(), new byte[0]);
    }
  }

  private void begin() {
    if (responseStarted) {
      throw new IllegalStateException("the response has already started");
    }
    responseStarted = true;
  }

  private RequestTarget target() {
    RequestTarget parsed = target;
    if (parsed == null) {
      parsed = RequestTarget.parse(request.target);
      target = parsed;
    }
    return parsed;
  }
}
