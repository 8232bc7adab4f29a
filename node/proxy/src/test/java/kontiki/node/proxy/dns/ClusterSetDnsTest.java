package kontiki.node.proxy.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClusterSetDnsTest {
  private static final String SUFFIX = ".shop.svc.clusterset.local";

  private final ClusterDnsZone zone =
      DnsFixtures.zone(
          imported("web", "10.96.0.7"),
          imported("db", "None"),
          DnsFixtures.WEB_SERVICE,
          DnsFixtures.external("alias", "web" + SUFFIX));

  private static ServiceDnsInfo imported(String name, String clusterIp) {
    var service =
        new ServiceBuilder()
            .withNewMetadata()
            .withNamespace("shop")
            .withName("derived-" + name)
            .addToLabels("multicluster.kubernetes.io/service-name", name)
            .endMetadata()
            .withNewSpec()
            .withClusterIP(clusterIp)
            .endSpec()
            .build();
    var slices =
        Stream.of(1, 2)
            .map(number ->
                new EndpointSliceBuilder()
                    .withNewMetadata()
                    .addToLabels("multicluster.kubernetes.io/source-cluster", "c" + number)
                    .endMetadata()
                    .addNewPort()
                    .withName("sql")
                    .withPort(5432)
                    .endPort()
                    .addNewEndpoint()
                    .withAddresses("10.0.0." + number)
                    .withHostname("db-0")
                    .endEndpoint()
                    .build())
            .toList();
    return ServiceDnsTranslator.translate(service, slices).result().orElseThrow();
  }

  private DnsResponse lookup(String name, int type) {
    return zone.lookup(DnsName.of(name), type).orElseThrow();
  }

  private void assertAddresses(String name, String... expected) {
    DnsResponse response = lookup(name, DnsRecordData.A);
    assertThat(response.code()).isEqualTo(DnsResponse.Code.NOERROR);
    assertThat(
            response.answers().stream()
                .map(DnsRecord::data)
                .filter(data -> data.type() == DnsRecordData.A))
        .containsExactlyElementsOf(
            Stream.of(expected).map(DnsFixtures::address).map(DnsRecordData.Address::new).toList());
  }

  @Test
  void resolvesImportsAndTheirHosts() {
    assertAddresses("WEB" + SUFFIX, "10.96.0.7");
    assertAddresses("alias.default.svc.cluster.local", "10.96.0.7");
    assertAddresses("db" + SUFFIX, "10.0.0.1", "10.0.0.2");
    assertAddresses("db-0.c2.db" + SUFFIX, "10.0.0.2");
    assertAddresses("c2.db" + SUFFIX);
  }

  @Test
  void srvTargetsIncludeTheCluster() {
    assertThat(lookup("_sql._tcp.db" + SUFFIX, DnsRecordData.SRV).answers())
        .extracting(DnsRecord::data)
        .containsExactly(
            new DnsRecordData.Srv(0, 100, 5432, DnsName.of("db-0.c1.db" + SUFFIX)),
            new DnsRecordData.Srv(0, 100, 5432, DnsName.of("db-0.c2.db" + SUFFIX)));
  }

  @Test
  void keepsTheTwoDomainsSeparate() {
    for (String name :
        List.of("web.shop.svc.cluster.local", "derived-web" + SUFFIX, "db-0.db" + SUFFIX)) {
      assertThat(lookup(name, DnsRecordData.A).code())
          .as(name)
          .isEqualTo(DnsResponse.Code.NXDOMAIN);
    }
    for (String name : List.of("web.default.svc.clusterset.local", "svc.clusterset.local")) {
      assertThat(zone.lookup(DnsName.of(name), DnsRecordData.A))
          .as("%s is forwarded", name)
          .isEmpty();
    }
  }
}
