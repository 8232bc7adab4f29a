package kontiki.orchestrator.controllers.autoscaling;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Timestamps;

/**
 * Groups pod names by how their metrics are treated (see "Algorithm details" in the Kubernetes HPA
 * docs).
 *
 * @param ready the number of pods with a usable value
 * @param unready pods that are pending or still starting up
 * @param missing running pods without a value
 * @param ignored terminating or failed pods
 */
record PodMetricGroups(int ready, Set<String> unready, Set<String> missing, Set<String> ignored) {
  /** Groups the pods. {@code cpu} is true for CPU usage, which is inflated during startup. */
  static PodMetricGroups of(
      List<Pod> pods,
      Map<String, MetricReading.PodValue> values,
      boolean cpu,
      AutoscalerOptions options,
      Instant now) {
    int ready = 0;
    Set<String> unready = new HashSet<>();
    Set<String> missing = new HashSet<>();
    Set<String> ignored = new HashSet<>();
    for (Pod pod : pods) {
      String name = pod.getMetadata().getName();
      MetricReading.PodValue value = values.get(name);
      if (Pods.isTerminating(pod) || Pods.phase(pod).equals("Failed")) {
        ignored.add(name);
      } else if (Pods.phase(pod).equals("Pending")) {
        unready.add(name);
      } else if (value == null) {
        missing.add(name);
      } else if (cpu && isStarting(pod, value, options, now)) {
        unready.add(name);
      } else {
        ready++;
      }
    }
    return new PodMetricGroups(ready, unready, missing, ignored);
  }

  private static boolean isStarting(
      Pod pod, MetricReading.PodValue value, AutoscalerOptions options, Instant now) {
    Optional<Instant> started = Timestamps.parse(pod.getStatus().getStartTime());
    Optional<PodCondition> condition = Pods.condition(pod, "Ready");
    if (started.isEmpty() || condition.isEmpty()) {
      return true;
    }
    boolean unready = condition.get().getStatus().equals("False");
    Instant changed =
        Timestamps.parse(condition.get().getLastTransitionTime()).orElse(Instant.EPOCH);
    if (started.get().plus(options.cpuInitialization).isAfter(now)) {
      return unready || value.at().isBefore(changed.plus(value.window()));
    }
    return unready && started.get().plus(options.readinessDelay).isAfter(changed);
  }
}
