package kontiki.e2e;

import static kontiki.e2e.support.SampleServer.RESPONSE;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Documents;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.TestNamespace;
import kontiki.e2e.fixture.Testbed;
import kontiki.e2e.network.PodPair;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Another CNI plugin takes over a node when it is installed, until it is removed. */
@Tag("long")
class CniPluginTest {
  private static final String CONFIGURATION = "/etc/cni/net.d/10-other.conflist";
  private static final String SERVICE_URL = "http://on-alpha:8080/";

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void aNewPluginTakesOverAndALeftoverOneIsIgnored() {
    Host alpha = testbed.addHost("alpha");
    Host beta = testbed.addHost("beta");
    var cluster = new Cluster(alpha, beta);

    testbed.step("a plugin that is left over from an earlier cluster is ignored");
    installPlugin(alpha);
    cluster.init();
    cluster.join(beta, cluster.workerJoinCommand());
    TestNamespace namespace = cluster.namespace("default");
    var pods = PodPair.start(namespace);
    pods.awaitConnected();
    namespace.kubectl("expose pod on-alpha --port 8080").succeeds();

    testbed.step("a plugin that is installed now gives new pods their IPs");
    installPlugin(alpha);
    String routesToBeta = "ip route show via " + beta.address();
    Poll.within(30, () -> alpha.shell(routesToBeta).lacks("."));
    assertThat(newPodIp(namespace, "theirs")).startsWith("10.244.200.");
    assertServicesAndPoliciesWork(namespace, "theirs");

    testbed.step("Kontiki's pod network returns when the plugin is removed");
    alpha.run("rm", CONFIGURATION).succeeds();
    Poll.within(30, () -> alpha.shell(routesToBeta).succeeds("^10\\.244\\."));
    assertThat(newPodIp(namespace, "ours")).matches("10\\.244\\.\\d\\.\\d+");
    pods.awaitConnected();
    cluster.reset(beta);
    cluster.reset(alpha);
  }

  private static void assertServicesAndPoliciesWork(TestNamespace namespace, String pod) {
    Poll.within(30, () -> namespace.fetch(pod, SERVICE_URL).succeeds(RESPONSE + "on-alpha"));
    namespace.apply(
        """
        apiVersion: networking.k8s.io/v1
        kind: NetworkPolicy
        metadata: {name: deny-egress}
        spec: {podSelector: {matchLabels: {run: %s}}, policyTypes: [Egress]}
        """
            .formatted(pod));
    Poll.within(30, () -> namespace.fetch(pod, SERVICE_URL).fails("exit code"));
    namespace.kubectl("delete --timeout=60s networkpolicy/deny-egress pod/" + pod).succeeds();
  }

  /** Installs a plugin as a DaemonSet would. Like Calico, it gives each pod a link and a route. */
  private static void installPlugin(Host host) {
    host.shell("mkdir -p /opt/cni/bin /etc/cni/net.d; cp /usr/lib/cni/ptp /opt/cni/bin/other")
        .succeeds();
    host.write(CONFIGURATION, Documents.resource("network/other.conflist"));
  }

  private static String newPodIp(TestNamespace namespace, String pod) {
    return namespace.runPod(pod, TestNamespace.onNode("alpha")).getStatus().getPodIP();
  }
}
