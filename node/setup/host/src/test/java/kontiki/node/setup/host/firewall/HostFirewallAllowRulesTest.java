package kontiki.node.setup.host.firewall;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import kontiki.node.setup.host.firewall.HostFirewallAllowRules.Chain;
import kontiki.node.setup.spec.ClusterSlot;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.orchestrator.api.value.IpFamily;
import org.junit.jupiter.api.Test;

/** Tests the position of the jump rule. The end-to-end test sends packets through these rules. */
class HostFirewallAllowRulesTest {
  private static String change(Chain chain, String... lines) {
    return HostFirewallAllowRules.change(
        ClusterSlot.DEFAULT, chain, List.of(lines), List.of("-i cni0 -j ACCEPT"), true);
  }

  @Test
  void leavesAcceptByDefaultHostUnchanged() {
    assertThat(change(Chain.INPUT, "-P INPUT ACCEPT", "-A INPUT -s 192.0.2.1/32 -j DROP"))
        .isEmpty();
    assertThat(change(Chain.INPUT, "-P INPUT ACCEPT", "-A INPUT -j ufw-after-input")).isEmpty();
  }

  @Test
  void administratorRulesComeFirstWithDocker() {
    assertThat(
            change(
                Chain.FORWARD,
                "-P FORWARD DROP",
                "-A FORWARD -j DOCKER-USER",
                "-A FORWARD -j DOCKER-FORWARD"))
        .isEqualTo(
            """
            :KONTIKI_HOST_FORWARD - [0:0]
            -A KONTIKI_HOST_FORWARD -i cni0 -j ACCEPT
            -I FORWARD 3 -j KONTIKI_HOST_FORWARD
            """);
  }

  @Test
  void ufwJumpFollowsUserRulesAndPrecedesReject() {
    assertThat(
            change(
                Chain.INPUT,
                "-P INPUT DROP",
                "-A INPUT -j ufw-before-logging-input",
                "-A INPUT -j ufw-before-input",
                "-A INPUT -j ufw-after-input",
                "-A INPUT -j ufw-after-logging-input",
                "-A INPUT -j ufw-reject-input"))
        .endsWith("-I INPUT 3 -j KONTIKI_HOST_INPUT\n");
  }

  @Test
  void movesJumpBeforeRejectAllRule() {
    assertThat(
            change(
                Chain.INPUT,
                "-P INPUT ACCEPT",
                "-A INPUT -i lo -j ACCEPT",
                "-A INPUT -j REJECT --reject-with icmp-host-prohibited",
                Chain.INPUT.jump(ClusterSlot.DEFAULT)))
        .endsWith("-D INPUT -j KONTIKI_HOST_INPUT\n-I INPUT 2 -j KONTIKI_HOST_INPUT\n");
  }

  @Test
  void keepsCorrectlyPlacedJump() {
    assertThat(change(Chain.INPUT, "-P INPUT DROP", Chain.INPUT.jump(ClusterSlot.DEFAULT)))
        .isEmpty();
  }

  @Test
  void firewalledHostForwardsNoExternalConnectionsToPods() {
    ClusterSpec machine = FirewallAdviceTest.MACHINE;
    List<String> guarded =
        HostFirewallAllowRules.rules(machine, IpFamily.IPV4, Chain.FORWARD, true);
    assertThat(guarded)
        .allMatch(rule ->
            rule.matches("-i cni0 .*|-s 10.244.0.0/16 -d 10.244.*|.*RELATED,ESTABLISHED -j.*"));
    // The supervisor distinguishes the variants by their number of rules.
    assertThat(HostFirewallAllowRules.rules(machine, IpFamily.IPV4, Chain.FORWARD, false))
        .contains("-d 10.244.0.0/16 -j ACCEPT")
        .hasSize(guarded.size() + 1);
    assertThat(
            HostFirewallAllowRules.change(
                ClusterSlot.DEFAULT,
                Chain.FORWARD,
                List.of("-P FORWARD DROP", Chain.FORWARD.jump(ClusterSlot.DEFAULT)),
                guarded,
                false))
        .startsWith(":KONTIKI_HOST_FORWARD")
        .doesNotContain("-I FORWARD");
  }

  @Test
  void noInputRuleAcceptsTrafficFromOtherHosts() {
    for (ClusterSpec spec : List.of(FirewallAdviceTest.UP, FirewallAdviceTest.MACHINE)) {
      assertThat(HostFirewallAllowRules.rules(spec, IpFamily.IPV4, Chain.INPUT, true))
          .isNotEmpty()
          .allMatch(rule -> rule.matches("-i (khost0|cni0) .*"))
          .noneMatch(rule -> rule.contains("2379"));
    }
  }
}
