package kontiki.orchestrator.controllers.job;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.batch.v1.PodFailurePolicy;
import io.fabric8.kubernetes.api.model.batch.v1.PodFailurePolicyOnExitCodesRequirement;
import io.fabric8.kubernetes.api.model.batch.v1.PodFailurePolicyRule;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The result of matching a failed pod against a pod failure policy. The first matching rule wins.
 * Pure.
 *
 * @param message why the Job fails; empty for the other actions
 */
record PodFailurePolicyResult(Action action, String message) {
  private static final PodFailurePolicyResult COUNTED =
      new PodFailurePolicyResult(Action.COUNT, "");

  enum Action {
    FAIL_JOB,
    FAIL_INDEX,
    IGNORE,
    COUNT
  }

  static PodFailurePolicyResult of(@Nullable PodFailurePolicy policy, Pod pod) {
    if (policy == null || policy.getRules() == null || pod.getStatus() == null) {
      return COUNTED;
    }
    for (int i = 0; i < policy.getRules().size(); i++) {
      PodFailurePolicyRule rule = policy.getRules().get(i);
      Optional<String> match = match(rule, pod);
      if (match.isPresent()) {
        String message =
            "%s matching %s rule at index %d".formatted(match.get(), rule.getAction(), i);
        return switch (rule.getAction()) {
          case "FailJob" -> new PodFailurePolicyResult(Action.FAIL_JOB, message);
          case "FailIndex" -> new PodFailurePolicyResult(Action.FAIL_INDEX, "");
          case "Ignore" -> new PodFailurePolicyResult(Action.IGNORE, "");
          default -> COUNTED;
        };
      }
    }
    return COUNTED;
  }

  /** Describes how the pod matches the rule; empty if it does not. */
  private static Optional<String> match(PodFailurePolicyRule rule, Pod pod) {
    String name = pod.getMetadata().getNamespace() + "/" + pod.getMetadata().getName();
    if (rule.getOnExitCodes() != null) {
      return Stream.of(
              pod.getStatus().getContainerStatuses(), pod.getStatus().getInitContainerStatuses())
          .flatMap(List::stream)
          .filter(container -> matches(rule.getOnExitCodes(), container))
          .findFirst()
          .map(container ->
              "Container %s for pod %s failed with exit code %d"
                  .formatted(container.getName(), name, exitCode(container)));
    }
    return pod.getStatus().getConditions().stream()
        .filter(condition -> matches(rule, condition))
        .findFirst()
        .map(condition -> "Pod %s has condition %s".formatted(name, condition.getType()));
  }

  private static boolean matches(
      PodFailurePolicyOnExitCodesRequirement requirement, ContainerStatus container) {
    int code = exitCode(container);
    boolean nameMatches =
        requirement.getContainerName() == null
            || requirement.getContainerName().equals(container.getName());
    return nameMatches
        && code != 0
        && requirement.getValues().contains(code) == "In".equals(requirement.getOperator());
  }

  private static boolean matches(PodFailurePolicyRule rule, PodCondition condition) {
    return rule.getOnPodConditions().stream()
        .anyMatch(requirement ->
            requirement.getType().equals(condition.getType())
                && (requirement.getStatus() == null ? "True" : requirement.getStatus())
                    .equals(condition.getStatus()));
  }

  /** Returns the exit code, or 0 if the container has not terminated. */
  private static int exitCode(ContainerStatus container) {
    var state = container.getState();
    return state == null || state.getTerminated() == null ? 0 : state.getTerminated().getExitCode();
  }
}
