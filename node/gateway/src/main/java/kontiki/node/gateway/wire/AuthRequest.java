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
import kontiki.node.gateway.route.Backend;
import org.jspecify.annotations.Nullable;

/**
 * One request to an authentication server. Exactly one of its two callbacks is called, unless it is
 * cancelled. The body of the response is dropped. Confined to its event loop.
 */
final class AuthRequest implements Upstreams.Taker, Back.Listener {
  /** After this many body chunks, closing the connection is cheaper than reusing it. */
  private static final int MAX_PARTS = 8;

  private final Upstreams upstreams;
  private final Backend server;
  private final HttpRequest head;
  private final Consumer<HttpResponse> responded;
  private final Consumer<String> failed;
  private @Nullable Timer timeout;
  private @Nullable Channel channel;
  private @Nullable HttpResponse response;
  private int tries;
  private int parts;
  private boolean isOver;

  AuthRequest(
      Upstreams upstreams,
      Backend server,
      HttpRequest head,
      Consumer<HttpResponse> responded,
      Consumer<String> failed) {
    this.upstreams = upstreams;
    this.server = server;
    this.head = head;
    this.responded = responded;
    this.failed = failed;
  }

  void start(EventExecutor loop, Duration limit) {
    timeout = new Timer(loop, Optional.of(limit), () -> refused("it timed out"));
    timeout.restart();
    attempt();
  }

  private void attempt() {
    tries++;
    upstreams.open(
        server,
        new Upstreams.Needs(server.http2(), true, Optional.empty(), Optional.empty()),
        this);
  }

  @Override
  public void taken(Channel connection) {
    if (isOver) {
      var unused = connection.close();
      return;
    }
    channel = connection;
    Back.send(connection, head, this);
    var unused = connection.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT);
    connection.read();
  }

  @Override
  public void refused(String why) {
    boolean isWaitedFor = !isOver && response == null;
    cancel();
    if (isWaitedFor) {
      failed.accept(why);
    }
  }

  void cancel() {
    end(false);
  }

  private void end(boolean keepsConnection) {
    isOver = true;
    if (timeout != null) {
      timeout.stop();
    }
    Channel connection = channel;
    channel = null;
    if (connection != null) {
      upstreams.release(connection, keepsConnection);
    }
  }

  @Override
  public void fromBackend(Object message) {
    ReferenceCountUtil.release(message);
    if (!(message instanceof HttpObject part)
        || part.decoderResult().isFailure()
        || ++parts > MAX_PARTS) {
      refused("its response is malformed");
      return;
    }
    if (message instanceof HttpResponse first
        && first.status().codeClass() != HttpStatusClass.INFORMATIONAL) {
      response = first;
      responded.accept(first);
    }
    if (response != null && message instanceof LastHttpContent) {
      end(HttpUtil.isKeepAlive(response));
    } else if (channel != null) {
      channel.read();
    }
  }

  @Override
  public void backendTakesMore() {
    // The request has no body.
  }

  @Override
  public void backendGone() {
    channel = null;
    if (response == null && tries < Exchange.TRIES) {
      attempt();
    } else {
      refused("it closed the connection");
    }
  }
}
