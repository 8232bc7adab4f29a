package kontiki.integration.tenants;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import kontiki.node.proxy.network.PodNetworkPlan.NodeNetwork;
import kontiki.node.proxy.policy.PolicyEnforcementScope;
import kontiki.node.proxy.policy.PolicyNode;
import kontiki.node.proxy.policy.PolicyPlanner;
import kontiki.node.proxy.policy.PolicyTableBuilder;
import kontiki.node.proxy.rules.NftRuleSet;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.objects.network.PolicyPeerIndex;
import kontiki.orchestrator.objects.network.PolicyPod;

class NetworkPolicyIsolationTest extends NamespaceIsolationProperty {
  private final FirewallRuleValidator check = new FirewallRuleValidator();

  @Override
  String examples(String namespace) {
    return """
    apiVersion: v1
    kind: Pod
    metadata: {name: web, labels: {app: web}}
    spec:
      nodeName: n1
      containers: [{name: web, image: web, ports: [{name: http, containerPort: 8080}]}]
    status: {podIPs: [{ip: 10.244.1.%1$d}, {ip: "fd00:1::%1$d"}]}
    ---
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata: {name: in}
    spec:
      podSelector: {matchLabels: {app: web}}
      ingress:
      - from:
        - podSelector: {matchExpressions: [{key: app, operator: In, values: [web]}]}
        - namespaceSelector: {matchLabels: {name: kube-system}}
        - ipBlock: {cidr: 172.16.0.0/12, except: [172.16.1.0/24, 172.16.1.128/25]}
        ports: [{port: http}, {port: 80, endPort: 90}, {protocol: UDP, port: 53}]
    ---
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata: {name: out}
    spec:
      podSelector: {}
      policyTypes: [Egress]
      egress:
      - to: [{podSelector: {}}]
        ports: [{port: http}]
      - to:
        - ipBlock: {cidr: "::/0", except: ["fd00::/8"]}
        - ipBlock: {cidr: 0.0.0.0/0, except: [10.0.0.0/8]}
        ports: [{protocol: SCTP}, {port: 443}, {port: 8443, endPort: 8443}]
    """
        .formatted(namespace.equals(TENANT) ? 2 : 3);
  }

  @Override
  List<String> words() {
    return List.of("::ffff:172.16.0.0/108", "172.16.3.7/16", "FD00:0::1/64", "255.255.255.255/32");
  }

  @Override
  int attempts() {
    return 80;
  }

  @Override
  Object plan(Snapshot objects) throws IOException {
    List<Object> result = new ArrayList<>();
    List<NetworkPolicy> policies = objects.of(NetworkPolicy.class);
    for (String range : List.of("10.244.1.0/24", "fd00:1::/64")) {
      IpFamily family = IpFamily.of(range);
      List<PolicyPod> pods =
          objects.of(Pod.class).stream()
              .flatMap(pod -> PolicyPod.of(pod, family).stream())
              .toList();
      NodeNetwork gateway =
          new NodeNetwork("n1", List.of(range), List.of("10.200.0.11", "fd00::11"), "");
      PolicyPeerIndex peers =
          new PolicyPeerIndex(
              family, pods, Map.of("kube-system", Map.of("name", "kube-system")), List.of(gateway));
      PolicyNode node =
          new PolicyNode(
              "n1",
              range,
              "10.96.0.10",
              PolicyTableBuilder.FilterHook.FORWARD,
              PolicyEnforcementScope.POD_CIDR);
      NftRuleSet rules = new PolicyPlanner().plan(policies, peers, node).result();
      check.nft(rules);
      // Sets are named by their content, so equal rules mean equal sets.
      rules.chains().entrySet().stream()
          .filter(chain -> chain.getKey().endsWith("/" + BYSTANDER))
          .forEach(result::add);
      rules.maps().values().stream()
          .flatMap(map -> map.elements().entrySet().stream())
          .filter(verdict -> verdict.getValue().endsWith("/" + BYSTANDER))
          .forEach(result::add);
    }
    return result;
  }
}
