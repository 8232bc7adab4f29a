package kontiki.orchestrator.controllers.loadbalancer;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.orchestrator.api.value.IpFamily;

/**
 * Tracks which Services use each pool address, and which others may share it. Services can share an
 * address if they have the same sharing key and no port in common. Services in different namespaces
 * must also list each other's namespace. Not thread-safe.
 */
final class LoadBalancerAllocations {
  /** The MetalLB annotations that hold the sharing key. */
  private static final List<String> SHARING_KEYS =
      List.of("metallb.io/allow-shared-ip", "metallb.universe.tf/allow-shared-ip");

  /** The annotation that lists the other namespaces with which a Service shares its address. */
  private static final String NAMESPACES = "kontiki.io/share-address-with-namespaces";

  private final Map<String, List<Service>> users = new LinkedHashMap<>();

  Set<String> taken() {
    return users.keySet();
  }

  void add(String address, Service service) {
    users.computeIfAbsent(address, _ -> new ArrayList<>()).add(service);
  }

  /** Returns why a Service cannot use an address; empty if it can. */
  Optional<String> conflict(String address, Service service) {
    return users.getOrDefault(address, List.of()).stream()
        .flatMap(other -> conflict(service, other).stream())
        .findFirst();
  }

  private static Optional<String> conflict(Service one, Service other) {
    if (sharingKey(one).isEmpty() || !sharingKey(one).equals(sharingKey(other))) {
      return Optional.of(
          "to share it, set the same annotation " + SHARING_KEYS.getFirst() + " on both");
    }
    if (!allowsNamespaceOf(one, other) || !allowsNamespaceOf(other, one)) {
      return Optional.of("to share it, each must list the other's namespace in " + NAMESPACES);
    }
    if (!Collections.disjoint(ports(one), ports(other))) {
      return Optional.of("they cannot share it because they have a port in common");
    }
    // A single node announces the address, so it must have pods of both Services.
    if ((isLocal(one) || isLocal(other))
        && !(isLocal(one) && isLocal(other) && hasSamePods(one, other))) {
      return Optional.of(
          "to share it, both need externalTrafficPolicy Cluster, or Local and the same pods");
    }
    return Optional.empty();
  }

  /** Returns an address in use that the Service can share. */
  Optional<String> shareable(IpFamily family, Service service) {
    return sharingKey(service).isEmpty()
        ? Optional.empty()
        : family.among(taken()).stream()
            .filter(address -> conflict(address, service).isEmpty())
            .findFirst();
  }

  private static String sharingKey(Service service) {
    return SHARING_KEYS.stream()
        .flatMap(name -> Stream.ofNullable(service.getMetadata().getAnnotations().get(name)))
        .findFirst()
        .orElse("");
  }

  private static boolean allowsNamespaceOf(Service one, Service other) {
    String listed = one.getMetadata().getAnnotations().getOrDefault(NAMESPACES, "");
    return namespace(one).equals(namespace(other))
        || Stream.of(listed.split(",")).map(String::strip).anyMatch(namespace(other)::equals);
  }

  private static String namespace(Service service) {
    return service.getMetadata().getNamespace();
  }

  private static Set<String> ports(Service service) {
    Set<String> ports = new HashSet<>();
    for (ServicePort port : service.getSpec().getPorts()) {
      ports.add(Objects.requireNonNullElse(port.getProtocol(), "TCP") + "/" + port.getPort());
    }
    return ports;
  }

  private static boolean isLocal(Service service) {
    return "Local".equals(service.getSpec().getExternalTrafficPolicy());
  }

  private static boolean hasSamePods(Service one, Service other) {
    return namespace(one).equals(namespace(other))
        && !one.getSpec().getSelector().isEmpty()
        && one.getSpec().getSelector().equals(other.getSpec().getSelector());
  }
}
