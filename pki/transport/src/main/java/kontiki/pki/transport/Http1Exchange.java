package kontiki.pki.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP exchange on an HTTP/1.1 connection. Its state is confined to the event loop. The {@link
 * HttpServerExchangeTransport} methods may be called from any thread and go through the
 * connection's queue.
 */
final class Http1Exchange implements HttpServerExchangeTransport {
  /** How much of an unread body is discarded in order to keep the connection alive. */
  static final int MAX_DISCARDED = 256 * 1024;

  private final Http1Connection connection;
  private final HttpExchange exchange;
  private final HttpVersion version;
  private final boolean expectsContinue;
  private boolean keepAlive;
  private boolean requestEnded;
  private boolean continueSent;
  private boolean responseEnded;
  private boolean responseSent;
  private boolean handlerDone;
  private boolean closed;
  private @Nullable HttpRequestBodyStream upgradedInput;
  private int unread;
  private int discarded;

  Http1Exchange(Http1Connection connection, HttpRequest request, HttpExchange.Peer peer) {
    this.connection = connection;
    this.version = request.protocolVersion();
    this.keepAlive = HttpUtil.isKeepAlive(request);
    this.expectsContinue = HttpUtil.is100ContinueExpected(request);
    Headers.Builder fields = Headers.builder();
    for (Map.Entry<String, String> field : request.headers()) {
      fields.add(field.getKey(), field.getValue());
    }
    String authority = request.headers().get(HttpHeaderNames.HOST, "");
    this.exchange =
        new HttpExchange(
            new HttpExchange.Request(
                request.method().name(), request.uri(), version.text(), authority, fields.build()),
            peer,
            this,
            connection.context().alloc(),
            connection.limits().reading());
  }

  void start(HttpHandler handler) {
    var thread = Thread.startVirtualThread(() -> exchange.run(handler));
    assert thread.isVirtual();
  }

  boolean requestEnded() {
    return requestEnded;
  }

  boolean keepAlive() {
    return keepAlive;
  }

  int unread() {
    return unread;
  }

  /** Returns whether there is nothing more to receive, send or run. */
  boolean isFinished() {
    return handlerDone && responseSent && (requestEnded || !keepAlive);
  }

  /** Returns whether the handler is done, but the client has not read the whole response. */
  boolean isUnread() {
    return handlerDone && responseEnded && !responseSent;
  }

  /** Handles a chunk of the request body. */
  void onContent(ByteBuf content, boolean last) {
    int size = content.readableBytes();
    if (handlerDone) {
      discarded += size;
      if (discarded > MAX_DISCARDED) {
        keepAlive = false;
      }
    } else if (size > 0) {
      unread += size;
      exchange.requestBody().offer(content.retain());
    }
    if (last) {
      requestEnded = true;
      exchange.requestBody().end();
    }
  }

  /** Handles bytes on an upgraded connection. */
  void onRawBytes(ByteBuf bytes) {
    unread += bytes.readableBytes();
    Objects.requireNonNull(upgradedInput, "not upgraded").offer(bytes);
  }

  @Override
  public boolean upgrade(Headers headers, HttpRequestBodyStream inbound) {
    connection.queue().add(() -> switchProtocols(headers, inbound));
    return true;
  }

  private void switchProtocols(Headers headers, HttpRequestBodyStream inbound) {
    if (closed || !requestEnded) {
      inbound.fail(
          new IOException(
              closed
                  ? "the client has closed the connection"
                  : "the client sent a body with its upgrade request"));
      abort();
      return;
    }
    upgradedInput = inbound;
    keepAlive = false;
    connection.removeCodec();
    StringBuilder head = new StringBuilder("HTTP/1.1 101 Switching Protocols\r\n");
    headers.forEach((name, value) -> head.append(name).append(": ").append(value).append("\r\n"));
    var _ =
        connection
            .context()
            .write(Unpooled.copiedBuffer(head.append("\r\n"), StandardCharsets.ISO_8859_1));
  }

