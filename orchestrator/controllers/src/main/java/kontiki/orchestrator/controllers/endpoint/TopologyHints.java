package kontiki.orchestrator.controllers.endpoint;

import static kontiki.orchestrator.controllers.OptionalFields.annotations;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointHintsBuilder;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Assigns zone and node hints to ready endpoints, based on the Service's {@code topology-mode}
 * annotation or else its {@code trafficDistribution}. Pure.
 */
final class TopologyHints {
  private TopologyHints() {}

  static boolean isEnabled(Service service) {
    return isAuto(service) || service.getSpec().getTrafficDistribution() != null;
  }

  /**
   * Returns whether the plan writes a ready endpoint without the hint that the Service asks for.
   */
  static boolean areMissing(Service service, EndpointSlicePlan plan) {
    return isAuto(service)
        && Stream.concat(plan.create().stream(), plan.update().stream())
            .flatMap(slice -> slice.getEndpoints().stream())
            .anyMatch(endpoint -> isReady(endpoint) && endpoint.getHints() == null);
  }

  private static boolean isAuto(Service service) {
    Map<String, String> annotations = annotations(service);
    String mode = annotations.getOrDefault("service.kubernetes.io/topology-mode", "");
    return "Auto"
        .equalsIgnoreCase(
            annotations.getOrDefault("service.kubernetes.io/topology-aware-hints", mode));
  }

  /** Returns one IP family's endpoints in order, with the hints that the Service requests. */
  static List<Endpoint> apply(
      Service service, List<Endpoint> endpoints, Supplier<ZoneCpuDistribution> shares) {
    if (!isEnabled(service)) {
      return endpoints;
    }
    List<String> endpointZones =
        endpoints.stream()
            .filter(TopologyHints::isReady)
            .map(one -> Objects.requireNonNullElse(one.getZone(), ""))
            .toList();
    if (isAuto(service)) {
      return shares
          .get()
          .assign(endpointZones)
          .map(zones -> withHints(endpoints, zones, false))
          .orElse(endpoints);
    }
    return switch (service.getSpec().getTrafficDistribution()) {
      case "PreferClose", "PreferSameZone" -> withHints(endpoints, endpointZones, false);
      case "PreferSameNode" -> withHints(endpoints, endpointZones, true);
      default -> endpoints;
    };
  }

  private static List<Endpoint> withHints(
      List<Endpoint> endpoints, List<String> zonesOfReady, boolean forNode) {
    Iterator<String> zones = zonesOfReady.iterator();
    List<Endpoint> hinted = new ArrayList<>();
    for (Endpoint one : endpoints) {
      hinted.add(isReady(one) ? withHint(one, zones.next(), forNode) : one);
    }
    return hinted;
  }

  private static Endpoint withHint(Endpoint endpoint, String zone, boolean forNode) {
    EndpointHintsBuilder hints = new EndpointHintsBuilder();
    if (!zone.isEmpty()) {
      hints.addNewForZone(zone);
    }
    if (forNode && endpoint.getNodeName() != null) {
      hints.addNewForNode(endpoint.getNodeName());
    }
    return hints.hasForZones() || hints.hasForNodes()
        ? new EndpointBuilder(endpoint).withHints(hints.build()).build()
        : endpoint;
  }

  private static boolean isReady(Endpoint endpoint) {
    return endpoint.getConditions().getReady();
  }
}
