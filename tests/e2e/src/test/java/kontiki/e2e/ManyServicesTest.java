package kontiki.e2e;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.DetachedCommand;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Testbed;
import kontiki.e2e.scale.ManyServices;
import kontiki.e2e.support.ProcessUsage;
import kontiki.e2e.support.Variables;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A node follows SERVICES Services (default 1,000), and the test prints how fast. If KUBE_PROXY is
 * the path of a kube-proxy, that is measured too, and may take KUBE_PROXY_SECONDS to start.
 */
@Tag("long")
class ManyServicesTest {

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private Host alpha;
  private Cluster cluster;
  private ManyServices services;

  @Test
  @Timeout(value = 90, unit = TimeUnit.MINUTES)
  void aNodeFollowsManyServices() {
    alpha = testbed.addHost("alpha");
    cluster = new Cluster(alpha);
    cluster.init();

    testbed.step("the node has rules and DNS records for all Services");
    services = new ManyServices(testbed, alpha, Variables.number("SERVICES", 1000));
    services.awaitRules();
    alpha.run("dig", "+short", "@10.96.0.10", services.lastDnsName()).succeeds("^10\\.96\\.");

    testbed.step("it follows changes, also while it restarts");
    services.timeChanges(alpha);
    services.printNodeMemory();
    services.timeRestart();
    Variables.text("KUBE_PROXY").ifPresent(this::measureKubeProxy);

    testbed.step("the rules of deleted Services are removed");
    services.delete();
    services.printNodeMemory();
    services.assertNoOtherRestart();
  }

  private void measureKubeProxy(String program) {
    testbed.step("kube-proxy follows changes");
    Host beta = testbed.addHost("beta");
    ManyServices.serveEndpoints(beta);
    beta.run("ip", "route", "add", "10.96.0.0/16", "dev", "lo").succeeds();
    beta.write(
        "/var/lib/admin.kubeconfig",
        alpha
            .read(Host.DATA_DIR + "/admin.kubeconfig")
            .replace("//127.0.0.1:", "//" + alpha.address() + ":"));
    cluster.apply(
        """
        apiVersion: v1
        kind: Node
        metadata: {name: %s}
        status: {addresses: [{type: InternalIP, address: %s}]}
        """
            .formatted(beta.name(), beta.address()));
    services.setPort(ManyServices.Port.OPEN);

    Instant start = Instant.now();
    var proxy =
        new DetachedCommand(
            beta,
            "kube-proxy",
            program,
            "--kubeconfig=/var/lib/admin.kubeconfig",
            "--proxy-mode=nftables",
            "--hostname-override=" + beta.name(),
            "--conntrack-max-per-core=0"); // The limit is kernel-wide.
    try {
      Duration timeout = Duration.ofSeconds(Variables.number("KUBE_PROXY_SECONDS", 900));
      ManyServices.awaitPort(beta, ManyServices.Port.OPEN, timeout);
      services.printTimeSince(start, "its start");
      services.timeChanges(beta);
    } finally {
      testbed.step("  kube-proxy uses " + new ProcessUsage(beta, List.of(proxy.pid())).memory());
    }
    beta.powerOff();
  }
}
