package kontiki.pki.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.netty.channel.unix.DomainDatagramPacket;
import io.netty.channel.unix.DomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SystemdNotifierTest {
  @TempDir Path directory;

  @Test
  void sendsReadyToNotifySocket() throws InterruptedException {
    Path socket = directory.resolve("notify");
    BlockingQueue<String> received = new LinkedBlockingQueue<>();
    Channel manager =
        new Bootstrap()
            .group(EventLoops.group())
            .channel(EpollDomainDatagramChannel.class)
            .handler(
                new SimpleChannelInboundHandler<DomainDatagramPacket>() {
                  @Override
                  protected void channelRead0(
                      ChannelHandlerContext ctx, DomainDatagramPacket output) {
                    received.add(output.content().toString(StandardCharsets.US_ASCII));
                  }
                })
            .bind(new DomainSocketAddress(socket.toFile()))
            .sync()
            .channel();
    try {
      SystemdNotifier.notifyReady(socket);
      assertThat(received.poll(10, TimeUnit.SECONDS)).isEqualTo("READY=1");
    } finally {
      manager.close().sync();
    }
  }
}
