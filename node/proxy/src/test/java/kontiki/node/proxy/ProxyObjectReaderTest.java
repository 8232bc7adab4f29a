package kontiki.node.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import java.util.List;
import kontiki.node.proxy.network.PodNetworkPlan.NodeNetwork;
import kontiki.node.proxy.rules.ClusterCidrs;
import kontiki.node.proxy.rules.ServiceEndpoint;
import kontiki.node.proxy.rules.ServicePortInfo;
import kontiki.orchestrator.objects.network.Protocol;
import org.junit.jupiter.api.Test;

class ProxyObjectReaderTest {

  private static ServiceBuilder service(String name) {
    return new ServiceBuilder()
        .withNewMetadata()
        .withNamespace("default")
        .withName(name)
        .endMetadata()
        .withNewSpec()
        .withType("NodePort")
        .withClusterIP("10.96.0.80")
        .withClusterIPs("10.96.0.80", "fd00::80")
        .addNewPort()
        .withName("http")
        .withPort(80)
        .withNodePort(30080)
        .endPort()
        .addNewPort()
        .withName("dns")
        .withPort(53)
        .withProtocol("UDP")
        .endPort()
        .endSpec();
  }

  private static EndpointSlice slice(String service, String suffix, String type) {
    return new EndpointSliceBuilder()
        .withNewMetadata()
        .withNamespace("default")
        .withName(service + "-" + suffix)
        .addToLabels("kubernetes.io/service-name", service)
        .endMetadata()
        .withAddressType(type)
        .addNewPort()
        .withName("http")
        .withPort(8080)
        .withProtocol("TCP")
        .endPort()
        .addNewPort()
        .withName("dns")
        .withPort(5353)
        .withProtocol("UDP")
        .endPort()
        .addNewEndpoint()
        .withAddresses(type.equals("IPv6") ? "fd00::2" : "10.244.1.2")
        .withNodeName("kn1")
        .endEndpoint()
        .addNewEndpoint()
        .withAddresses(type.equals("IPv6") ? "fd00::2" : "10.244.2.2")
        .withNodeName("kn2")
        .withNewConditions()
        .withReady(false)
        .withServing(true)
        .withTerminating(true)
        .endConditions()
        .endEndpoint()
        .build();
  }

  @Test
  void matchesEndpointsByPortNameAndProtocol() {
    List<ServicePortInfo> ports =
        ProxyObjectReader.servicePorts(
            List.of(service("web").build()),
            List.of(slice("web", "a", "IPv4"), slice("web", "b", "IPv6"), slice("x", "a", "IPv4")),
            "kn1");
    assertThat(ports)
        .extracting(ServicePortInfo::id)
        .containsExactly(
            "default/web/tcp/http",
            "default/web/udp/dns",
            "default/web/tcp/http",
            "default/web/udp/dns");
    ServicePortInfo http = ports.getFirst();
    assertThat(http.clusterAddresses()).containsExactly("10.96.0.80");
    assertThat(http.nodePort()).isEqualTo(30080);
    assertThat(http.endpoints())
        .containsExactly(
            new ServiceEndpoint("10.244.1.2", 8080, true, true, true, false),
            new ServiceEndpoint("10.244.2.2", 8080, false, false, true, true));
    assertThat(ports.getLast().clusterAddresses()).containsExactly("fd00::80");
    assertThat(ports.getLast().endpoints())
        .extracting(ServiceEndpoint::address)
        .containsOnly("fd00::2");
    assertThat(ports.getLast().protocol()).isEqualTo(Protocol.UDP);
    assertThat(ports.getLast().endpoints()).extracting(ServiceEndpoint::port).containsOnly(5353);
  }

  @Test
  void skipsServicesWithoutClusterIpOrForAnotherProxy() {
    Service headless = service("a").editSpec().withClusterIP("None").endSpec().build();
    Service external = service("b").editSpec().withType("ExternalName").endSpec().build();
    Service other =
        service("c")
            .editMetadata()
            .addToLabels("service.kubernetes.io/service-proxy-name", "x")
            .endMetadata()
            .build();
    assertThat(ProxyObjectReader.servicePorts(List.of(headless, external, other), List.of(), "kn1"))
        .isEmpty();
  }

  @Test
  void affinityUsesApiDefaultTimeout() {
    Service sticky = service("a").editSpec().withSessionAffinity("ClientIP").endSpec().build();
    assertThat(ProxyObjectReader.servicePorts(List.of(sticky), List.of(), "kn1"))
        .allMatch(port -> port.policy().affinitySeconds() == 10_800);
  }

  @Test
  void readsPodCidrAndInternalIpOfNode() {
    Node node =
        new NodeBuilder()
            .withNewMetadata()
            .withName("kn1")
            .addToAnnotations("kontiki.io/wireguard", "key signature")
            .endMetadata()
            .withNewSpec()
            .withPodCIDR("10.244.1.0/24")
            .endSpec()
            .withNewStatus()
            .addNewAddress()
            .withType("Hostname")
            .withAddress("kn1")
            .endAddress()
            .addNewAddress()
            .withType("InternalIP")
            .withAddress("10.200.0.11")
            .endAddress()
            .endStatus()
            .build();
    Node fresh = new NodeBuilder().withNewMetadata().withName("kn2").endMetadata().build();
    assertThat(
            new NodeNetworkConflictResolver(
                    "kn1", ClusterCidrs.all("10.244.0.0/16", "10.96.0.0/16", ""))
                .accept(List.of(node, fresh), List.of())
                .result())
        .containsExactly(
            new NodeNetwork(
                "kn1", List.of("10.244.1.0/24"), List.of("10.200.0.11"), "key signature"),
            new NodeNetwork("kn2", List.of(), List.of(), ""));
  }
}
