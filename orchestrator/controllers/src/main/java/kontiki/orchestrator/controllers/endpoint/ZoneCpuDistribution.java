package kontiki.orchestrator.controllers.endpoint;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import kontiki.orchestrator.controllers.nodelifecycle.NodeHealth;
import kontiki.orchestrator.objects.LabelSelectors;

/**
 * The expected share of traffic from each zone, proportional to the allocatable CPU of its ready
 * worker nodes (KEP-2433). Pure.
 *
 * @param cpus allocatable CPU by zone; empty if any such node has no zone or no CPU
 */
record ZoneCpuDistribution(SortedMap<String, Double> cpus) {
  /** The maximum load on an endpoint, as a multiple of an even share. */
  private static final double MAX_OVERLOAD = 1.2;

  /** A node's zone and allocatable CPU. */
  record Weight(String zone, double cpus) {}

  static ZoneCpuDistribution of(List<Node> nodes) {
    SortedMap<String, Double> cpus = new TreeMap<>();
    for (Weight weight : nodes.stream().flatMap(node -> weight(node).stream()).toList()) {
      if (weight.zone().isEmpty() || weight.cpus() <= 0) {
        return new ZoneCpuDistribution(new TreeMap<>());
      }
      cpus.merge(weight.zone(), weight.cpus(), Double::sum);
    }
    return new ZoneCpuDistribution(cpus);
  }

  /** Returns the node's zone, or an empty string. */
  static String zone(Node node) {
    return LabelSelectors.labels(node).getOrDefault(EndpointSlicePlan.ZONE, "");
  }

  /** Returns the node's weight; empty for control plane nodes and nodes that are not ready. */
  static Optional<Weight> weight(Node node) {
    Map<String, String> labels = LabelSelectors.labels(node);
    if (labels.containsKey("node-role.kubernetes.io/control-plane")
        || labels.containsKey("node-role.kubernetes.io/master")
        || !NodeHealth.isReady(node)) {
      return Optional.empty();
    }
    Quantity cpu = node.getStatus().getAllocatable().get("cpu");
    return Optional.of(
        new Weight(zone(node), cpu == null ? 0 : cpu.getNumericalAmount().doubleValue()));
  }

  /**
   * Assigns each endpoint the zone it should serve: its own, unless that zone has a surplus and
   * another needs it. Returns empty if some endpoints would be overloaded.
   *
   * @param endpointZones the zone of each endpoint
   */
  Optional<List<String>> assign(List<String> endpointZones) {
    double totalCpus = cpus.values().stream().mapToDouble(Double::doubleValue).sum();
    List<String> needed = new ArrayList<>();
    cpus.forEach((zone, zoneCpus) ->
        needed.addAll(
            Collections.nCopies(
                (int) Math.ceil(endpointZones.size() * zoneCpus / totalCpus / MAX_OVERLOAD),
                zone)));
    if (cpus.size() < 2 || needed.size() > endpointZones.size() || endpointZones.contains("")) {
      return Optional.empty();
    }
    List<Integer> spare = new ArrayList<>();
    for (int i = 0; i < endpointZones.size(); i++) {
      if (!needed.remove(endpointZones.get(i))) {
        spare.add(i);
      }
    }
    List<String> served = new ArrayList<>(endpointZones);
    for (int i = 0; i < needed.size(); i++) {
      served.set(spare.get(i), needed.get(i));
    }
    return Optional.of(served);
  }
}
