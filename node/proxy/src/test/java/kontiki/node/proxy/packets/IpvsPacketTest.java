package kontiki.node.proxy.packets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyBuilder;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import kontiki.node.proxy.ProxyMode;
import kontiki.node.proxy.policy.PolicyTableBuilder;
import kontiki.node.proxy.rules.IpvsScheduler;
import kontiki.node.proxy.rules.IpvsVirtualServers;
import kontiki.node.proxy.rules.LoadBalancerInfo;
import kontiki.node.proxy.rules.NftFamily;
import kontiki.node.proxy.rules.NftablesTable;
import kontiki.node.proxy.rules.ServicePlan;
import kontiki.node.proxy.rules.ServicePortInfo;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.objects.network.PolicyPod;
import kontiki.orchestrator.objects.network.Protocol;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the Service contract in ipvs mode. If the host's kernel lacks IPVS, {@code
 * tests/tools/guests/guest-kernel-tests} runs it on one that has it.
 */
class IpvsPacketTest extends ServiceProxyContract {
  IpvsPacketTest() {
    super(ProxyMode.IPVS);
  }

  @BeforeAll
  static void requireIpvs() {
    Optional<String> missing = IpvsVirtualServers.missingRequirement();
    assumeTrue(missing.isEmpty(), () -> missing.orElse(""));
  }

  static String servers() throws Exception {
    return node().run("ipvsadm", "-Ln");
  }

  @Test
  void restoresExternallyModifiedServers() throws Exception {
    proxy.apply(plans(service(0, A)));
    assertThat(servers())
        .contains("127.96.0.80:80 rr", IpAddresses.withPort(ip(A.address()), 8080));
    node().run("ipvsadm", "--clear");
    proxy.verify();
    assertThat(tcp(lab.podB, SERVICE, 80)).startsWith("a ");
    proxy.remove();
    assertThat(servers()).doesNotContain("127.", "fd6b:");
  }

  @ParameterizedTest
  @ValueSource(strings = {"10.224.0.80", "172.96.0.80"})
  void separatesServicesWithSimilarClusterIps(String otherIp) throws Exception {
    ServicePortInfo other =
        new ServicePortInfo(
            "other/web/tcp/",
            Protocol.TCP,
            List.of(otherIp),
            List.of(),
            LoadBalancerInfo.NONE,
            80,
            0,
            new ServicePortInfo.TrafficPolicy(false, false, 0),
            List.of(B));
    proxy.apply(List.of(ServicePlan.of(service(0, A)), ServicePlan.of(other)));
    assertThat(lab.tcp(lab.podB, SERVICE, 80)).startsWith("a ");
    assertThat(lab.tcp(lab.podA, otherIp, 80)).startsWith("b ");
  }

  private void restartWith(IpvsScheduler scheduler) {
    proxy = ProxyMode.IPVS.proxy(node(), cidrs(), new NetnsSelectorProvider(lab.node), scheduler);
  }

  /** The guest's kernel has only some schedulers, so it covers both outcomes. */
  @ParameterizedTest
  @EnumSource
  void schedulerBalancesOrIsReportedMissing(IpvsScheduler scheduler) throws Exception {
    proxy.remove();
    Optional<String> missing = scheduler.missingRequirement(node(), List.of(family()));
    assertThat(servers()).doesNotContain("TCP");
    if (missing.isPresent()) {
      assertThat(missing.get()).contains("not found", "module ip_vs_" + scheduler.flagValue());
      assertThat(
              node()
                  .tryRun("ipvsadm", "-A", "-t", "127.0.0.2:1", "-s", scheduler.flagValue())
                  .isSuccess())
          .isFalse();
      return;
    }
    apply(service(0, A, REMOTE));
    restartWith(scheduler);
    apply(service(0, A, REMOTE));
    assertThat(servers().lines().filter(line -> line.startsWith("TCP")))
        .isNotEmpty()
        .allMatch(line -> line.split(" +")[2].equals(scheduler.flagValue()));
    Set<String> reached = responses(lab.podB, SERVICE, 80);
    switch (scheduler) {
      case RR, WRR, LC, WLC, MH -> assertThat(reached).hasSize(2);
      case SH, DH, FO -> assertThat(reached).hasSize(1);
      default -> assertThat(reached).isSubsetOf(ip("a 10.244.1.3"), ip("remote 10.244.1.3"));
    }
    if (scheduler != IpvsScheduler.DH) {
      boolean usedA = reached.contains(ip("a 10.244.1.3"));
      apply(service(0, usedA ? REMOTE : A));
      assertThat(responses(lab.podB, SERVICE, 80))
          .as("new connections avoid the draining endpoint")
          .containsExactly(ip(usedA ? "remote 10.244.1.3" : "a 10.244.1.3"));
    }
  }

  /**
   * IPVS takes a packet on the input hook and sends it on from there, bypassing the forward hook.
   */
  @Test
  void enforcesNetworkPoliciesOnIpvsTraffic() throws Exception {
    proxy(ProxyMode.IPVS).apply(plans(service(0, A)));
    assertThat(tcp(lab.podB, SERVICE, 80)).startsWith("a ");
    NetworkPolicy closed =
        new NetworkPolicyBuilder()
            .withNewMetadata()
            .withNamespace("default")
            .endMetadata()
            .withNewSpec()
            .withNewPodSelector()
            .endPodSelector()
            .withPolicyTypes("Ingress")
            .endSpec()
            .build();
    List<PolicyPod> pods =
        List.of(A, B).stream()
            .map(one -> new PolicyPod("default", Map.of(), "n1", ip(one.address()), List.of()))
            .toList();
    NftablesTable table =
        new NftablesTable(lab.nodeCommand("nft"), NftFamily.of(family()), PolicyTableBuilder.TABLE);
    table.apply(
        PolicyTableBuilder.of(
            List.of(closed),
            pods,
            Map.of("default", Map.of()),
            "n1",
            family() == IpFamily.IPV4 ? "10.244.1.0/24" : "fd00:10:244:1::/64",
            PolicyTableBuilder.FilterHook.POSTROUTING));
    try {
      assertThatThrownBy(() -> tcp(lab.podB, SERVICE, 80))
          .isInstanceOf(SocketTimeoutException.class);
      assertThat(tcp(lab.node, SERVICE, 80)).as("a node reaches its own pod").startsWith("a ");
    } finally {
      table.remove();
    }
  }
}
