package kontiki.node.gateway;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.BackendTLSPolicy;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.GRPCRoute;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.Gateway;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.GatewayClass;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.GatewayClassBuilder;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.GatewayStatusAddress;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.HTTPRoute;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.ReferenceGrant;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.networking.v1.IngressClass;
import io.fabric8.kubernetes.api.model.networking.v1.IngressClassBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.IngressRule;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.node.gateway.gatewayapi.GatewayApiSnapshot;
import kontiki.node.gateway.objects.IgnoredRestrictions;
import kontiki.node.gateway.objects.IngressClasses;
import kontiki.node.gateway.objects.NginxConfigMaps;
import kontiki.node.gateway.route.HostPattern;
import kontiki.orchestrator.client.ResourceRef;
import kontiki.orchestrator.client.Store;

/**
 * The Ingress and Gateway API objects that can affect the requests for one host. Classes that
 * cannot be read are assumed to be the gateway's. Not thread-safe.
 */
final class HostRouteObjects {
  private final RouteObjectSource source;
  private final String host;
  final List<Ingress> allIngresses;
  final List<Ingress> ingresses;
  final IngressClasses classes;
  final GatewayApiSnapshot gatewayApi;

  HostRouteObjects(RouteObjectSource source, String host) {
    this.source = source;
    this.host = host;
    allIngresses = list(Ingress.class, "").stream().filter(one -> one.getSpec() != null).toList();
    ingresses = allIngresses.stream().filter(one -> covers(hosts(one))).toList();
    classes =
        IngressClasses.of(
            source
                .list(ResourceRef.of(IngressClass.class), IngressClass.class, "")
                .orElseGet(this::assumedClasses),
            new NginxConfigMaps(namespace ->
                source.list(ResourceRef.of(ConfigMap.class), ConfigMap.class, namespace)));
    gatewayApi = readGatewayApi();
  }

  <T extends HasMetadata> List<T> list(Class<T> type, String namespace) {
    return source.list(ResourceRef.of(type), type, namespace).orElse(List.of());
  }

  <T extends HasMetadata> Optional<T> find(Class<T> type, String key) {
    return source.get(type, key).flatMap(found -> found.stream().findFirst());
  }

  private List<IngressClass> assumedClasses() {
    return ingresses.stream()
        .map(one ->
            new IngressClassBuilder()
                .withNewMetadata()
                .withName(IngressClasses.className(one).orElse(""))
                .addToAnnotations(IngressClasses.DEFAULT, "true")
                .addToAnnotations(
                    IgnoredRestrictions.ANNOTATION, IgnoredRestrictions.SEPARATE_ADDRESS)
                .endMetadata()
                .withNewSpec()
                .withController(IngressClasses.CONTROLLER)
                .endSpec()
                .build())
        .toList();
  }

  private GatewayApiSnapshot readGatewayApi() {
    List<Gateway> gateways =
        list(Gateway.class, "").stream().filter(one -> one.getSpec() != null).toList();
    List<GatewayClass> gatewayClasses =
        source
            .list(ResourceRef.of(GatewayClass.class), GatewayClass.class, "")
            .orElseGet(() ->
                gateways.stream()
                    .map(one ->
                        new GatewayClassBuilder()
                            .withNewMetadata()
                            .withName(one.getSpec().getGatewayClassName())
                            .endMetadata()
                            .withNewSpec()
                            .withControllerName(IngressClasses.CONTROLLER)
                            .endSpec()
                            .build())
                    .toList());
    return new GatewayApiSnapshot(
        gatewayClasses,
        gateways,
        list(HTTPRoute.class, "").stream().filter(one -> covers(hosts(one))).toList(),
        list(GRPCRoute.class, "").stream().filter(one -> covers(hosts(one))).toList(),
        gateways.isEmpty() ? List.of() : grants(),
        gateways.isEmpty() ? List.of() : list(Namespace.class, ""),
        list(BackendTLSPolicy.class, ""));
  }

