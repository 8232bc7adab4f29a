package kontiki.node.proxy.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kontiki.orchestrator.objects.ComposeMetadata;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AliasDnsTest {
  private static final ClusterDnsZone ZONE =
      DnsFixtures.zone(
          Stream.of(
                  service("shop", "b-db", "10.96.0.9", "app_db"),
                  service("shop", "app-db", "10.96.0.1", "app_db,not valid,search.index"),
                  service("com", "web", "10.96.0.2", "app_db,www.example,app_db.shop"),
                  new ServiceBuilder(service("com", "a-link", "", "app_db,peer_db"))
                      .withNewSpec()
                      .withType("ExternalName")
                      .withExternalName("app-db.shop.svc.cluster.local")
                      .endSpec()
                      .build())
              .map(service ->
                  ServiceDnsTranslator.translate(service, List.of()).result().orElseThrow())
              .toArray(ServiceDnsInfo[]::new));

  private static Service service(String namespace, String name, String address, String aliases) {
    ServiceBuilder service = new ServiceBuilder().withNewSpec().withClusterIP(address).endSpec();
    return service
        .withNewMetadata()
        .withNamespace(namespace)
        .withName(name)
        .addToAnnotations(ComposeMetadata.ALIASES, aliases)
        .endMetadata()
        .build();
  }

  @ParameterizedTest
  @CsvSource({
    "App_DB.shop, 10.96.0.1",
    "search.index.shop, 10.96.0.1",
    "app_db.com, 10.96.0.2",
    "peer_db.com, 10.96.0.1"
  })
  void resolvesAnAliasOfTheNamespace(String name, String address) {
    assertThat(lookup(name + ".alias").answers().getLast().data())
        .isEqualTo(new DnsRecordData.Address(DnsFixtures.address(address)));
  }

  /** The first four are what pods of the namespace shop try for www.example.com. */
  @ParameterizedTest
  @CsvSource({
    "www.example.com.shop.alias",
    "www.example.com.shop.svc",
    "www.example.com.svc",
    "www.example.com",
    "www.example.shop.alias",
    "index.shop.alias",
    "alias"
  })
  void anAliasAffectsNoOtherName(String name) {
    assertThat(lookup(name).code()).isEqualTo(DnsResponse.Code.NXDOMAIN);
  }

  @Test
  void limitsTheAliasesOfAService() {
    String names =
        IntStream.rangeClosed(0, ComposeMetadata.MAX_ALIASES)
            .mapToObj(i -> "a_" + i)
            .collect(Collectors.joining(","));
    var translated = ServiceDnsTranslator.translate(service("shop", "a", "None", names), List.of());
    assertThat(translated.result().orElseThrow().aliases()).hasSize(ComposeMetadata.MAX_ALIASES);
    assertThat(translated.problems()).hasSize(1);
  }

  private static DnsResponse lookup(String name) {
    return ZONE.lookup(DnsName.of(name + ".cluster.local"), DnsRecordData.A).orElseThrow();
  }
}
