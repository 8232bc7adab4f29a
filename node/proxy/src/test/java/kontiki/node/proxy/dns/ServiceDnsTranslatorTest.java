package kontiki.node.proxy.dns;

import static kontiki.node.proxy.dns.DnsFixtures.address;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import kontiki.node.proxy.PerServiceCache;
import kontiki.node.proxy.dns.ServiceDnsInfo.Host;
import kontiki.node.proxy.dns.ServiceDnsInfo.Port;
import kontiki.node.proxy.input.ProxySkippedObjectWarning;
import kontiki.node.proxy.input.ServiceProxyInputResult;
import org.junit.jupiter.api.Test;

class ServiceDnsTranslatorTest {

  private static ServiceBuilder service(String clusterAddress) {
    return new ServiceBuilder()
        .withNewMetadata()
        .withNamespace("default")
        .withName("db")
        .endMetadata()
        .withNewSpec()
        .withClusterIP(clusterAddress)
        .addNewPort()
        .withName("SQL")
        .withPort(5432)
        .endPort()
        .endSpec();
  }

  private static EndpointSlice slice(String type, String first, String second) {
    return new EndpointSliceBuilder()
        .withNewMetadata()
        .withNamespace("default")
        .withName("db-" + type)
        .addToLabels("kubernetes.io/service-name", "db")
        .endMetadata()
        .withAddressType(type)
        .addNewPort()
        .withName("sql")
        .withProtocol("TCP")
        .withPort(15432)
        .endPort()
        .addNewEndpoint()
        .withAddresses(first)
        .withHostname("db-0")
        .endEndpoint()
        .addNewEndpoint()
        .withAddresses(second)
        .withNewConditions()
        .withReady(false)
        .endConditions()
        .endEndpoint()
        .build();
  }

  private static ServiceDnsInfo only(Service service, EndpointSlice... slices) {
    List<ServiceDnsInfo> all = translate(List.of(service), List.of(slices));
    assertThat(all).hasSize(1);
    return all.getFirst();
  }

  @Test
  void publishesReadyEndpointsOfBothFamilies() {
    ServiceDnsInfo names =
        only(
            service("None").build(),
            slice("IPv4", "10.244.1.2", "10.244.1.3"),
            slice("IPv6", "fd00::2", "fd00::3"),
            slice("FQDN", "a.example.com", "b.example.com"));
    List<Port> ports = List.of(new Port("sql", "tcp", 15432));
    assertThat(names.isHeadless()).isTrue();
    assertThat(names.ports()).containsExactly(new Port("sql", "tcp", 5432));
    assertThat(names.hosts())
        .containsExactly(
            new Host("db-0", address("10.244.1.2"), ports, false),
            new Host("db-0", address("fd00::2"), ports, false));
  }

  @Test
  void honorsPublishNotReadyAddresses() {
    Service service =
        service("None").editSpec().withPublishNotReadyAddresses(true).endSpec().build();
    assertThat(only(service, slice("IPv4", "10.244.1.2", "10.244.1.3")).hosts())
        .extracting(Host::hostname)
        .containsExactly("db-0", "10-244-1-3");
  }

  @Test
  void usesClusterIpsOfService() {
    assertThat(only(service("10.96.0.80").build()).addresses())
        .containsExactly(address("10.96.0.80"));
    Service both =
        service("10.96.0.80").editSpec().withClusterIPs("10.96.0.80", "fd00::80").endSpec().build();
    assertThat(only(both).addresses()).containsExactly(address("10.96.0.80"), address("fd00::80"));
  }

  @Test
  void externalNameServiceHasOnlyCname() {
    Service external =
        service("10.96.0.80")
            .editSpec()
            .withType("ExternalName")
            .withExternalName("www.example.com")
            .endSpec()
            .build();
    ServiceDnsInfo names = only(external);
    assertThat(names.externalName()).contains(DnsName.of("www.example.com"));
    assertThat(names.addresses()).isEmpty();
  }

  @Test
  void skipsInvalidValues() {
    Service external =
        service("None")
            .editSpec()
            .withType("ExternalName")
            .withExternalName("a".repeat(64) + ".example.com")
            .endSpec()
            .build();
    assertThat(only(external).externalName()).isEmpty();
    assertThat(only(service("10.96.0.300").build()).addresses()).isEmpty();
    EndpointSlice slice = slice("IPv4", "10.244.1.256", "10.244.1.3");
    slice.getEndpoints().getLast().getConditions().setReady(true);
    slice.getEndpoints().getLast().setHostname("a.b");
    assertThat(only(service("None").build(), slice).hosts())
        .extracting(Host::hostname)
        .containsExactly("10-244-1-3");
  }

  @Test
  void invalidServiceDoesNotAffectOthers() {
    Service broken =
        service("10.96.0.81").editSpec().editFirstPort().withPort(null).endPort().endSpec().build();
    assertThat(translate(List.of(broken, service("10.96.0.80").build()), List.of())).hasSize(1);
    assertThat(ServiceDnsTranslator.translate(broken, List.of()).problems())
        .extracting(ProxySkippedObjectWarning::object)
        .containsExactly(broken);
  }

  @Test
  void limitsEndpointsAndPorts() {
    EndpointSlice slice = slice("IPv4", "10.244.1.2", "10.244.1.3");
    slice.setPorts(
        Collections.nCopies(ServiceDnsTranslator.MAX_SLICE_PORTS + 1, slice.getPorts().getFirst()));
    slice.setEndpoints(
        Collections.nCopies(ServiceDnsTranslator.MAX_HOSTS + 1, slice.getEndpoints().getFirst()));
    ServiceProxyInputResult<Optional<ServiceDnsInfo>> names =
        ServiceDnsTranslator.translate(service("None").build(), List.of(slice));
    List<Host> hosts = names.result().orElseThrow().hosts();
    assertThat(hosts).hasSize(ServiceDnsTranslator.MAX_HOSTS);
    assertThat(hosts.getFirst().ports()).hasSize(ServiceDnsTranslator.MAX_SLICE_PORTS);
    assertThat(names.problems()).hasSize(2);
  }

  private static List<ServiceDnsInfo> translate(
      List<Service> services, List<EndpointSlice> slices) {
    return new PerServiceCache<>(ServiceDnsTranslator::translate)
        .of(services, slices).stream().flatMap(one -> one.result().stream()).toList();
  }
}
