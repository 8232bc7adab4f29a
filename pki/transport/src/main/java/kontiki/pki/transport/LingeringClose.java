package kontiki.pki.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.ReferenceCountUtil;
import java.util.concurrent.TimeUnit;

/**
 * Closes a connection gracefully so that the last bytes reach the client; precedes the TLS handler.
 * Closing with unread input, or receiving more afterwards, resets the connection, and the reset
 * discards what the client has not read yet. That could be the alert that explains a rejected
 * certificate (a TLS 1.3 client sends its first request before it sees the alert), a response
 * completed during shutdown, or the end of a long response.
 *
 * <p>This handler therefore only shuts down output, and discards input until the client closes or
 * {@link #LINGER_MILLIS} have passed. While epoll reports unacknowledged data, it waits up to
 * {@link #MAX_ROUNDS} times as long. One instance per connection, confined to its event loop.
 */
public final class LingeringClose extends ChannelDuplexHandler {
  static final long LINGER_MILLIS = 500;
  private static final int MAX_ROUNDS = 60;

  /** The Linux TCP state in which the peer has not yet acknowledged the FIN. */
  private static final int FIN_WAIT1 = 4;

  private boolean lingering;
  private boolean lingerExpired;

  @Override
  public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
    if (lingerExpired || !(ctx.channel() instanceof DuplexChannel channel) || !channel.isActive()) {
      var _ = ctx.close(promise);
      return;
    }
    promise.trySuccess();
    if (lingering) {
      return;
    }
    lingering = true;
    var _ = channel.shutdownOutput();
    channel.config().setAutoRead(true);
    scheduleClose(ctx, MAX_ROUNDS);
  }

  private void scheduleClose(ChannelHandlerContext ctx, int rounds) {
    Runnable closeTask =
        () -> {
          if (rounds > 1 && hasUnacknowledgedData(ctx.channel())) {
            scheduleClose(ctx, rounds - 1);
          } else {
            lingerExpired = true;
            var _ = ctx.close();
          }
        };
    var _ = ctx.executor().schedule(closeTask, LINGER_MILLIS, TimeUnit.MILLISECONDS);
  }

  private static boolean hasUnacknowledgedData(Channel channel) {
    return channel.isOpen()
        && channel instanceof EpollSocketChannel socket
        && socket.tcpInfo().state() == FIN_WAIT1;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (lingering) {
      ReferenceCountUtil.release(message);
    } else {
      ctx.fireChannelRead(message);
    }
  }
}