  /** Called when the response has been sent. */
  void onCompleted() {
    closed = true;
    exchange.onClosed(null);
  }

  void onFailed(IOException cause) {
    closed = true;
    HttpRequestBodyStream upgraded = upgradedInput;
    if (upgraded != null) {
      upgraded.end();
    }
    exchange.onClosed(cause);
  }

  @Override
  public void writeResponse(int status, Headers headers, ByteBuf body) {
    connection
        .queue()
        .add(() -> {
          writeHead(status, headers, false);
          writeContent(body, true, () -> {});
        });
  }

  @Override
  public void writeResponseHead(int status, Headers headers, boolean end) {
    connection.queue().add(() -> writeHead(status, headers, end));
  }

  private void writeHead(int status, Headers headers, boolean end) {
    if (closed) {
      return;
    }
    DefaultHttpResponse response =
        new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status));
    headers.forEach((name, value) -> response.headers().add(name, value));
    boolean sized = headers.contains("content-length");
    if (end && !sized && status != 204 && status != 304) {
      response.headers().set(HttpHeaderNames.CONTENT_LENGTH, 0);
    } else if (!end && !sized) {
      if (version.equals(HttpVersion.HTTP_1_0)) {
        keepAlive = false;
      } else {
        response.headers().set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
      }
    }
    if (expectsContinue && !continueSent && !requestEnded) {
      // The client may or may not send its body, so the start of the next request is ambiguous.
      keepAlive = false;
    }
    if (headers.first("connection").filter("close"::equalsIgnoreCase).isPresent()) {
      keepAlive = false;
    }
    if (!keepAlive) {
      response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
    } else if (version.equals(HttpVersion.HTTP_1_0)) {
      response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.KEEP_ALIVE);
    }
    var _ = connection.context().write(response);
    if (end) {
      endResponse(connection.context().write(LastHttpContent.EMPTY_LAST_CONTENT));
    }
  }

  @Override
  public void writeBody(ByteBuf data, boolean end, Runnable written) {
    connection.queue().add(() -> writeContent(data, end, written));
  }

  private void writeContent(ByteBuf data, boolean end, Runnable written) {
    if (closed) {
      data.release();
      written.run();
      return;
    }
    ChannelFuture sent = connection.context().write(wrapContent(data, end));
    var _ = sent.addListener(done -> written.run());
    if (end) {
      endResponse(sent);
    }
  }

  private Object wrapContent(ByteBuf data, boolean end) {
    if (upgradedInput != null) {
      return data;
    }
    return end ? new DefaultLastHttpContent(data) : new DefaultHttpContent(data);
  }

  /** The next request must wait, so that a client cannot pile up responses that it never reads. */
  private void endResponse(ChannelFuture lastWrite) {
    responseEnded = true;
    var _ =
        lastWrite.addListener(_ -> {
          responseSent = true;
          if (!closed) {
            finishIfDone();
          }
        });
  }

  private void finishIfDone() {
    if (isFinished()) {
      connection.onExchangeFinished(this);
    } else if (handlerDone && responseSent) {
      connection.awaitRequestEnd();
    }
  }

  @Override
  public void requestBodyData() {
    if (expectsContinue) {
      connection
          .queue()
          .add(() -> {
            if (!closed && !continueSent && !requestEnded) {
              continueSent = true;
              var _ =
                  connection
                      .context()
                      .write(
                          new DefaultFullHttpResponse(
                              HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
            }
          });
    }
  }

  @Override
  public void consumeBody(int bytes) {
    connection
        .queue()
        .add(() -> {
          unread -= bytes;
          if (!closed) {
            connection.adjustReading();
          }
        });
  }

  @Override
  public void abort() {
    connection
        .queue()
        .add(() -> {
          if (!closed) {
            connection.closeNow();
          }
        });
  }

  @Override
  public void handlerFinished() {
    connection
        .queue()
        .add(() -> {
          handlerDone = true;
          if (!closed) {
            finishIfDone();
          }
        });
  }
}
