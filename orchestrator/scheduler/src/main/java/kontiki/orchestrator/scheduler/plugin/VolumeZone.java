package kontiki.orchestrator.scheduler.plugin;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.objects.LabelSelectors;
import kontiki.orchestrator.scheduler.model.ClusterSnapshot;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.PodInfo;

/** Restricts a pod to the zones and regions in the labels of its PVs, which older PVs use. */
public final class VolumeZone implements FilterPlugin {
  /** Maps each topology label to its beta or GA equivalent. */
  private static final Map<String, String> LABEL_ALIASES =
      Map.of(
          "topology.kubernetes.io/zone", "failure-domain.beta.kubernetes.io/zone",
          "topology.kubernetes.io/region", "failure-domain.beta.kubernetes.io/region",
          "failure-domain.beta.kubernetes.io/zone", "topology.kubernetes.io/zone",
          "failure-domain.beta.kubernetes.io/region", "topology.kubernetes.io/region");

  /** Separates the zones in the label of a multi-zone volume. */
  private static final String ZONE_DELIMITER = "__";

  @Override
  public String name() {
    return "VolumeZone";
  }

  @Override
  public NodeTest prepare(PodInfo pod, ClusterSnapshot snapshot) {
    Map<String, Set<String>> wanted = new LinkedHashMap<>();
    for (PersistentVolume volume : SchedulerPodVolumeClaims.of(pod, snapshot.storage()).bound()) {
      LabelSelectors.labels(volume)
          .forEach((key, value) -> {
            if (LABEL_ALIASES.containsKey(key)) {
              wanted.merge(key, Set.of(value.split(ZONE_DELIMITER)), VolumeZone::intersection);
            }
          });
    }
    return wanted.isEmpty()
        ? NodeTest.ALL
        : node ->
            matchesTopology(node, wanted)
                ? FilterStatus.OK
                : FilterStatus.unresolvable("node(s) had no available volume zone");
  }

  private static Set<String> intersection(Set<String> one, Set<String> other) {
    return Set.copyOf(one.stream().filter(other::contains).toList());
  }

  private static boolean matchesTopology(NodeInfo node, Map<String, Set<String>> wanted) {
    Map<String, String> labels = node.labels();
    // A node without any topology label belongs to a cluster without zones.
    return LABEL_ALIASES.keySet().stream().noneMatch(labels::containsKey)
        || wanted.entrySet().stream()
            .allMatch(each -> {
              List<String> names = List.of(each.getKey(), LABEL_ALIASES.get(each.getKey()));
              return names.stream()
                  .filter(labels::containsKey)
                  .map(labels::get)
                  .anyMatch(each.getValue()::contains);
            });
  }

  @Override
  public Set<ClusterEvent> requeueEvents() {
    return Set.of(ClusterEvent.NODE_ADDED, ClusterEvent.NODE_LABELS, ClusterEvent.STORAGE);
  }
}