  private List<ReferenceGrant> grants() {
    ResourceRef ref = ResourceRef.of(ReferenceGrant.class);
    return Stream.of("v1", "v1beta1")
        .flatMap(version ->
            source
                .list(
                    new ResourceRef(ref.group(), version, ref.plural(), ref.kind(), true),
                    ReferenceGrant.class,
                    "")
                .stream())
        .filter(found -> !found.isEmpty())
        .findFirst()
        .orElse(List.of());
  }

  /** Returns the Ingresses, routes and Gateways that may apply to the host. */
  List<HasMetadata> candidates() {
    return Stream.of(
            ingresses, gatewayApi.httpRoutes(), gatewayApi.grpcRoutes(), gatewayApi.gateways())
        .<HasMetadata>flatMap(List::stream)
        .filter(one -> covers(hosts(one)))
        .toList();
  }

  /** Returns whether an object has the host, rather than a rule for all hosts. */
  boolean namesHost(HasMetadata object) {
    return hosts(object).stream().anyMatch(name -> !name.isEmpty() && covers(List.of(name)));
  }

  /** Returns the Secrets of the host's listeners, as {@code namespace/name}. */
  Set<String> listenerSecrets() {
    return gatewayApi.gateways().stream()
        .flatMap(gateway ->
            gateway.getSpec().getListeners().stream()
                .filter(listener ->
                    listener.getTls() != null
                        && covers(Stream.ofNullable(listener.getHostname()).toList()))
                .flatMap(listener -> listener.getTls().getCertificateRefs().stream())
                .map(ref ->
                    Store.key(
                        Objects.requireNonNullElse(
                            ref.getNamespace(), gateway.getMetadata().getNamespace()),
                        ref.getName())))
        .collect(Collectors.toSet());
  }

  /** Returns the shared addresses that the gateway has written to statuses. */
  List<String> publishedAddresses(Set<String> dedicatedUids) {
    Stream<String> ofIngresses =
        allIngresses.stream()
            .filter(classes::serves)
            .flatMap(one -> Stream.ofNullable(one.getStatus()))
            .flatMap(status -> Stream.ofNullable(status.getLoadBalancer()))
            .flatMap(status -> status.getIngress().stream())
            .map(one -> one.getIp() == null ? one.getHostname() : one.getIp());
    Stream<String> ofGateways =
        gatewayApi.gateways().stream()
            .filter(one -> !isForeign(one) && !dedicatedUids.contains(one.getMetadata().getUid()))
            .flatMap(one -> Stream.ofNullable(one.getStatus()))
            .flatMap(status -> status.getAddresses().stream())
            .map(GatewayStatusAddress::getValue);
    return Stream.concat(ofIngresses, ofGateways).filter(Objects::nonNull).distinct().toList();
  }

  /** Returns whether a Gateway has the class of another controller. */
  boolean isForeign(Gateway gateway) {
    return gatewayApi.classes().stream()
        .anyMatch(one ->
            one.getMetadata().getName().equals(gateway.getSpec().getGatewayClassName())
                && one.getSpec() != null
                && !IngressClasses.CONTROLLER.equals(one.getSpec().getControllerName()));
  }

  private boolean covers(List<String> names) {
    return names.isEmpty()
        || names.stream()
            .anyMatch(name -> HostPattern.of(name, HostPattern.Kind.LABELS).matches(host));
  }

  private static List<String> hosts(HasMetadata object) {
    Stream<String> names =
        switch (object) {
          case Ingress one ->
              Stream.concat(
                  one.getSpec().getRules().stream().map(IngressRule::getHost),
                  one.getSpec().getRules().isEmpty()
                      ? Stream.of("")
                      : one.getSpec().getTls().stream().flatMap(tls -> tls.getHosts().stream()));
          case Gateway one ->
              one.getSpec().getListeners().stream().map(listener -> listener.getHostname());
          case HTTPRoute one when one.getSpec() != null -> one.getSpec().getHostnames().stream();
          case GRPCRoute one when one.getSpec() != null -> one.getSpec().getHostnames().stream();
          default -> Stream.empty();
        };
    return names.map(name -> Objects.requireNonNullElse(name, "")).toList();
  }
}
