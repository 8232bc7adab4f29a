package kontiki.orchestrator.scheduler.plugin;

import io.fabric8.kubernetes.api.model.Node;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.scheduler.model.ClusterSnapshot;
import kontiki.orchestrator.scheduler.model.PodInfo;
import kontiki.orchestrator.scheduler.model.ResourceAmounts;
import kontiki.orchestrator.scheduler.plugin.SchedulerPodVolumeClaims.ClaimBinding;

/**
 * Restricts a pod to nodes that can access its PVs and on which its unbound PVCs can be bound.
 * Scores them by how much of the PVs, or of the capacity to provision them, these PVCs would use.
 */
public final class VolumeBinding implements FilterPlugin, ScorePlugin {
  private final ResourceScoringStrategy strategy;

  /** Creates the plugin, which uses only the shape of the strategy. */
  public VolumeBinding(ResourceScoringStrategy strategy) {
    this.strategy = strategy;
  }

  @Override
  public String name() {
    return "VolumeBinding";
  }

  @Override
  public NodeTest prepare(PodInfo pod, ClusterSnapshot snapshot) {
    SchedulerPodVolumeClaims volumes = SchedulerPodVolumeClaims.of(pod, snapshot.storage());
    if (!volumes.problem().isEmpty()) {
      return node -> FilterStatus.podUnschedulable(volumes.problem());
    }
    if (volumes.isFullyBound() && volumes.bound().isEmpty()) {
      return NodeTest.ALL;
    }
    return node -> {
      String rejection = volumes.planFor(node.node()).rejection();
      return rejection.isEmpty() ? FilterStatus.OK : FilterStatus.unresolvable(rejection);
    };
  }

  @Override
  public long[] score(PodInfo pod, ClusterSnapshot snapshot, FeasibleNodes nodes) {
    long[] scores = new long[nodes.size()];
    SchedulerPodVolumeClaims volumes = SchedulerPodVolumeClaims.of(pod, snapshot.storage());
    for (int i = 0; !volumes.isFullyBound() && i < scores.length; i++) {
      Node node = nodes.get(i).node();
      scores[i] = score(volumes.planFor(node).bindings(), node, snapshot.storage());
    }
    return scores;
  }

  /** Averages over storage classes. If a PVC gets an existing PV, only such PVCs are scored. */
  private long score(
      List<ClaimBinding> bindings, Node node, ClusterSnapshot.StorageLister storage) {
    boolean anyExisting = bindings.stream().anyMatch(each -> each.volume().isPresent());
    Map<String, Long> requested = new HashMap<>();
    Map<String, Long> capacity = new HashMap<>();
    for (ClaimBinding binding : bindings) {
      String name = Claims.storageClass(binding.claim());
      long bytes = Claims.bytes(binding.claim());
      Optional<Long> available =
          anyExisting
              ? binding.volume().map(volume -> Claims.storage(volume.getSpec().getCapacity()))
              : storage
                  .storageClass(name)
                  .flatMap(each -> storage.capacityBytes(each, bytes, node));
      if (available.isPresent()) {
        requested.merge(name, bytes, ResourceAmounts::sum);
        // New volumes of one class share its capacity.
        capacity.merge(name, available.get(), anyExisting ? ResourceAmounts::sum : Math::max);
      }
    }
    return Math.round(
        requested.entrySet().stream()
            .mapToLong(each ->
                strategy.interpolate(
                    each.getValue(), Math.max(1, capacity.getOrDefault(each.getKey(), 0L))))
            .average()
            .orElse(0));
  }

  @Override
  public Set<ClusterEvent> requeueEvents() {
    return Set.of(ClusterEvent.NODE_ADDED, ClusterEvent.NODE_LABELS, ClusterEvent.STORAGE);
  }
}
