package kontiki.orchestrator.controllers.autoscaling;

import io.fabric8.kubernetes.api.model.Pod;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The replica count computed from per-pod metric values. Pure. */
record PodDemand(int replicas, Yardstick.Usage usage) {
  /**
   * Computes the replica count.
   *
   * @param current the current {@code spec.replicas}
   * @param values the metric values by pod name; those of ignored and unready pods are skipped
   */
  static PodDemand of(
      int current,
      Map<String, Reading.OfPod> values,
      PodGroups groups,
      Yardstick yardstick,
      Tolerance tolerance)
      throws UnknownMetricException {
    Map<String, Long> counted = new HashMap<>();
    values.forEach((name, value) -> {
      if (!groups.ignored().contains(name) && !groups.unready().contains(name)) {
        counted.put(name, value.milli());
      }
    });
    if (counted.isEmpty()) {
      throw new UnknownMetricException("did not receive metrics for any ready pods");
    }
    Yardstick.Usage usage = yardstick.measure(counted);
    double ratio = usage.ratio();
    boolean withUnready = !groups.unready().isEmpty() && ratio > 1;
    if (!withUnready && groups.missing().isEmpty()) {
      int wanted = tolerance.covers(ratio) ? current : ceil(ratio * groups.ready());
      return new PodDemand(wanted, usage);
    }
    // Fill in missing values conservatively, so that they dampen the change.
    if (ratio < 1) {
      groups.missing().forEach(name -> counted.put(name, yardstick.assumed(name)));
    } else if (ratio > 1) {
      groups.missing().forEach(name -> counted.put(name, 0L));
    }
    if (withUnready) {
      groups.unready().forEach(name -> counted.put(name, 0L));
    }
    double cautious = yardstick.measure(counted).ratio();
    int wanted = ceil(cautious * counted.size());
    boolean turned = ratio < 1 && cautious > 1 || ratio > 1 && cautious < 1;
    boolean against = cautious < 1 && wanted > current || cautious > 1 && wanted < current;
    boolean stays = tolerance.covers(cautious) || turned || against;
    return new PodDemand(stays ? current : wanted, usage);
  }

  static int ceil(double replicas) {
    return (int) Math.ceil(replicas);
  }

  /** Throws if the selector matched no pods. */
  static void requireSome(List<Pod> pods) throws UnknownMetricException {
    if (pods.isEmpty()) {
      throw new UnknownMetricException(
          "no pods returned by selector while calculating replica count");
    }
  }
}
