package kontiki.node.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import kontiki.node.proxy.input.ProxySkippedObjectWarning;
import kontiki.node.proxy.input.ServiceProxyInputResult;
import kontiki.node.proxy.program.NetworkNamespaceCommandRunner;
import kontiki.node.proxy.rules.ClusterCidrs;
import kontiki.node.proxy.rules.NftablesProxy;
import kontiki.node.proxy.rules.ServiceEndpoint;
import kontiki.node.proxy.rules.ServicePlan;
import kontiki.node.proxy.rules.ServicePortInfo;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.client.Json;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that one Service cannot break another. The plans are the same in every proxy mode. */
class ServicePlannerTest {
  static final List<ClusterCidrs> RANGES =
      ClusterCidrs.all("10.244.0.0/16", "10.96.0.0/16", "169.100.0.10");
  private static final String POOL = "'conditions': [{'type': 'kontiki.io/AddressFromPool'}], ";

  private final List<Service> services = new ArrayList<>();
  private final List<EndpointSlice> slices = new ArrayList<>();
  private final Node node =
      read(
          "{'metadata': {'name': 'n1'}, 'status': {'addresses': [{'type': 'InternalIP', 'address':"
              + " '10.200.0.11'}]}}",
          Node.class);

  static <T> T read(String text, Class<T> type) {
    return Json.read(text.replace('\'', '"').getBytes(UTF_8), type);
  }

  /** Adds a Service that is newer than the others, in its own namespace. */
  private Service add(String namespace, int port, String spec, String status) {
    int number = services.size() + 10;
    Service service =
        read(
            """
            {'metadata': {'namespace': '%s', 'name': 'web', 'creationTimestamp': '20%d'},
             'spec': {%s 'type': 'LoadBalancer', 'clusterIP': '10.96.0.%d',
                      'ports': [{'port': %d, 'nodePort': 300%d}]}, 'status': {%s}}
            """
                .formatted(namespace, number, spec, number, port, number, status),
            Service.class);
    services.addFirst(service);
    return service;
  }

  private static String balancer(String address) {
    return "'loadBalancer': {'ingress': [{'ip': '" + address + "'}]}";
  }

  private static String external(String address) {
    return "'externalIPs': ['" + address + "'],";
  }

  private EndpointSlice addSlice(Service service, String type, List<String> addresses) {
    EndpointSliceBuilder slice =
        new EndpointSliceBuilder()
            .withNewMetadata()
            .withNamespace(service.getMetadata().getNamespace())
            .withName("s" + slices.size())
            .addToLabels("kubernetes.io/service-name", service.getMetadata().getName())
            .endMetadata()
            .withAddressType(type)
            .addNewPort()
            .withPort(6443)
            .endPort();
    addresses.forEach(address -> slice.addNewEndpoint().withAddresses(address).endEndpoint());
    slices.add(slice.build());
    return slices.getLast();
  }

  private ServiceProxyInputResult<List<ServicePlan>> plan() {
    return new ServicePlanner("n1", RANGES).plans(services, slices, List.of(node));
  }

  private ServicePortInfo port(String namespace) {
    return plan().result().stream()
        .map(ServicePlan::service)
        .filter(port -> port.id().startsWith(namespace + "/"))
        .findFirst()
        .orElseThrow();
  }

  private List<String> problems() {
    return plan().problems().stream()
        .map(one -> one.object().getMetadata().getNamespace() + " " + one.reason())
        .toList();
  }

  @Test
  void parsesSourceRangesAndDropsNestedOnes() {
    add(
        "a",
        80,
        "'loadBalancerSourceRanges': ['10.0.0.0/8\\r', ' 10.1.2.3/16', '::ffff:1.2.3.4/120'],",
        balancer("192.0.2.1"));
    assertThat(port("a").loadBalancer().sourceRanges()).containsExactly("1.2.3.0/24", "10.0.0.0/8");
    assertThat(problems()).isEmpty();
  }

  @Test
  void honorsSourceRangeAnnotation() {
    add("a", 80, "", balancer("192.0.2.1"))
        .getMetadata()
        .setAnnotations(
            Map.of(
                "service.beta.kubernetes.io/load-balancer-source-ranges", "1.0.0.0/8, 3.0.0.0/8"));
    assertThat(port("a").loadBalancer().sourceRanges()).containsExactly("1.0.0.0/8", "3.0.0.0/8");
  }

