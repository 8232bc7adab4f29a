package kontiki.orchestrator.controllers.autoscaling;

import io.fabric8.kubernetes.api.model.Pod;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The replica count computed from per-pod metric values. Pure. */
record PodReplicaEstimate(int replicas, PodMetricTarget.Usage usage) {
  /**
   * Computes the replica count.
   *
   * @param current the current {@code spec.replicas}
   * @param values the metric values by pod name; those of ignored and unready pods are skipped
   */
  static PodReplicaEstimate of(
      int current,
      Map<String, MetricReading.PodValue> values,
      PodMetricGroups groups,
      PodMetricTarget target,
      ScalingTolerance tolerance)
      throws InvalidMetricException {
    Map<String, Long> counted = new HashMap<>();
    values.forEach((name, value) -> {
      if (!groups.ignored().contains(name) && !groups.unready().contains(name)) {
        counted.put(name, value.milli());
      }
    });
    if (counted.isEmpty()) {
      throw new InvalidMetricException(
          "did not receive metrics for targeted pods (pods might be unready)");
    }
    PodMetricTarget.Usage usage = target.measure(counted);
    double ratio = usage.ratio();
    boolean withUnready = !groups.unready().isEmpty() && ratio > 1;
    if (!withUnready && groups.missing().isEmpty()) {
      int desired = tolerance.isWithin(ratio) ? current : ceil(ratio * groups.ready());
      return new PodReplicaEstimate(desired, usage);
    }
    // Fill in missing values conservatively, so that they dampen the change.
    if (ratio < 1) {
      groups.missing().forEach(name -> counted.put(name, target.fallbackValue(name)));
    } else if (ratio > 1) {
      groups.missing().forEach(name -> counted.put(name, 0L));
    }
    if (withUnready) {
      groups.unready().forEach(name -> counted.put(name, 0L));
    }
    double adjustedRatio = target.measure(counted).ratio();
    int desired = ceil(adjustedRatio * counted.size());
    boolean directionFlipped = ratio < 1 && adjustedRatio > 1 || ratio > 1 && adjustedRatio < 1;
    boolean contradictsRatio =
        adjustedRatio < 1 && desired > current || adjustedRatio > 1 && desired < current;
    boolean keepCurrent = tolerance.isWithin(adjustedRatio) || directionFlipped || contradictsRatio;
    return new PodReplicaEstimate(keepCurrent ? current : desired, usage);
  }

  static int ceil(double replicas) {
    return (int) Math.ceil(replicas);
  }

  /** Throws if the selector matched no pods. */
  static void requirePods(List<Pod> pods) throws InvalidMetricException {
    if (pods.isEmpty()) {
      throw new InvalidMetricException(
          "no pods returned by selector while calculating replica count");
    }
  }
}
