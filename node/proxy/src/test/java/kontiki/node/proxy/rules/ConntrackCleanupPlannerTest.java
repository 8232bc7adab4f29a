package kontiki.node.proxy.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import kontiki.orchestrator.objects.network.Protocol;
import org.junit.jupiter.api.Test;

/** Tests which flows are deleted when a Service changes but its pods stay the same. */
class ConntrackCleanupPlannerTest {
  private static final String CLUSTER_IP = "-D -p udp --orig-dst 10.96.0.10 --orig-port-dst 53";
  private static final String NODE_PORT = "-D -p udp --orig-port-dst 30053";
  private static final ServiceEndpoint POD = ServiceFixtures.ready("10.244.2.5", false);

  private static ServicePortInfo dns(List<String> external, int nodePort, boolean isLocal) {
    return new ServicePortInfo(
        "dns",
        Protocol.UDP,
        List.of("10.96.0.10"),
        external,
        LoadBalancerInfo.NONE,
        53,
        nodePort,
        new ServicePortInfo.TrafficPolicy(isLocal, isLocal, 0),
        List.of(POD));
  }

  private static List<String> calls(ServicePortInfo before, ServicePortInfo after) {
    return ConntrackCleanupPlanner.between(List.of(before), List.of(after)).stream()
        .map(call -> String.join(" ", call))
        .toList();
  }

  @Test
  void deletesFlowsToOldTargetPort() {
    ServiceEndpoint moved = new ServiceEndpoint(POD.address(), 9090, false, true, true, false);
    assertThat(calls(ServiceFixtures.dns(POD), ServiceFixtures.dns(moved)))
        .containsExactly(CLUSTER_IP + " --dst-nat 10.244.2.5", NODE_PORT + " --dst-nat 10.244.2.5");
    assertThat(calls(ServiceFixtures.web(POD), ServiceFixtures.web(moved)))
        .containsExactly("-D -p tcp --state SYN_SENT --dst-nat 10.244.2.5");
  }

  @Test
  void deletesFlowsWhenPolicyBecomesLocal() {
    assertThat(calls(dns(List.of(), 30053, false), dns(List.of(), 30053, true)))
        .containsExactly(CLUSTER_IP, NODE_PORT);
  }

  @Test
  void deletesFlowsOfAddedOrRemovedFrontend() {
    ServicePortInfo closed = dns(List.of(), 0, false);
    ServicePortInfo open = dns(List.of("192.0.2.7"), 30053, false);
    assertThat(calls(closed, open))
        .containsExactly("-D -p udp --orig-dst 192.0.2.7 --orig-port-dst 53", NODE_PORT)
        .isEqualTo(calls(open, closed));
  }
}
