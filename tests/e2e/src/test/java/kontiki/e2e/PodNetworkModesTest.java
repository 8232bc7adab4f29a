package kontiki.e2e;

import static kontiki.e2e.fixture.LocalCommands.words;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.DetachedCommand;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Network;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Testbed;
import kontiki.e2e.network.PodPair;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Pods on two hosts with a router between them use VXLAN, and then an encrypted network. */
@Tag("long")
class PodNetworkModesTest {
  private static final String PLAIN_TEXT = "hit on-";

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void aRunningClusterSwitchesFromVxlanToEncryption() {
    Host alpha = testbed.addHost("alpha");
    Host beta = testbed.addHost("beta");
    moveBehindRouter(beta);
    var cluster = new Cluster(alpha, beta);
    alpha
        .kontiki("init --yes --pod-network cables")
        .fails("choose one of routes, vxlan, encrypted");

    testbed.step("with VXLAN, the pods reach each other in plain text");
    cluster.init("--pod-network=vxlan").succeeds("kontiki join 10.201.0.1:6443 --token");
    cluster.join(beta, cluster.workerJoinCommand());
    var pods = PodPair.start(cluster.namespace("default"));
    pods.awaitConnected();
    DetachedCommand capture = captureTraffic(alpha, pods);
    capture.awaitOutput(20, PLAIN_TEXT);
    capture.stop();

    testbed.step("with encryption, their traffic cannot be read");
    alpha.kontiki("init --pod-network encrypted").succeeds();
    awaitNoVxlanLink(alpha);
    awaitNoVxlanLink(beta);
    pods.awaitConnected();
    capture = captureTraffic(alpha, pods);
    capture.stop();
    assertThat(capture.output()).doesNotContain(PLAIN_TEXT);

    testbed.step("a stopped host rejoins the encrypted network");
    beta.kontiki("down --keep-data").succeeds();
    beta.kontiki("up --yes").succeeds();
    pods.awaitConnected();
    cluster.reset(beta);
    cluster.reset(alpha);
  }

  /** Gives the host the address 10.202.0.1, and makes the network's namespace a router. */
  private void moveBehindRouter(Host host) {
    Network network = testbed.network();
    network.disconnect(host);
    network.run("ip", "addr", "add", Network.GATEWAY + "/24", "dev", Network.BRIDGE).succeeds();
    network.run("ip", "addr", "add", "10.202.0.254/24", "dev", host.name()).succeeds();
    network.run("sysctl", "-qw", "net.ipv4.ip_forward=1").succeeds();
    host.shell(
            "ip -4 addr flush dev eth0; ip addr add 10.202.0.1/24 dev eth0; ip route replace"
                + " default via 10.202.0.254")
        .succeeds();
  }

  /** Returns a running tcpdump that has seen the pods reach each other. */
  private static DetachedCommand captureTraffic(Host host, PodPair pods) {
    var tcpdump =
        new DetachedCommand(
            host,
            "capture",
            words("tcpdump -i eth0 -n -A -l --immediate-mode udp or tcp port 8080"));
    tcpdump.awaitOutput(20, "listening on");
    pods.awaitConnected();
    tcpdump.awaitOutput(20, "IP 10\\.202\\.0\\.1\\.\\d+ > 10\\.201\\.0\\.1\\.");
    return tcpdump;
  }

  private static void awaitNoVxlanLink(Host host) {
    Poll.within(60, () -> host.run("ip", "link", "show", "kontiki-vxlan").fails("does not exist"));
  }
}
