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
import kontiki.orchestrator.client.LabelSelectors;

/**
 * How much of the traffic is expected from each zone: as much as it has of the processors of ready
 * nodes that are no control planes (KEP-2433). Pure.
 *
 * @param processors by zone; empty if one of these nodes does not tell its zone or processors
 */
record ZoneShares(SortedMap<String, Double> processors) {
  /** So much of an even share an endpoint may get. */
  private static final double OVERLOAD = 1.2;

  /** What a node adds. */
  record Weight(String zone, double processors) {}

  static ZoneShares of(List<Node> nodes) {
    SortedMap<String, Double> processors = new TreeMap<>();
    for (Weight weight : nodes.stream().flatMap(node -> weight(node).stream()).toList()) {
      if (weight.zone().isEmpty() || weight.processors() <= 0) {
        return new ZoneShares(new TreeMap<>());
      }
      processors.merge(weight.zone(), weight.processors(), Double::sum);
    }
    return new ZoneShares(processors);
  }

  /** Empty if the node is in none. */
  static String zone(Node node) {
    return LabelSelectors.labels(node).getOrDefault(SlicePlan.ZONE, "");
  }

  /** Empty for a node that does not count. */
  static Optional<Weight> weight(Node node) {
    Map<String, String> labels = LabelSelectors.labels(node);
    if (labels.containsKey("node-role.kubernetes.io/control-plane")
        || labels.containsKey("node-role.kubernetes.io/master")
        || node.getStatus() == null
        || node.getStatus().getConditions().stream()
            .noneMatch(one -> "Ready".equals(one.getType()) && "True".equals(one.getStatus()))) {
      return Optional.empty();
    }
    Quantity cpu = node.getStatus().getAllocatable().get("cpu");
    return Optional.of(
        new Weight(zone(node), cpu == null ? 0 : cpu.getNumericalAmount().doubleValue()));
  }

  /**
   * The zone that each endpoint is to serve: its own, unless that can spare it and another one
   * needs it. Empty where some would be overloaded.
   *
   * @param homes the zone that each is in
   */
  Optional<List<String>> assign(List<String> homes) {
    double all = processors.values().stream().mapToDouble(Double::doubleValue).sum();
    List<String> needed = new ArrayList<>();
    processors.forEach((zone, own) ->
        needed.addAll(
            Collections.nCopies((int) Math.ceil(homes.size() * own / all / OVERLOAD), zone)));
    if (processors.size() < 2 || needed.size() > homes.size() || homes.contains("")) {
      return Optional.empty();
    }
    List<Integer> spare = new ArrayList<>();
    for (int i = 0; i < homes.size(); i++) {
      if (!needed.remove(homes.get(i))) {
        spare.add(i);
      }
    }
    List<String> served = new ArrayList<>(homes);
    for (int i = 0; i < needed.size(); i++) {
      served.set(spare.get(i), needed.get(i));
    }
    return Optional.of(served);
  }
}
