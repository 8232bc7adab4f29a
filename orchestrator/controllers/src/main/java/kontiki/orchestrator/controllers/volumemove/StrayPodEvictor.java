package kontiki.orchestrator.controllers.volumemove;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import kontiki.base.time.MonotonicClock;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.objects.volume.NodeDisk;
import kontiki.orchestrator.objects.volume.VolumeMove;
import org.jspecify.annotations.Nullable;

/**
 * Evicts the pods that a scheduler with an old view has sent to a node that their volume has left.
 * They could never start there. Thread-safe.
 */
final class StrayPodEvictor {
  /** A pod's template may name the node, and then each new pod goes there too. */
  private static final Duration INTERVAL = Duration.ofSeconds(30);

  private final MoveConditions conditions;
  private final InstantSource clock;
  private final Map<String, Instant> nextEvictions = new ConcurrentHashMap<>();

  StrayPodEvictor(MoveConditions conditions, InstantSource clock) {
    this.conditions = conditions;
    this.clock = MonotonicClock.of(clock);
  }

  /** While a move holds the pods, those on the old node may be the ones that it is stopping. */
  static boolean isStray(Pod pod, PersistentVolume volume) {
    return !Claims.annotation(volume.getMetadata(), VolumeMove.MOVED_FROM).isEmpty()
        && !VolumeMove.holdsPods(volume)
        && !Pods.nodeName(pod).isEmpty()
        && !Pods.nodeName(pod).equals(NodeDisk.node(volume))
        && Pods.isActive(pod)
        && !Pods.phase(pod).equals("Running")
        && Owners.controllerOf(pod).isPresent();
  }

  /** Returns when to call again, or null if the volume has no such pod. */
  @Nullable Duration evictPodsOnOtherNodes(PersistentVolume volume) {
    Instant now = clock.instant();
    nextEvictions.values().removeIf(time -> !now.isBefore(time));
    List<Pod> pods =
        conditions.pods(List.of(volume)).stream().filter(pod -> isStray(pod, volume)).toList();
    if (pods.isEmpty()) {
      return null;
    }
    if (nextEvictions.putIfAbsent(volume.getMetadata().getName(), now.plus(INTERVAL)) == null) {
      var _ = conditions.evict(pods, false);
    }
    return INTERVAL;
  }
}
