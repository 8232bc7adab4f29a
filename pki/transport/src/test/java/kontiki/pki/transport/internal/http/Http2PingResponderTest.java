package kontiki.pki.transport.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests which pings are acknowledged later. */
class Http2PingResponderTest {
  @Test
  void delaysOneBandwidthPingAtOnceAndNoOtherPing() {
    EmbeddedChannel channel = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
    channel.freezeTime();
    ChannelHandlerContext ctx = channel.pipeline().firstContext();
    Http2PingResponder pings = new Http2PingResponder();
    for (int round = 0; round < 2; round++) {
      List<String> acknowledged = new ArrayList<>();
      pings.onPing(ctx, 0, () -> acknowledged.add("keepalive"));
      pings.onPing(ctx, Http2PingResponder.GRPC_GO_BANDWIDTH_PING, () -> acknowledged.add("first"));
      pings.onPing(
          ctx, Http2PingResponder.GRPC_GO_BANDWIDTH_PING, () -> acknowledged.add("second"));
      channel.runPendingTasks();
      assertThat(acknowledged).containsExactly("keepalive", "second");
      channel.advanceTimeBy(Http2PingResponder.DELAY_MILLIS, TimeUnit.MILLISECONDS);
      channel.runPendingTasks();
      assertThat(acknowledged).endsWith("first");
    }
  }
}
