package kontiki.node.gateway.wire;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import kontiki.node.gateway.route.RouteBackend;
import org.jspecify.annotations.Nullable;

/**
 * One request to an authentication server. Exactly one of its two callbacks is called, unless it is
 * cancelled. The body of the response is dropped. Confined to its event loop.
 */
final class IngressExternalAuthRequest
    implements BackendConnectionPool.ConnectCallback, BackendHandler.Listener {
  /** After this many body chunks, closing the connection is cheaper than reusing it. */
  private static final int MAX_PARTS = 8;

  private final BackendConnectionPool pool;
  private final RouteBackend server;
  private final HttpRequest head;
  private final Consumer<HttpResponse> onResponse;
  private final Consumer<String> onFailure;
  private @Nullable GatewayTimeoutTimer timeout;
  private @Nullable Channel channel;
  private @Nullable HttpResponse response;
  private int attempts;
  private int parts;
  private boolean isDone;

  IngressExternalAuthRequest(
      BackendConnectionPool pool,
      RouteBackend server,
      HttpRequest head,
      Consumer<HttpResponse> onResponse,
      Consumer<String> onFailure) {
    this.pool = pool;
    this.server = server;
    this.head = head;
    this.onResponse = onResponse;
    this.onFailure = onFailure;
  }

  void start(EventExecutor loop, Duration limit) {
    timeout =
        new GatewayTimeoutTimer(loop, Optional.of(limit), () -> onConnectFailed("it timed out"));
    timeout.restart();
    attempt();
  }

  private void attempt() {
    attempts++;
    pool.acquire(
        server,
        new BackendConnectionPool.ConnectOptions(
            server.http2(), true, Optional.empty(), Optional.empty()),
        this);
  }

  @Override
  public void onConnected(Channel connection) {
    if (isDone) {
      var _ = connection.close();
      return;
    }
    channel = connection;
    BackendHandler.send(connection, head, this);
    var _ = connection.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT);
    connection.read();
  }

  @Override
  public void onConnectFailed(String reason) {
    boolean isPending = !isDone && response == null;
    cancel();
    if (isPending) {
      onFailure.accept(reason);
    }
  }

  void cancel() {
    complete(false);
  }

  private void complete(boolean keepsConnection) {
    isDone = true;
    if (timeout != null) {
      timeout.stop();
    }
    Channel connection = channel;
    channel = null;
    if (connection != null) {
      pool.release(connection, keepsConnection);
    }
  }

  @Override
  public void onBackendMessage(Object message) {
    ReferenceCountUtil.release(message);
    if (!(message instanceof HttpObject part)
        || part.decoderResult().isFailure()
        || ++parts > MAX_PARTS) {
      onConnectFailed("its response is malformed");
      return;
    }
    if (message instanceof HttpResponse first
        && first.status().codeClass() != HttpStatusClass.INFORMATIONAL) {
      response = first;
      onResponse.accept(first);
    }
    if (response != null && message instanceof LastHttpContent) {
      complete(HttpUtil.isKeepAlive(response));
    } else if (channel != null) {
      channel.read();
    }
  }

  @Override
  public void onBackendWritable() {
    // The request has no body.
  }

  @Override
  public void onBackendClosed() {
    channel = null;
    if (response == null && attempts < ProxyExchange.MAX_ATTEMPTS) {
      attempt();
    } else {
      onConnectFailed("it closed the connection");
    }
  }
}
