package kontiki.node.gateway.wire;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Delivers one message per read, however many the socket produced, so that a handler that cannot
 * keep up gets no more. When the connection closes, the remaining messages are delivered at once,
 * before the close event, because Netty removes the handlers of a closed channel. The queue is
 * bounded by one socket read. Serves one connection; confined to its event loop.
 */
final class ReadFlowControlHandler extends ChannelDuplexHandler {
  private final Deque<Object> queue = new ArrayDeque<>();
  private boolean isReadRequested;
  private boolean isDelivering;

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    queue.add(message);
    deliver(ctx);
  }

  @Override
  public void read(ChannelHandlerContext ctx) {
    isReadRequested = true;
    deliver(ctx);
  }

  /** Loops to avoid recursion: a handler that receives a message immediately requests the next. */
  private void deliver(ChannelHandlerContext ctx) {
    if (isDelivering) {
      return;
    }
    isDelivering = true;
    while (isReadRequested && !queue.isEmpty()) {
      isReadRequested = false;
      ctx.fireChannelRead(queue.remove());
    }
    isDelivering = false;
    if (isReadRequested) {
      ctx.read();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    while (!queue.isEmpty()) {
      ctx.fireChannelRead(queue.remove());
    }
    ctx.fireChannelInactive();
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    queue.forEach(ReferenceCountUtil::release);
    queue.clear();
  }
}
