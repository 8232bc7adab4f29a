package kontiki.e2e;

import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Testbed;
import kontiki.e2e.network.IpFamilies;
import kontiki.e2e.network.IpFamilyChecks;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Pods and Services have both IP families, in a cluster with two nodes on one host. */
@Tag("long")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class DualStackTest {
  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  @Test
  void ipv4First() {
    run(IpFamilies.IPV4_FIRST);
  }

  @Test
  void ipv6First() {
    run(IpFamilies.IPV6_FIRST);
  }

  private void run(IpFamilies families) {
    Host host = testbed.addHost("alpha");
    var cluster = new Cluster(host);
    cluster.up(host.launcher(), "--isolated", "--nodes=2", families.flag());

    testbed.step("pods, Services and NetworkPolicies work in each family");
    var checks = new IpFamilyChecks(cluster.namespace("default"), families);
    checks.assertSingleHostCluster();

    testbed.step("the IP families are kept across a restart");
    checks.assertRestartKeepsFamilies();
    cluster.down();
    host.run("ip", "-6", "route").lacks("fd00:10:");
  }
}
