package kontiki.orchestrator.client;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Interprets the status of pods for controllers. */
public final class Pods {
  private Pods() {}

  /** Returns the phase, or Pending if none is set yet. */
  public static String phase(Pod pod) {
    return pod.getStatus() == null || pod.getStatus().getPhase() == null
        ? "Pending"
        : pod.getStatus().getPhase();
  }

  /** Returns whether the pod is in a terminal phase: Succeeded or Failed. */
  public static boolean isFinished(Pod pod) {
    String phase = phase(pod);
    return phase.equals("Succeeded") || phase.equals("Failed");
  }

  /** Returns whether the pod is neither finished nor terminating. */
  public static boolean isActive(Pod pod) {
    return !isFinished(pod) && !isTerminating(pod);
  }

  public static boolean isTerminating(Pod pod) {
    return pod.getMetadata().getDeletionTimestamp() != null;
  }

  /** Returns the node that the pod is bound to, or an empty string. */
  public static String nodeName(Pod pod) {
    String name = pod.getSpec() == null ? null : pod.getSpec().getNodeName();
    return name == null ? "" : name;
  }

  public static Optional<PodCondition> condition(Pod pod, String type) {
    if (pod.getStatus() == null || pod.getStatus().getConditions() == null) {
      return Optional.empty();
    }
    return pod.getStatus().getConditions().stream()
        .filter(c -> type.equals(c.getType()))
        .findFirst();
  }

  public static boolean isReady(Pod pod) {
    return condition(pod, "Ready").filter(c -> "True".equals(c.getStatus())).isPresent();
  }

  /** Returns when the pod became ready, or empty if it is not ready or the time is unknown. */
  public static Optional<Instant> readySince(Pod pod) {
    return condition(pod, "Ready")
        .filter(c -> "True".equals(c.getStatus()))
        .flatMap(c -> Timestamps.parse(c.getLastTransitionTime()));
  }

  /** Returns whether the pod has been ready for at least {@code minReadySeconds}. */
  public static boolean isAvailable(Pod pod, int minReadySeconds, Instant now) {
    if (!isReady(pod)) {
      return false;
    }
    return minReadySeconds == 0
        || readySince(pod)
            .filter(t -> !t.plus(Duration.ofSeconds(minReadySeconds)).isAfter(now))
            .isPresent();
  }

  /** Returns the time until the next ready pod becomes available, or empty if none is waiting. */
  public static Optional<Duration> untilAvailable(
      List<Pod> pods, int minReadySeconds, Instant now) {
    Duration minReady = Duration.ofSeconds(minReadySeconds);
    return pods.stream()
        .filter(Pods::isActive)
        .flatMap(pod -> readySince(pod).stream())
        .map(since -> Duration.between(now, since.plus(minReady)))
        .filter(Duration::isPositive)
        .min(Duration::compareTo);
  }
}
