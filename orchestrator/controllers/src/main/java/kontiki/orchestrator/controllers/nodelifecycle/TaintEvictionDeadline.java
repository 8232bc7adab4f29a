package kontiki.orchestrator.controllers.nodelifecycle;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.Toleration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Timestamps;
import kontiki.orchestrator.objects.Tolerations;

/** Computes when a node's NoExecute taints evict a pod. Pure. */
final class TaintEvictionDeadline {
  private TaintEvictionDeadline() {}

  /**
   * Returns when the pod must be evicted: {@code now} if it does not tolerate a taint, later if its
   * toleration is limited, and empty if it may stay.
   */
  static Optional<Instant> compute(Pod pod, List<Taint> taints, Instant now) {
    Instant earliest = null;
    for (Taint taint : taints) {
      if (!NodeHealth.NO_EXECUTE.equals(taint.getEffect())) {
        continue;
      }
      Optional<Toleration> first =
          pod.getSpec().getTolerations().stream()
              .filter(t -> Tolerations.tolerates(t, taint))
              .findFirst();
      if (first.isEmpty()) {
        return Optional.of(now);
      }
      Optional<Long> seconds = first.map(Toleration::getTolerationSeconds);
      if (seconds.isPresent()) {
        Instant tainted = Timestamps.parse(taint.getTimeAdded()).orElse(now);
        Instant since = scheduledAt(pod).filter(tainted::isBefore).orElse(tainted);
        Instant until = Timestamps.plusSeconds(since, Math.max(0, seconds.get()));
        earliest = earliest == null || until.isBefore(earliest) ? until : earliest;
      }
    }
    return Optional.ofNullable(earliest);
  }

  /** A pod that comes to a tainted node has its whole time there. */
  private static Optional<Instant> scheduledAt(Pod pod) {
    return Pods.condition(pod, "PodScheduled")
        .flatMap(condition -> Timestamps.parse(condition.getLastTransitionTime()))
        .or(() ->
            Optional.ofNullable(pod.getMetadata())
                .flatMap(meta -> Timestamps.parse(meta.getCreationTimestamp())));
  }
}
