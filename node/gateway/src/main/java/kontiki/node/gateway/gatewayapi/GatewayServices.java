package kontiki.node.gateway.gatewayapi;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.ServicePortBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPortBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.Gateway;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.stream.Stream;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.LabelSelectors;

/**
 * Builds the objects that give a Gateway a dedicated address: a Service of type LoadBalancer in its
 * namespace, and for each gateway process an EndpointSlice with the ports on which it listens.
 * Pure.
 */
public final class GatewayServices {
  private static final String PREFIX = "gateway-";
  private static final String MANAGER = "gateway.kontiki.io";
  private static final String MANAGED_BY = "app.kubernetes.io/managed-by";

  /** The node of a gateway process. */
  public record Node(String name, String address) {}

  private GatewayServices() {}

  /** Returns the name of a Gateway's Service. Its own name may not be a valid Service name. */
  public static String name(Gateway gateway) {
    return PREFIX + gateway.getMetadata().getUid();
  }

  /** Returns whether a Service was created for a Gateway. */
  public static boolean isManaged(Service service) {
    return service.getMetadata().getName().startsWith(PREFIX)
        && MANAGER.equals(LabelSelectors.labels(service).get(MANAGED_BY));
  }

  /** Returns the addresses of the Gateways that have a Service, by Gateway UID. */
  public static Map<String, List<String>> addresses(
      List<Gateway> gateways, Function<String, Optional<Service>> services) {
    Map<String, List<String>> addresses = new HashMap<>();
    for (Gateway gateway : gateways) {
      services
          .apply(Store.key(gateway.getMetadata().getNamespace(), name(gateway)))
          .ifPresent(service -> addresses.put(gateway.getMetadata().getUid(), addresses(service)));
    }
    return addresses;
  }

  private static List<String> addresses(Service service) {
    return Stream.ofNullable(service.getStatus())
        .flatMap(status -> Stream.ofNullable(status.getLoadBalancer()))
        .flatMap(balancer -> balancer.getIngress().stream())
        .flatMap(one -> Stream.ofNullable(one.getIp() == null ? one.getHostname() : one.getIp()))
        .toList();
  }

  /** Builds the Service. The external traffic policy Local preserves client addresses. */
  public static Service service(Gateway gateway, Collection<Integer> ports, Node node) {
    return new ServiceBuilder()
        .withNewMetadata()
        .withNamespace(gateway.getMetadata().getNamespace())
        .withName(name(gateway))
        .withLabels(Map.of(MANAGED_BY, MANAGER))
        .withOwnerReferences(owner(gateway))
        .endMetadata()
        .withNewSpec()
        .withType("LoadBalancer")
        .withIpFamilies(IpFamily.of(node.address).apiName())
        .withExternalTrafficPolicy("Local")
        .withAllocateLoadBalancerNodePorts(false)
        .withPorts(
            ports.stream()
                .map(port ->
                    new ServicePortBuilder().withName(portName(port)).withPort(port).build())
                .toList())
        .endSpec()
        .build();
  }

  /**
   * Builds the EndpointSlice of one gateway process.
   *
   * @param ports the port of the process for each port of the Gateway
   */
  public static EndpointSlice slice(Service service, SortedMap<Integer, Integer> ports, Node node) {
    String name = service.getMetadata().getName();
    return new EndpointSliceBuilder()
        .withNewMetadata()
        .withNamespace(service.getMetadata().getNamespace())
        .withName(name + "-" + node.name)
        .withLabels(
            Map.of(
                "kubernetes.io/service-name",
                name,
                "endpointslice.kubernetes.io/managed-by",
                MANAGER))
        .withOwnerReferences(owner(service))
        .endMetadata()
        .withAddressType(IpFamily.of(node.address).apiName())
        .addNewEndpoint()
        .withAddresses(node.address)
        .withNodeName(node.name)
        .endEndpoint()
        .withPorts(
            ports.entrySet().stream()
                .map(port ->
                    new EndpointPortBuilder()
                        .withName(portName(port.getKey()))
                        .withProtocol("TCP")
                        .withPort(port.getValue())
                        .build())
                .toList())
        .build();
  }

  private static String portName(int port) {
    return "port-" + port;
  }

  private static OwnerReference owner(HasMetadata owner) {
    return new OwnerReferenceBuilder()
        .withApiVersion(owner.getApiVersion())
        .withKind(owner.getKind())
        .withName(owner.getMetadata().getName())
        .withUid(owner.getMetadata().getUid())
        .withController(true)
        .build();
  }
}
