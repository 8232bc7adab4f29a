package kontiki.node.proxy;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyBuilder;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import kontiki.node.proxy.policy.PolicyTableBuilder;
import kontiki.node.proxy.rules.ClusterCidrs;
import kontiki.node.proxy.rules.LoadBalancerInfo;
import kontiki.node.proxy.rules.ServiceEndpoint;
import kontiki.node.proxy.rules.ServiceNftTableBuilder;
import kontiki.node.proxy.rules.ServicePlan;
import kontiki.node.proxy.rules.ServicePortInfo;
import kontiki.orchestrator.objects.network.PolicyPod;
import kontiki.orchestrator.objects.network.Protocol;

/** A small example cluster's nftables rules, to check that a host's nft and kernel load them. */
public final class SampleNftRules {
  private static final String POD_CIDR = "10.244.0.0/24";
  private static final String POD = "10.244.0.2";

  private SampleNftRules() {}

  /**
   * Returns a script for {@code nft -f} with IPv4 Services of each type and a NetworkPolicy. It
   * replaces the proxy's tables, so load it only in a scratch network namespace.
   */
  public static String nftScript() {
    List<ServicePlan> services =
        List.of(service(1, 2, false), service(2, 100, false), service(3, 2, true));
    NetworkPolicy policy =
        new NetworkPolicyBuilder()
            .withNewMetadata()
            .withNamespace("default")
            .withName("sample")
            .endMetadata()
            .withNewSpec()
            .withNewPodSelector()
            .endPodSelector()
            .withPolicyTypes("Ingress", "Egress")
            .addNewIngress()
            .addNewFrom()
            .withNewPodSelector()
            .endPodSelector()
            .endFrom()
            .addNewPort()
            .withProtocol("TCP")
            .withNewPort(8080)
            .endPort()
            .endIngress()
            .endSpec()
            .build();
    return ServiceNftTableBuilder.of(
                services, new ClusterCidrs(POD_CIDR, "10.96.0.0/16", "10.96.0.10"))
            .replacement()
        + PolicyTableBuilder.of(
                List.of(policy),
                List.of(new PolicyPod("default", Map.of(), "node", POD, List.of())),
                Map.of("default", Map.of()),
                "node",
                POD_CIDR,
                PolicyTableBuilder.FilterHook.FORWARD)
            .replacement();
  }

  private static ServicePlan service(int number, int endpoints, boolean localWithAffinity) {
    return ServicePlan.of(
        new ServicePortInfo(
            "default/sample-" + number + "/tcp/",
            Protocol.TCP,
            List.of("10.96.0." + number),
            List.of(),
            new LoadBalancerInfo(List.of("192.0.2." + number), List.of("198.51.100.0/24")),
            80,
            30000 + number,
            new ServicePortInfo.TrafficPolicy(false, localWithAffinity, localWithAffinity ? 60 : 0),
            IntStream.range(2, 2 + endpoints)
                .mapToObj(
                    i -> new ServiceEndpoint("10.244.0." + i, 8080, i == 2, true, true, false))
                .toList()));
  }
}
