package kontiki.node.proxy.packets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import kontiki.base.process.CommandRunner;
import kontiki.base.time.Poller;
import kontiki.node.proxy.network.LoadBalancerIpAnnouncer;
import kontiki.node.proxy.program.NetworkNamespaceCommandRunner;
import org.junit.jupiter.api.Test;

/** Tests that a neighbor learns at once where a load balancer IP has moved. */
class AddressAnnouncementPacketTest {
  private static final String IPV4 = "10.200.0.128";
  private static final String IPV6 = NetworkLab.ipv6Of(IPV4);
  private static final String PREVIOUS_MAC = "02:00:00:00:00:01";

  /** Runs in the node's network namespace, as the proxy does. */
  static void main(String[] addresses) throws IOException {
    new LoadBalancerIpAnnouncer(NetworkNamespaceCommandRunner.CURRENT, NetworkLab.NODE_ADDRESS)
        .apply(new TreeSet<>(List.of(addresses)));
  }

  @Test
  void addressIsAnnouncedOrGivenUp() throws Exception {
    assumeTrue(NetworkLab.isSupported() && NetworkLab.IS_DUAL_STACK);
    try (NetworkLab lab = new NetworkLab()) {
      var node = new NetworkNamespaceCommandRunner(lab.nodeCommand());
      var outside = new NetworkNamespaceCommandRunner(NetworkLab.command(lab.outside));
      for (String address : List.of(IPV4, IPV6)) {
        outside.run(
            "ip", "neigh", "add", address, "lladdr", PREVIOUS_MAC, "dev", "eth0", "nud", "stale");
      }

      assertThatThrownBy(() ->
              apply(node.command("setpriv", "--bounding-set=-net_raw", "--inh-caps=-net_raw")))
          .hasMessageContaining("cannot announce the load balancer IP");
      assertThat(node.run("ip", "address")).doesNotContain(IPV4, IPV6);

      apply(node.command());
      String mac = node.run("ip", "-brief", "link", "show", "eth0").split("\\s+", -1)[2];
      for (String address : List.of(IPV4, IPV6)) {
        assertThat(
                Poller.until(
                    Duration.ofSeconds(30),
                    () -> outside.run("ip", "neigh", "show", address).contains(mac)))
            .as("the neighbor has the node's MAC address for %s", address)
            .isTrue();
      }
    }
  }

  private static void apply(List<String> prefix) throws IOException {
    List<String> command = new ArrayList<>(prefix);
    command.addAll(
        List.of(
            System.getProperty("java.home") + "/bin/java",
            "-XX:TieredStopAtLevel=1",
            "--enable-native-access=ALL-UNNAMED",
            "-cp",
            System.getProperty("java.class.path"),
            AddressAnnouncementPacketTest.class.getName(),
            IPV4,
            IPV6));
    CommandRunner.Result result = CommandRunner.tryRun("", command);
    if (!result.isSuccess()) {
      throw new IOException(result.toString());
    }
  }
}
