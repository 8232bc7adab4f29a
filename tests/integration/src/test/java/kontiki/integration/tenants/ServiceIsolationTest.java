package kontiki.integration.tenants;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import kontiki.node.proxy.ServicePlanner;
import kontiki.node.proxy.rules.ClusterCidrs;
import kontiki.node.proxy.rules.IptablesRules;
import kontiki.node.proxy.rules.NftRuleSet;
import kontiki.node.proxy.rules.ServiceNftTableBuilder;
import kontiki.node.proxy.rules.ServicePlan;
import kontiki.orchestrator.api.value.IpFamily;
import org.junit.jupiter.api.Tag;

@Tag("long")
class ServiceIsolationTest extends NamespaceIsolationProperty {
  private static final ClusterCidrs CIDRS =
      new ClusterCidrs("10.244.0.0/16", "10.96.0.0/16", "10.96.0.10");

  private final FirewallRuleValidator check = new FirewallRuleValidator();

  @Override
  String examples(String namespace) {
    return """
    apiVersion: v1
    kind: Service
    metadata: {name: web}
    spec:
      type: LoadBalancer
      clusterIP: 10.96.7.%1$d
      externalIPs: [198.51.100.%1$d%2$s]
      loadBalancerSourceRanges: [10.0.0.0/8, 192.168.0.0/16]
      sessionAffinity: ClientIP
      sessionAffinityConfig: {clientIP: {timeoutSeconds: 60}}
      ports:
      - {name: http, port: 80, nodePort: 3010%1$d}
      - {name: dns, port: 53, protocol: UDP, nodePort: 3020%1$d}
    status: {loadBalancer: {ingress: [{ip: 192.0.2.%1$d}]}}
    ---
    apiVersion: discovery.k8s.io/v1
    kind: EndpointSlice
    metadata: {name: web, labels: {kubernetes.io/service-name: web}}
    addressType: IPv4
    ports: [{name: http, port: 8080}, {name: dns, port: 5353, protocol: UDP}]
    endpoints:
    - {addresses: [10.244.1.%1$d], nodeName: n1, hints: {forZones: [{name: a}]}}
    - {addresses: [10.244.2.%1$d], conditions: {ready: false, serving: true, terminating: true}}
    """
        .formatted(
            namespace.equals(TENANT) ? 2 : 3,
            namespace.equals(TENANT) ? ", 10.96.7.3, 192.0.2.3, 198.51.100.3" : "");
  }

  @Override
  List<String> words() {
    return List.of(
        "10.0.0.0/8\r", " 10.1.2.3/16", "::ffff:10.96.7.3", "Local", "SCTP", "None", "NodePort");
  }

  @Override
  int attempts() {
    return 80;
  }

  @Override
  Object plan(Snapshot objects) throws IOException {
    // The tenant's example already claims the bystander's addresses.
    List<Service> services = objects.of(Service.class);
    List<Service> own =
        services.stream()
            .filter(one -> BYSTANDER.equals(one.getMetadata().getNamespace()))
            .toList();
    List<EndpointSlice> slices = objects.of(EndpointSlice.class);
    List<String> rules = rules(services, slices);
    assertThat(rules).isEqualTo(rules(own, slices));
    return rules;
  }

  private List<String> rules(List<Service> services, List<EndpointSlice> slices)
      throws IOException {
    List<ServicePlan> plans =
        new ServicePlanner("n1", List.of(CIDRS))
            .plans(services, slices, List.of()).result().stream()
                .filter(plan -> plan.service().family() == IpFamily.IPV4)
                .toList();
    NftRuleSet nft = ServiceNftTableBuilder.of(plans, CIDRS);
    check.nft(nft);
    String iptables = iptables(plans);
    check.run(iptables, "iptables-restore", "--test");
    // Returns every line that names the bystander or one of its addresses.
    return Stream.concat(nft.replacement().lines(), iptables.lines())
        .map(line -> line.strip().replaceFirst(",$", ""))
        .filter(line ->
            line.matches(".*(-|\")" + BYSTANDER + "/web/.*")
                || line.matches(
                    "(-A \\S+ -d )?(10.96.7.3 . tcp . 80|(198.51.100|192.0.2).3 (. tcp . 80|-p"
                        + " tcp --dport 80)) .*"))
        .sorted()
        .toList();
  }

  private static String iptables(List<ServicePlan> plans) {
    StringBuilder text = new StringBuilder();
    IptablesRules.of(plans, CIDRS)
        .forEach((table, chains) -> {
          text.append("*" + table + "\n");
          chains.keySet().forEach(chain -> text.append(":" + chain + " - [0:0]\n"));
          chains.forEach((chain, rules) ->
              rules.forEach(rule -> text.append("-A " + chain + " " + rule + "\n")));
          text.append("COMMIT\n");
        });
    return text.toString();
  }
}
