package kontiki.base.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import kontiki.base.process.CommandRunner;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Uses real nftables rules on a loopback port that this test owns. */
class RestartSynDropRulesTest {
  private static final Duration LONG = Duration.ofMinutes(2);

  /** Reserves the port without listening on it. */
  private final SocketChannel reserved = SocketChannel.open();

  private final SocketChannel client = SocketChannel.open();
  private final InetSocketAddress address;

  RestartSynDropRulesTest() throws IOException {
    reserved.setOption(StandardSocketOptions.SO_REUSEADDR, true);
    reserved.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    address = (InetSocketAddress) reserved.getLocalAddress();
  }

  @BeforeAll
  static void assumeCanInstallRules() throws IOException {
    assumeTrue(
        CommandRunner.tryRun("", List.of("sh", "-c", "nft list tables")).isSuccess(),
        "needs root and nft");
  }

  @AfterEach
  void close() throws IOException {
    client.close();
    reserved.close();
  }

  /**
   * On loopback the kernel has responded by the time the call returns, unless a rule drops the
   * packet.
   */
  private void connectAndWait() throws IOException {
    client.configureBlocking(false);
    assertThat(client.connect(address) || client.finishConnect()).as("connected").isFalse();
    client.configureBlocking(true);
  }

  @Test
  void heldClientConnectsToRestartedServer() throws IOException {
    try (RestartSynDropRules hold = new RestartSynDropRules(address.getPort())) {
      try (var _ = ServerSocketChannel.open().bind(address)) {
        hold.holdAll(LONG);
        connectAndWait();
      }
      hold.holdUntilListening(LONG);
      try (var _ = ServerSocketChannel.open().bind(address)) {
        assertThat(client.finishConnect()).isTrue();
      }
    }
  }

  @Test
  void closedPortRefusesOnlyAfterHold() throws IOException {
    try (RestartSynDropRules hold = new RestartSynDropRules(address.getPort())) {
      hold.holdUntilListening(LONG);
      connectAndWait();
    }
    assertThatThrownBy(client::finishConnect)
        .hasMessageContaining("refused")
        .isInstanceOf(ConnectException.class);
  }

  @Test
  void holdExpires() throws IOException {
    try (RestartSynDropRules hold = new RestartSynDropRules(address.getPort());
        var _ = ServerSocketChannel.open().bind(address)) {
      hold.holdAll(Duration.ofSeconds(1));
      assertThat(client.connect(address)).isTrue();
    }
  }
}
