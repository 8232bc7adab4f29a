package kontiki.node.gateway.wire;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.netty.util.AttributeKey;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the client's address from the PROXY protocol header, version 1 or 2, with which a load
 * balancer starts a connection. A connection without a valid header is closed.
 */
final class ProxyProtocolHandler extends SimpleChannelInboundHandler<HAProxyMessage> {
  /** The limit on the extensions of a version 2 header. */
  private static final int MAX_EXTENSION_BYTES = 4096;

  private static final AttributeKey<InetAddress> CLIENT =
      AttributeKey.valueOf(ProxyProtocolHandler.class, "client");
  private static final Logger LOG = LoggerFactory.getLogger(ProxyProtocolHandler.class);

  static void addTo(Channel channel) {
    channel
        .pipeline()
        .addLast(new HAProxyMessageDecoder(MAX_EXTENSION_BYTES), new ProxyProtocolHandler());
  }

  /** Returns the address from the header if there was one, or else the peer's. */
  static InetAddress clientAddress(Channel channel) {
    InetAddress client = channel.attr(CLIENT).get();
    if (client != null) {
      return client;
    }
    return channel.remoteAddress() instanceof InetSocketAddress peer
        ? peer.getAddress()
        : InetAddress.getLoopbackAddress();
  }

  @Override
  protected void channelRead0(ChannelHandlerContext ctx, HAProxyMessage header) {
    switch (header.proxiedProtocol()) {
      case TCP4, TCP6 ->
          ctx.channel().attr(CLIENT).set(InetAddress.ofLiteral(header.sourceAddress()));
      default -> {} // such as the load balancer's own health check
    }
    ctx.pipeline().remove(this);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    LOG.debug(
        "no valid PROXY protocol header peer={} cause={}",
        ctx.channel().remoteAddress(),
        cause.toString());
    var _ = ctx.close();
  }
}
