package kontiki.integration.tenants;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.node.proxy.PerServiceCache;
import kontiki.node.proxy.dns.ClusterDnsZone;
import kontiki.node.proxy.dns.DnsName;
import kontiki.node.proxy.dns.DnsRecordData;
import kontiki.node.proxy.dns.DnsResponse;
import kontiki.node.proxy.dns.ServiceDnsTranslator;
import kontiki.orchestrator.objects.network.IpAddressParser;

class DnsIsolationTest extends NamespaceIsolationProperty {
  private static final ClusterDnsZone.Config PLACE =
      new ClusterDnsZone.Config(
          DnsName.of("cluster.local"),
          InetAddress.ofLiteral("10.96.0.10"),
          List.of(
              IpAddressParser.requireCidr("10.96.0.0/16"),
              IpAddressParser.requireCidr("10.244.0.0/16")));

  @Override
  String examples(String namespace) {
    return """
    apiVersion: v1
    kind: Service
    metadata: {name: web}
    spec: {clusterIP: 10.96.7.%1$d, ports: [{name: http, port: 80}]}
    ---
    apiVersion: v1
    kind: Service
    metadata: {name: alias}
    spec: {type: ExternalName, externalName: web.%2$s.svc.cluster.local}
    ---
    apiVersion: v1
    kind: Service
    metadata: {name: db}
    spec: {clusterIP: None, publishNotReadyAddresses: true, ports: [{name: http, port: 80}]}
    ---
    apiVersion: discovery.k8s.io/v1
    kind: EndpointSlice
    metadata: {name: db, labels: {kubernetes.io/service-name: db}}
    addressType: IPv4
    ports: [{name: http, port: 8080}]
    endpoints: [{addresses: [10.244.1.%1$d], hostname: db-0}, {addresses: [10.244.2.3]}]
    ---
    apiVersion: discovery.k8s.io/v1
    kind: EndpointSlice
    metadata: {name: names, labels: {kubernetes.io/service-name: db}}
    addressType: FQDN
    endpoints: [{addresses: [db.example.com], hostname: far}]
    """
        .formatted(namespace.equals(TENANT) ? 2 : 3, namespace);
  }

  @Override
  List<String> words() {
    return List.of(
        "alias.tenant.svc.cluster.local", "a".repeat(64) + ".example.com", "example.com.");
  }

  @Override
  Object plan(Snapshot objects) {
    ClusterDnsZone zone =
        new ClusterDnsZone(
            PLACE,
            new PerServiceCache<>(ServiceDnsTranslator::translate)
                .of(objects.of(Service.class), objects.of(EndpointSlice.class)).stream()
                    .flatMap(one -> one.result().stream())
                    .toList());
    assertThat(records(zone, TENANT, 2)).allMatch(Optional::isPresent);
    // The tenant's example already lists one of the bystander's endpoints.
    List<Optional<DnsResponse>> responses = records(zone, BYSTANDER, 3);
    assertThat(responses.toString()).doesNotContain(TENANT);
    return responses;
  }

  private static List<Optional<DnsResponse>> records(
      ClusterDnsZone zone, String namespace, int host) {
    Stream<String> forward =
        Stream.of("web", "alias", "db", "db-0.db", "_http._tcp.db", "_http._tcp.web")
            .map(name -> name + "." + namespace + ".svc.cluster.local");
    Stream<String> reverse =
        Stream.of("7.96.10", "1.244.10", "2.244.10").map(net -> host + "." + net + ".in-addr.arpa");
    return Stream.concat(forward, reverse)
        .flatMap(name ->
            Stream.of(DnsRecordData.A, DnsRecordData.SRV, DnsRecordData.PTR, DnsRecordData.ANY)
                .map(type -> zone.lookup(DnsName.of(name), type)))
        .toList();
  }
}
