package kontiki.e2e;

import static kontiki.e2e.support.SampleServer.url;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Network;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.Testbed;
import kontiki.e2e.network.IpFamilies;
import kontiki.e2e.network.IpFamilyChecks;
import kontiki.e2e.support.ApiClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Dual-stack and IPv6-only clusters on two hosts, in each mode of the pod network. */
@Tag("long")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class MultiHostIpFamiliesTest {
  private static final String PREFIX = "fd00:10:201::";
  private static final String FILTER_RULES = "iptables -S; ip6tables -S";
  private static final String IPV6_SETTINGS =
      """
      ip -6 route; ip -6 -o addr show dev eth0 scope global; ip -6 rule
      sysctl net.ipv6.conf.{all.forwarding,default.accept_dad,eth0.accept_ra,eth0.ndisc_notify}
      """;

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private Host alpha;
  private Host beta;
  private Cluster cluster;

  @Test
  void dualStackWithIpv4First() {
    run(IpFamilies.IPV4_FIRST);
  }

  @Test
  void dualStackWithIpv6First() {
    run(IpFamilies.IPV6_FIRST);
  }

  @Test
  void ipv6Only() {
    run(IpFamilies.IPV6_ONLY);
  }

  private void run(IpFamilies families) {
    testbed
        .network()
        .run("ip", "addr", "add", PREFIX + "250/64", "dev", Network.BRIDGE, "nodad")
        .succeeds();
    alpha = addHost("alpha", PREFIX + 1, families);
    beta = addHost("beta", PREFIX + 2, families);
    cluster = new Cluster(alpha, beta);
    List<String> before = List.of(settings(alpha), settings(beta));

    start(families);
    var checks = new IpFamilyChecks(cluster.namespace("default"), families);
    checkPodsAndServices(checks);
    checkApiServer(families);
    switchPodNetwork(checks, "vxlan", "kontiki-vxlan");
    switchPodNetwork(checks, "encrypted", "kontiki[0-9a-f]");

    testbed.step("a stopped host rejoins");
    beta.shell(FILTER_RULES).succeeds("KONTIKI-");
    beta.kontiki("down --keep-data").succeeds();
    beta.kontiki("up --yes").succeeds();
    checks.awaitPodsReachEachOther();

    testbed.step("reset restores the filter tables and the IPv6 settings");
    cluster.reset(beta);
    cluster.reset(alpha);
    assertThat(List.of(settings(alpha), settings(beta))).isEqualTo(before);
  }

  private Host addHost(String name, String address, IpFamilies families) {
    Host host = testbed.addHost(name);
    host.run("ip", "addr", "add", address + "/64", "dev", "eth0", "nodad").succeeds();
    host.run("ip", "route", "add", "default", "via", PREFIX + 254).succeeds();
    if (families == IpFamilies.IPV6_ONLY) {
      host.run("ip", "-4", "addr", "flush", "dev", "eth0").succeeds();
    }
    // reset keeps these shared tables.
    host.run("nft", "add table ip filter; add table ip6 filter").succeeds();
    return host;
  }

  private void start(IpFamilies families) {
    testbed.step(
        "init reads the CIDRs from a kubeadm file, and a host joins in another proxy mode");
    alpha
        .kontiki("init --yes --service-cidr fd00:10:96::/112")
        .fails("need CIDRs of the same IP families");
    alpha.write(
        "/var/lib/cluster.yaml",
        """
        apiVersion: kubeadm.k8s.io/v1beta4
        kind: ClusterConfiguration
        networking: {podSubnet: '%s', serviceSubnet: '%s'}
        controllerManager: {extraArgs: [{name: load-balancer-pool, value: '%s'}]}
        """
            .formatted(
                families.join("10.244.0.0/16", "fd00:10:244::/56"),
                families.join("10.96.0.0/16", "fd00:10:96::/112"),
                families.join("10.201.0.200/29", PREFIX + "1:0/112")));
    String endpoint = families.select(alpha.address(), "\\[" + PREFIX + "1]").getFirst();
    cluster
        .init("--gateway", "--config=/var/lib/cluster.yaml")
        .succeeds("kontiki join " + endpoint + ":6443 --token");
    beta.kontiki("join " + cluster.workerJoinCommand().arguments() + " --proxy-mode iptables")
        .succeeds("This host is node beta");
  }

  private void checkPodsAndServices(IpFamilyChecks checks) {
    testbed.step("pods, Services, an Ingress and NetworkPolicies work in each family");
    checks.assertAddresses("10\\.201\\.0\\.[12]", PREFIX + "[12]");
    checks.awaitPodsReachEachOther();
    checks.assertClusterIps(beta);
    checks.assertNodePort(this::curlFromOutside, beta.address(), PREFIX + 2);
    checks.assertLoadBalancer(
        this::curlFromOutside, "10\\.201\\.[0-9.]+", "fd00:10:201:[0-9a-f:]+");
    checks.assertIngress(this::curlFromOutside, PREFIX + 1);
    Poll.within(
        60, () -> beta.kontiki("status --network").succeeds("alpha .* yes +1 of 1 +1 of 1"));
    checks.assertNetworkPolicy();
  }

  private void checkApiServer(IpFamilies families) {
    testbed.step("the API server has a valid certificate at each IP");
    beta.write("/var/lib/ca.crt", alpha.read(ApiClient.CA));
    for (String address : families.select(alpha.address(), PREFIX + 1)) {
      String livez = url(address, 6443).replace("http:", "https:") + "livez";
      beta.run("curl", "-sS", "-m", "10", "--cacert", "/var/lib/ca.crt", livez).succeeds("^ok$");
    }
  }

  private void switchPodNetwork(IpFamilyChecks checks, String mode, String link) {
    testbed.step("the pods reach each other in the mode " + mode);
    alpha.kontiki("init --pod-network", mode).succeeds();
    Poll.within(60, () -> beta.run("ip", "-6", "route", "show", "proto", "75").succeeds(link));
    checks.awaitPodsReachEachOther();
  }

  private Result curlFromOutside(String url) {
    return testbed.network().run("curl", "-fsS", "-m", "3", url);
  }

  private static String settings(Host host) {
    return host.shell(FILTER_RULES + "\n" + IPV6_SETTINGS).output();
  }
}
