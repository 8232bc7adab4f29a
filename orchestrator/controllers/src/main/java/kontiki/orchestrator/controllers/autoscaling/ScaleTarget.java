package kontiki.orchestrator.controllers.autoscaling;

import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Optional;
import kontiki.orchestrator.api.selector.LabelSelector;
import kontiki.orchestrator.controllers.autoscaling.HpaLimitedReplicaCount.Cause;

/**
 * A snapshot of the workload that an HPA scales.
 *
 * @param replicas the workload's {@code spec.replicas}
 * @param statusReplicas the workload's {@code status.replicas}
 * @param selector the pod selector; empty if the scale has none
 * @param pods the pods that the selector matches
 * @param autoscalers all HPAs that select any of these pods, including this one
 */
record ScaleTarget(
    int replicas, int statusReplicas, String selector, List<Pod> pods, List<String> autoscalers) {
  ScaleTarget {
    pods = List.copyOf(pods);
    autoscalers = List.copyOf(autoscalers);
  }

  /** Returns why the selector is missing, invalid or ambiguous; empty if it is usable. */
  Optional<Cause> selectorProblem() {
    if (selector.isEmpty()) {
      return Optional.of(new Cause("SelectorRequired", "selector is required"));
    }
    try {
      var _ = LabelSelector.parse(selector);
    } catch (IllegalArgumentException e) {
      return Optional.of(
          new Cause(
              "InvalidSelector",
              "couldn't convert selector into a corresponding internal selector object: "
                  + e.getMessage()));
    }
    return autoscalers.size() > 1
        ? Optional.of(
            new Cause(
                "AmbiguousSelector",
                "pods by selector %s are controlled by multiple HPAs: [%s]"
                    .formatted(selector, String.join(" ", autoscalers))))
        : Optional.empty();
  }
}
