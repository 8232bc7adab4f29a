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
final class OneByOne extends ChannelDuplexHandler {
  private final Deque<Object> waiting = new ArrayDeque<>();
  private boolean wanted;
  private boolean handing;

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    waiting.add(message);
    handOn(ctx);
  }

  @Override
  public void read(ChannelHandlerContext ctx) {
    wanted = true;
    handOn(ctx);
  }

  /**
   * Uses a loop to avoid recursion: a handler that receives a message immediately requests the
   * next.
   */
  private void handOn(ChannelHandlerContext ctx) {
    if (handing) {
      return;
    }
    handing = true;
    while (wanted && !waiting.isEmpty()) {
      wanted = false;
      ctx.fireChannelRead(waiting.remove());
    }
    handing = false;
    if (wanted) {
      ctx.read();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    while (!waiting.isEmpty()) {
      ctx.fireChannelRead(waiting.remove());
    }
    ctx.fireChannelInactive();
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    waiting.forEach(ReferenceCountUtil::release);
    waiting.clear();
  }
}
