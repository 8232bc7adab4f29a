package kontiki.pki.transport;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.Map;
import java.util.Set;
import kontiki.pki.transport.internal.http.Http2ServerConnection;
import kontiki.pki.transport.internal.http.Http2StreamAcceptor;
import kontiki.pki.transport.internal.http.PeerClosedException;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP exchange on one HTTP/2 stream. The stream callbacks run on the event loop. The {@link
 * HttpServerExchangeTransport} methods may be called from any thread and go through the
 * connection's queue.
 */
final class Http2Exchange
    implements Http2StreamAcceptor.StreamHandler, HttpServerExchangeTransport {
  /** The HTTP/1.1 hop-by-hop headers, which HTTP/2 forbids (RFC 9113, 8.2.2). */
  private static final Set<String> HOP_BY_HOP_HEADERS =
      Set.of("connection", "keep-alive", "proxy-connection", "transfer-encoding", "upgrade");

  private static final int SMALL_BODY_BYTES = 4 << 10;

  private final Http2ServerConnection connection;
  private final Http2Stream stream;
  private final HttpExchange exchange;
  private long receivedBytes;
  private volatile boolean hasSmallBody;

  private Http2Exchange(
      Http2ServerConnection connection,
      Http2Stream stream,
      HttpExchange.Request request,
      HttpExchange.Peer peer) {
    this.connection = connection;
    this.stream = stream;
    this.exchange =
        new HttpExchange(
            request, peer, this, connection.context().alloc(), connection.limits().reading());
  }

  /** Creates the exchange and starts its handler. */
  static Http2Exchange start(
      Http2ServerConnection connection,
      Http2Stream stream,
      Http2Headers headers,
      boolean end,
      HttpExchange.Peer peer,
      HttpHandler handler) {
    Http2Exchange created = new Http2Exchange(connection, stream, request(headers), peer);
    if (end) {
      created.exchange.requestBody().end();
    }
    var thread = Thread.startVirtualThread(() -> created.exchange.run(handler));
    assert thread.isVirtual();
    return created;
  }

  private static HttpExchange.Request request(Http2Headers headers) {
    Headers.Builder fields = Headers.builder();
    for (Map.Entry<CharSequence, CharSequence> field : headers) {
      CharSequence name = field.getKey();
      if (name.charAt(0) != ':') {
        fields.add(name.toString(), field.getValue().toString());
      }
    }
    return new HttpExchange.Request(
        text(headers.method()),
        text(headers.path()),
        "HTTP/2.0",
        text(headers.authority()),
        fields.build());
  }

  private static String text(@Nullable CharSequence value) {
    return value == null ? "" : value.toString();
  }

  @Override
  public void data(ByteBuf data, boolean end) {
    receivedBytes += data.readableBytes();
    hasSmallBody = end && receivedBytes <= SMALL_BODY_BYTES;
    if (data.isReadable()) {
      exchange.requestBody().offer(data.retain());
    }
    if (end) {
      exchange.requestBody().end();
    }
  }

  @Override
  public void end() {
    exchange.requestBody().end();
  }

  @Override
  public void closed() {
    exchange.onClosed(new PeerClosedException("the client has closed the stream"));
  }

  private static Http2Headers head(int status, Headers headers) {
    Http2Headers head = new DefaultHttp2Headers(false).status(Integer.toString(status));
    headers.forEach((name, value) -> {
      if (!HOP_BY_HOP_HEADERS.contains(name)) {
        head.add(name, value);
      }
    });
    return head;
  }

  /** Uses one command, so that the headers and the body share a flush. */
  @Override
  public void writeResponse(int status, Headers headers, ByteBuf body) {
    Http2Headers head = head(status, headers);
    connection
        .queue()
        .add(() -> {
          connection.writeHeaders(stream, head);
          connection.writeData(stream, body, true, () -> {});
        });
  }

  @Override
  public void writeResponseHead(int status, Headers headers, boolean end) {
    Http2Headers head = head(status, headers);
    connection
        .queue()
        .add(() -> {
          if (end) {
            connection.writeLastHeaders(stream, head);
          } else {
            connection.writeHeaders(stream, head);
          }
        });
  }

  @Override
  public void writeBody(ByteBuf data, boolean end, Runnable written) {
    connection.queue().add(() -> connection.writeData(stream, data, end, written));
  }

  @Override
  public boolean upgrade(Headers headers, HttpRequestBodyStream inbound) {
    return false;
  }

  @Override
  public void requestBodyData() {
    if (exchange.header("expect").filter("100-continue"::equalsIgnoreCase).isPresent()) {
      Http2Headers head = new DefaultHttp2Headers(false).status("100");
      connection.queue().add(() -> connection.writeHeaders(stream, head));
    }
  }

  @Override
  public void consumeBody(int bytes) {
    connection.queue().addLazily(() -> connection.consume(stream, bytes));
    // A small body that has fully arrived is not worth waking the event loop for.
    if (!hasSmallBody) {
      connection.queue().schedule();
    }
  }

  @Override
  public void abort() {
    connection
        .queue()
        .add(() -> {
          connection.reset(stream, Http2Error.INTERNAL_ERROR);
          // Otherwise the stream would keep its data until the client has read the reset.
          stream.close();
        });
  }

  @Override
  public void handlerFinished() {
    // The stream closes automatically once both sides have ended it.
  }
}
