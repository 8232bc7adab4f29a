package kontiki.node.gateway.wire;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.util.ReferenceCountUtil;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Netty handler on the backend side: for an HTTP/1.1 connection, which serves one exchange at a
 * time, or for one HTTP/2 stream. Confined to its event loop.
 */
final class BackendHandler extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(BackendHandler.class);

  /** Receives the events of the connection while a request is in flight. */
  interface Listener {
    /** Receives the head or a chunk of a response, or the bytes of an upgraded connection. */
    void onBackendMessage(Object message);

    /** Called when the backend's channel becomes writable again. */
    void onBackendWritable();

    /** Called when the connection closes before the response is complete. */
    void onBackendClosed();
  }

  private @Nullable Listener exchange;

  static BackendHandler of(Channel channel) {
    return Objects.requireNonNull(
        channel.pipeline().get(BackendHandler.class), "not a backend channel");
  }

  /** Writes the head of a request, without flushing. */
  static void send(Channel channel, HttpRequest head, Listener listener) {
    of(channel).exchange = listener;
    BackendHttpResponseDecoder decoder = channel.pipeline().get(BackendHttpResponseDecoder.class);
    if (decoder != null) {
      decoder.expect(head.method());
    }
    var _ = channel.write(head);
  }

  /** Detaches the listener. Any further message closes the connection. */
  void detach() {
    exchange = null;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (exchange == null) {
      ReferenceCountUtil.release(message);
      // An unsolicited response.
      var _ = ctx.close();
    } else {
      exchange.onBackendMessage(message);
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    if (exchange != null && ctx.channel().isWritable()) {
      exchange.onBackendWritable();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    Listener detached = exchange;
    exchange = null;
    if (detached != null) {
      detached.onBackendClosed();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    LOG.debug(
        "backend failed address={} cause={}", ctx.channel().remoteAddress(), cause.toString());
    var _ = ctx.close();
  }
}
