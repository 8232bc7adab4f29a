package kontiki.e2e;

import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.SharedCluster;
import kontiki.e2e.fixture.TestNamespace;
import kontiki.e2e.kubectl.StreamCommands;
import kontiki.e2e.network.IpFamilies;
import kontiki.e2e.network.IpFamilyChecks;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A cluster with two nodes on one host works without IPv4. */
@Tag("long")
class Ipv6OnlyTest implements StreamCommands {
  @RegisterExtension
  static final SharedCluster CLUSTER =
      SharedCluster.perClass("--nodes=2", "--gateway", IpFamilies.IPV6_ONLY.flag());

  @Test
  void theNodesHaveNoIpv4AddressAndReportTheirUsage(TestNamespace namespace) {
    for (String node : List.of("kn1", "kn2")) {
      namespace.host().run("ip", "-n", node, "-4", "-o", "addr").lacks("^\\d+: (?!lo )");
    }
    Poll.within(90, () -> namespace.kubectl("top nodes").succeeds("kn2 +\\d+m"));
  }

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void podsServicesAndAnIngressWorkAndSurviveARestart(TestNamespace namespace) {
    var checks = new IpFamilyChecks(namespace, IpFamilies.IPV6_ONLY);
    checks.assertSingleHostCluster();
    checks.assertApiServerProxiesToEachPod();
    checks.assertIngress(namespace.host()::curl, "fd00:10:200::11");
    checks.assertRestartKeepsFamilies();
  }
}
