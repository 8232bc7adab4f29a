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
import kontiki.node.proxy.ProxyMode;
import kontiki.node.proxy.policy.PolicyPod;
import kontiki.node.proxy.policy.PolicyTableBuilder;
import kontiki.node.proxy.program.NetworkNamespaceCommandRunner;
import kontiki.node.proxy.rules.IpvsVirtualServers;
import kontiki.node.proxy.rules.NftFamily;
import kontiki.node.proxy.rules.NftablesTable;
import kontiki.node.proxy.rules.ServiceProxyModeBackend;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Runs the Service contract in ipvs mode. If the host's kernel lacks IPVS, {@code
 * .ci/guest-kernel-tests} runs it on one that has it.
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

  private static String servers() throws Exception {
    return new NetworkNamespaceCommandRunner(lab.nodeCommand()).run("ipvsadm", "-Ln");
  }

  @Test
  void restoresExternallyModifiedServers() throws Exception {
    ServiceProxyModeBackend proxy = proxy(ProxyMode.IPVS);
    proxy.apply(plans(service(0, A)));
    assertThat(servers()).contains("127.96.0.80:80 rr", "10.244.1.2:8080");
    new NetworkNamespaceCommandRunner(lab.nodeCommand()).run("ipvsadm", "--clear");
    proxy.verify();
    assertThat(lab.tcp(lab.podB, SERVICE, 80)).startsWith("a ");
    proxy.remove();
    assertThat(servers()).doesNotContain("127.");
  }

  /**
   * IPVS takes a packet on the input hook and sends it on from there, bypassing the forward hook.
   */
  @Test
  void enforcesNetworkPoliciesOnIpvsTraffic() throws Exception {
    proxy(ProxyMode.IPVS).apply(plans(service(0, A)));
    assertThat(lab.tcp(lab.podB, SERVICE, 80)).startsWith("a ");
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
            .map(one -> new PolicyPod("default", Map.of(), "n1", one.address(), List.of()))
            .toList();
    NftablesTable table =
        new NftablesTable(lab.nodeCommand("nft"), NftFamily.IP, PolicyTableBuilder.TABLE);
    table.apply(
        PolicyTableBuilder.of(
            List.of(closed),
            pods,
            Map.of("default", Map.of()),
            "n1",
            "10.244.1.0/24",
            PolicyTableBuilder.FilterHook.POSTROUTING));
    try {
      assertThatThrownBy(() -> lab.tcp(lab.podB, SERVICE, 80))
          .isInstanceOf(SocketTimeoutException.class);
      assertThat(lab.tcp(lab.node, SERVICE, 80)).as("a node reaches its own pod").startsWith("a ");
    } finally {
      table.remove();
    }
  }
}