  @Test
  void invalidSourceRangeBlocksLoadBalancer() {
    add(
        "a",
        80,
        "'loadBalancerSourceRanges': ['10.0.0.0/8', '0.0.0.0/0 }'],",
        balancer("192.0.2.1"));
    assertThat(port("a").loadBalancer().addresses()).isEmpty();
    assertThat(problems()).containsExactly("a InvalidSourceRanges");
  }

  /** CVE-2020-8554, for the addresses that the cluster knows. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "10.96.0.10",
        "::ffff:10.96.0.10",
        "10.96.9.9",
        "10.244.3.4",
        "169.100.0.10",
        "10.200.0.1",
        "192.0.2.1",
        "192.0.2.100",
        "127.0.0.1",
        "192.0.2.9 accept"
      })
  void otherNamespaceCannotTakeAddress(String address) {
    add("default", 443, "", "").getMetadata().setName("kubernetes");
    addSlice(services.getFirst(), "IPv4", List.of("10.200.0.1"));
    Service gateway = add("kube-system", 443, external("192.0.2.100"), "");
    gateway.getMetadata().setName("kontiki-gateway");
    gateway.getSpec().setClusterIP("None");
    add("by-spec", 81, external(address), "");
    add("by-status", 82, "", balancer(address));
    add("owner", 80, "", POOL + balancer("192.0.2.1"));
    assertThat(port("by-spec").externalAddresses()).isEmpty();
    assertThat(port("by-status").loadBalancer().addresses()).isEmpty();
    assertThat(port("owner").loadBalancer().addresses()).containsExactly("192.0.2.1");
    assertThat(problems())
        .containsExactlyInAnyOrder("by-spec AddressRejected", "by-status AddressRejected");
  }

  @Test
  void oldestServiceGetsEachPortOfExternalIp() {
    add("z-old", 80, external("192.0.2.1"), "");
    add("a-young", 80, external("192.0.2.1"), "");
    add("other-port", 81, external("192.0.2.1"), "");
    assertThat(port("z-old").externalAddresses()).containsExactly("192.0.2.1");
    assertThat(port("a-young").externalAddresses()).isEmpty();
    assertThat(problems()).containsExactly("a-young AddressRejected");
  }

  @Test
  void allowsNodeAddressExceptSystemPorts() {
    add("mail", 25, external("10.200.0.11"), "");
    add("gateway", 443, external("10.200.0.11"), "");
    add("kubelet", 10250, "", balancer("10.200.0.11"));
    assertThat(port("mail").externalAddresses()).containsExactly("10.200.0.11");
    assertThat(problems())
        .containsExactlyInAnyOrder("gateway AddressRejected", "kubelet AddressRejected");
  }

  @Test
  void nodeAnnotationAllowsAddressButNotNodePorts() {
    node.getMetadata()
        .setAnnotations(Map.of(ProxyExternalIpValidator.ALLOWED_NAMESPACES_ANNOTATION, "a, b"));
    add("a", 80, external("10.200.0.11"), "");
    add("b", 30010, external("10.200.0.11"), "");
    add("c", 25, external("10.200.0.11"), "");
    assertThat(port("a").externalAddresses()).containsExactly("10.200.0.11");
    assertThat(problems()).containsExactlyInAnyOrder("b AddressRejected", "c AddressRejected");
  }

  /** CVE-2021-25737: an endpoint must not point to the node's loopback or link-local addresses. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "127.0.0.1",
        "::ffff:127.0.0.1",
        "169.254.1.1",
        "0:0:0:0:0:0:0:1",
        "FE80::1",
        "0::0",
        "10.1 x"
      })
  void skipsLoopbackAndLinkLocalEndpoints(String address) {
    boolean isIpv4 = IpFamily.of(address) == IpFamily.IPV4;
    String good = isIpv4 ? "10.244.1.2" : "fd00::2";
    Service service = add("a", 80, isIpv4 ? "" : "'clusterIPs': ['fd00:96::1'],", "");
    addSlice(service, IpFamily.of(address).apiName(), List.of(address, good));
    assertThat(port("a").endpoints()).extracting(ServiceEndpoint::address).containsExactly(good);
    assertThat(problems()).containsExactly("a EndpointsSkipped");
  }

  @Test
  void skipsInvalidSliceAndDeduplicatesEndpoints() {
    Service service = add("a", 80, "", "");
    addSlice(service, "IPv4", List.of("10.244.1.2"));
    addSlice(service, "IPv4", List.of("10.244.1.2")).getEndpoints().getFirst().setNodeName("n1");
    addSlice(service, "IPv4", List.of("10.244.1.3")).getPorts().getFirst().setProtocol("ICMP");
    assertThat(port("a").endpoints())
        .extracting(ServiceEndpoint::address)
        .containsExactly("10.244.1.2");
    assertThat(problems()).containsExactly("a EndpointsSkipped");
  }

  private static List<String> addresses(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> prefix + i / 250 + "." + (i % 250 + 1)).toList();
  }

  @Test
  void enforcesServiceLimits() {
    Service large = add("large", 80, "", "");
    large.getSpec().setExternalIPs(addresses("198.18.", 998));
    addSlice(large, "IPv4", addresses("10.244.", 100));
    add("huge", 80, "", "")
        .getSpec()
        .setExternalIPs(addresses("198.19.", ServiceTranslator.MAX_FRONTENDS));
    assertThat(port("large").endpoints()).hasSize(ServiceTranslator.MAX_RULES / 1000);
    assertThat(plan().result()).hasSize(1);
    assertThat(problems()).containsExactly("huge ServiceNotProxied", "large TooManyEndpoints");
  }

  @Test
  void endpointsWithChainsOrSetsWeighMore() {
    addSlice(
        add("local", 80, "'externalTrafficPolicy': 'Local',", ""),
        "IPv4",
        addresses("10.244.", 2000));
    addSlice(
        add("sticky", 80, "'sessionAffinity': 'ClientIP',", ""),
        "IPv4",
        addresses("10.244.", 2000));
    assertThat(port("local").endpoints()).hasSize(ServiceTranslator.MAX_RULES / (2 + 25));
    assertThat(port("sticky").endpoints()).hasSize(ServiceTranslator.MAX_RULES / (2 + 100));
  }

  @Test
  void enforcesNamespaceLimit() {
    for (int i = 0; i < 4; i++) {
      Service service = add("large", 80 + i, "", "");
      service.getMetadata().setName("s" + i);
      service.getSpec().setExternalIPs(addresses("198.18.", 998));
      addSlice(service, "IPv4", addresses("10.244.", 50));
    }
    Service youngest = services.getFirst();
    add("other", 80, "", "");
    assertThat(plan().problems())
        .extracting(ProxySkippedObjectWarning::object)
        .containsExactly(youngest);
  }

  @Test
  void nodeLimitDropsNewestServiceOfLargestNamespace() {
    addSlice(add("large", 80, "", ""), "IPv4", addresses("10.244.", 20));
    Service youngest = add("large", 81, "", "");
    youngest.getMetadata().setName("youngest");
    addSlice(youngest, "IPv4", addresses("10.244.", 20));
    addSlice(add("other", 80, "", ""), "IPv4", addresses("10.244.", 10));
    assertThat(new ServicePlanner("n1", RANGES, 100).plans(services, slices, List.of()).problems())
        .extracting(ProxySkippedObjectWarning::object)
        .containsExactly(youngest);
  }

  @Test
  void skipsServiceThatNftRejects() throws IOException {
    assumeTrue("root".equals(System.getProperty("user.name")), "needs root");
    // Runs the real nft in its own namespace, with one port number replaced by an invalid token.
    NetworkNamespaceCommandRunner broken =
        new NetworkNamespaceCommandRunner(
            List.of("sh", "-c", "sed s/6666/no-port/ | unshare --net \"$@\"", "sh"));
    add("a", 80, "", "");
    Service refused = add("b", 6666, "", "");
    add("c", 80, "", "");
    ServiceProxyInputResult<List<ServicePlan>> applied =
        new ServicePlanner("n1", RANGES)
            .apply(services, slices, List.of(), new NftablesProxy(broken, RANGES));
    assertThat(applied.result()).hasSize(2);
    assertThat(applied.problems())
        .extracting(ProxySkippedObjectWarning::object)
        .containsExactly(refused);
    assertThat(applied.problems().getFirst().message()).contains("Error: ").doesNotContain("^");
  }
}
