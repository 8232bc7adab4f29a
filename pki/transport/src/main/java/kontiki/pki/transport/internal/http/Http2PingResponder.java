package kontiki.pki.transport.internal.http;

import io.netty.channel.ChannelHandlerContext;
import java.util.concurrent.TimeUnit;

/**
 * Acknowledges the pings of one HTTP/2 connection. gRPC for Go estimates the bandwidth with a ping
 * after each response, unless its last one is still outstanding. Delaying that acknowledgement
 * saves both sides a read and a write for most calls. Confined to the event loop.
 */
final class Http2PingResponder {
  static final long GRPC_GO_BANDWIDTH_PING = 0x02041010090e0707L;
  static final long DELAY_MILLIS = 50;

  private boolean isDelaying;

  /**
   * @param acknowledge writes the acknowledgement, without a flush
   */
  void onPing(ChannelHandlerContext ctx, long data, Runnable acknowledge) {
    if (data != GRPC_GO_BANDWIDTH_PING || isDelaying) {
      acknowledge.run();
      return;
    }
    isDelaying = true;
    var _ =
        ctx.executor()
            .schedule(
                () -> {
                  isDelaying = false;
                  acknowledge.run();
                  ctx.flush();
                },
                DELAY_MILLIS,
                TimeUnit.MILLISECONDS);
  }
}
