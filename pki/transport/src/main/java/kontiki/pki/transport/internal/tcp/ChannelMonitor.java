package kontiki.pki.transport.internal.tcp;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollTcpInfo;
import io.netty.channel.socket.nio.NioChannelOption;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;

/**
 * Closes a Netty channel whose peer is dead. It is the first handler of the pipeline, so that no
 * other handler can delay the closing. Confined to the channel's event loop.
 */
public final class ChannelMonitor extends ChannelInboundHandlerAdapter {
  private static final long MIN_CHECK_INTERVAL_MILLIS = 250;

  private final PeerTimeout timeout;
  private @Nullable Future<?> nextCheck;

  private ChannelMonitor(PeerTimeout timeout) {
    this.timeout = timeout;
  }

  /** Monitors the channel once it is connected. */
  public static void install(Channel channel, PeerTimeout timeout) {
    channel.pipeline().addFirst(new ChannelMonitor(timeout));
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    if (ctx.channel().isActive()) {
      start(ctx);
    }
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    start(ctx);
    ctx.fireChannelActive();
  }

  /** Netty also removes the handlers of a channel that has closed. */
  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    if (nextCheck != null) {
      nextCheck.cancel(false);
    }
  }

  private void start(ChannelHandlerContext ctx) {
    Channel channel = ctx.channel();
    if (nextCheck != null
        || !(channel.remoteAddress() instanceof InetSocketAddress peer)
        || peer.getAddress().isLoopbackAddress()) {
      return;
    }
    var config = channel.config();
    int interval = timeout.intervalSeconds();
    if (channel instanceof EpollSocketChannel socket) {
      config.setOption(EpollChannelOption.TCP_KEEPIDLE, interval);
      config.setOption(EpollChannelOption.TCP_KEEPINTVL, interval);
      config.setOption(EpollChannelOption.TCP_KEEPCNT, timeout.probes());
      schedule(ctx, socket, timeout.millis());
    } else {
      // Netty skips an option that the operating system lacks.
      config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), interval);
      config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL), interval);
      config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT), timeout.probes());
    }
    config.setOption(ChannelOption.SO_KEEPALIVE, true);
  }

  private void schedule(ChannelHandlerContext ctx, EpollSocketChannel socket, long millis) {
    long delay = Math.max(millis, MIN_CHECK_INTERVAL_MILLIS);
    nextCheck = ctx.executor().schedule(() -> check(ctx, socket), delay, TimeUnit.MILLISECONDS);
  }

  private void check(ChannelHandlerContext ctx, EpollSocketChannel socket) {
    if (!socket.isOpen()) {
      return;
    }
    EpollTcpInfo info = socket.tcpInfo();
    long quietMillis = Math.min(info.lastAckRecv(), info.lastDataRecv());
    if (!new TcpProgress(info.retransmits(), info.probes(), quietMillis).isPeerDead(timeout)) {
      schedule(ctx, socket, timeout.millis() - quietMillis);
      return;
    }
    // Discard the unsent data, so that an abandoned request does not arrive after the outage.
    socket.config().setSoLinger(0);
    ctx.fireExceptionCaught(
        new SocketException("no packet from the peer for " + quietMillis / 1000 + " s"));
    var _ = ctx.close();
  }
}
