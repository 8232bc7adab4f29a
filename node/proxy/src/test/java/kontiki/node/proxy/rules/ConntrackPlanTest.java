package kontiki.node.proxy.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which flows are deleted when a Service changes but its pods stay the same. */
class ConntrackPlanTest {
  private static final String INSIDE = "-D -p udp --orig-dst 10.96.0.10 --orig-port-dst 53";
  private static final String NODE_PORT = "-D -p udp --orig-port-dst 30053";
  private static final Endpoint POD = Examples.ready("10.244.2.5", false);

  private static ServicePort dns(List<String> external, int nodePort, boolean isLocal) {
    return new ServicePort(
        "dns",
        Protocol.UDP,
        List.of("10.96.0.10"),
        external,
        Balancer.NONE,
        53,
        nodePort,
        isLocal,
        isLocal,
        0,
        List.of(POD));
  }

  private static List<String> calls(ServicePort before, ServicePort after) {
    return ConntrackPlan.between(List.of(before), List.of(after)).stream()
        .map(call -> String.join(" ", call))
        .toList();
  }

  @Test
  void thoseToAnEarlierTargetPort() {
    Endpoint moved = new Endpoint(POD.address(), 9090, false, true, true, false);
    assertThat(calls(Examples.dns(POD), Examples.dns(moved)))
        .containsExactly(INSIDE + " --dst-nat 10.244.2.5", NODE_PORT + " --dst-nat 10.244.2.5");
    assertThat(calls(Examples.web(POD), Examples.web(moved)))
        .containsExactly("-D -p tcp --state SYN_SENT --dst-nat 10.244.2.5");
  }

  @Test
  void thoseThatMayNotLeaveTheNodeAnyMore() {
    assertThat(calls(dns(List.of(), 30053, false), dns(List.of(), 30053, true)))
        .containsExactly(INSIDE, NODE_PORT);
  }

  @Test
  void thoseToAnEntranceThatComesOrGoes() {
    ServicePort closed = dns(List.of(), 0, false);
    ServicePort open = dns(List.of("192.0.2.7"), 30053, false);
    assertThat(calls(closed, open))
        .containsExactly("-D -p udp --orig-dst 192.0.2.7 --orig-port-dst 53", NODE_PORT)
        .isEqualTo(calls(open, closed));
  }
}
