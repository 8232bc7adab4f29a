package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.e2e.fixture.BackgroundProcess;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.GuestHost;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.JoinCommand;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Network;
import kontiki.e2e.fixture.NextRelease;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Testbed;
import kontiki.e2e.gateway.GatewayLoad;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** HTTPS clients use the gateways of control plane nodes while those fail, restart and upgrade. */
@Tag("long")
@Timeout(value = 60, unit = TimeUnit.MINUTES)
class GatewayFailoverTest {
  private static final boolean IN_GUESTS = "1".equals(System.getenv("GUEST"));
  private static final String VIRTUAL_IP = Network.address(200);
  private static final String LOAD_BALANCER = Network.address(201);

  /** It does not retry, so only its health checks keep clients from a gateway that has stopped. */
  private static final String HAPROXY =
      """
      listen https
        mode tcp
        bind %1$s:443
        source %1$s
        retries 0
        timeout connect 5s
        timeout client 10m
        timeout server 10m
        option httpchk GET /healthz
        default-server check port 10280 inter 1s fall 2 rise 1 send-proxy-v2
        server alpha %2$s:443
        server beta %3$s:443
      """;

  @RegisterExtension
  final Testbed testbed = new Testbed(IN_GUESTS ? GuestHost::new : NamespaceHost::new);

  private List<Host> hosts;
  private Cluster cluster;
  private Path certificate;

  @Test
  void virtualIp() {
    start(List.of("alpha", "beta", "gamma"), VIRTUAL_IP, "--gateway-arg=virtual-ip=" + VIRTUAL_IP);
    Host first = holder();
    first.kontiki("up --gateway-arg virtual-ip=" + first.address()).fails("own address");
    first.kontiki("up --gateway-arg virtual-ip=192.0.2.1").fails("in no subnet");

    testbed.step("a Service cannot take the address");
    cluster
        .kubectl(
            "expose pod web-beta --name thief --port 443 --target-port 8080 --external-ip",
            VIRTUAL_IP)
        .succeeds();
    Poll.within(60, () -> cluster.kubectl("get events").succeeds("the gateway's virtual IP"));

    testbed.step(first.name() + " has the address, and loses power");
    try (GatewayLoad load = new GatewayLoad(testbed, VIRTUAL_IP, certificate)) {
      first.powerOff();
      load.awaitProgress();
      testbed.step("requests paused for " + load.longestPause().toMillis() + " ms");
      assertThat(load.longestPause()).isLessThanOrEqualTo(Duration.ofSeconds(5));
    }
    cluster.powerOn(first);
    cluster.awaitReadyPods(hosts.size(), "app=web");
    assertThat(holder()).isNotSameAs(first);
    upgradeUnderLoad(VIRTUAL_IP);
  }

  @Test
  void loadBalancer() throws IOException {
    start(
        List.of("alpha", "beta"),
        LOAD_BALANCER,
        "--gateway-arg=publish-address=" + LOAD_BALANCER,
        "--gateway-arg=proxy-protocol-from=" + LOAD_BALANCER,
        "--gateway-arg=health-check-port=10280");
    Network network = testbed.network();
    network.run("ip", "address", "add", LOAD_BALANCER + "/32", "dev", Network.BRIDGE).succeeds();
    network.run("ip", "link", "set", "lo", "up").succeeds();
    // Clients on this network stack would otherwise have the load balancer's own address.
    network
        .run(
            LocalCommands.words(
                    "ip route replace local %s dev %s table local src %s"
                        .formatted(LOAD_BALANCER, Network.BRIDGE, Network.CLIENT_ADDRESS))
                .toArray(String[]::new))
        .succeeds();
    Path config =
        Files.writeString(
            testbed.directory().resolve("haproxy.cfg"),
            HAPROXY.formatted(LOAD_BALANCER, hosts.get(0).address(), hosts.get(1).address()));
    testbed.closeAfterTest(
        new BackgroundProcess(
            testbed.directory().resolve("haproxy.log"),
            network.enter("sh", "-c", "haproxy -db -f \"$0\" & cat; kill $!", config.toString())));

    testbed.step("each gateway restarts with a new flag");
    GatewayLoad load = new GatewayLoad(testbed, LOAD_BALANCER, certificate);
    hosts.forEach(host -> host.kontiki("up --gateway-arg response-timeout=30s").succeeds());
    load.assertNoFailure();
  }

  private void upgradeUnderLoad(String address) {
    testbed.step("all hosts are upgraded");
    hosts.forEach(NextRelease::install);
    hosts.forEach(host -> Poll.within(300, () -> host.kontiki("status").succeeds()));
    GatewayLoad load = new GatewayLoad(testbed, address, certificate);
    NextRelease.upgradeCluster(hosts.getFirst()).succeeds("All hosts run 99.0.0");
    load.assertNoFailure();
  }

  /** Starts a control plane and a pod on each host, and an Ingress that has this address. */
  private void start(List<String> names, String address, String... flags) {
    hosts = names.stream().map(testbed::addHost).toList();
    Host alpha = hosts.getFirst();
    cluster = new Cluster(alpha, hosts.stream().skip(1).toArray(Host[]::new));
    testbed.step("init");
    cluster.init(flags);
    JoinCommand join = cluster.controlPlaneJoinCommand();
    for (Host host : hosts.subList(1, hosts.size())) {
      testbed.step(host.name() + " joins");
      cluster.join(host, join);
    }
    cluster.apply(
        Stream.concat(
                names.stream().map(HighAvailabilityCluster.WEB_POD::formatted),
                Stream.of(GatewayLoad.ROUTES))
            .collect(Collectors.joining("---\n")));
    cluster
        .kubectl("expose pod web-alpha --name web --selector app=web --port 80 --target-port 8080")
        .succeeds();
    certificate = testbed.directory().resolve("web.crt");
    Path key = testbed.directory().resolve("web.key");
    LocalCommands.run(
            LocalCommands.words(
                    "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=web -addext subjectAltName=IP:%s -keyout %s -out %s"
                        .formatted(address, key, certificate))
                .toArray(String[]::new))
        .succeeds();
    cluster
        .kubectl(
            "create secret tls web --cert", alpha.share(certificate), "--key", alpha.share(key))
        .succeeds();
    cluster.awaitReadyPods(hosts.size(), "app=web");
    Poll.within(60, () -> cluster.kubectl("get ingress web").succeeds(" " + address + " "));
  }

  private Host holder() {
    List<Host> holders =
        hosts.stream()
            .filter(host -> host.run("ip", "address").output().contains(VIRTUAL_IP + "/"))
            .toList();
    assertThat(holders).as("the hosts that have the virtual IP").hasSize(1);
    return holders.getFirst();
  }
}
