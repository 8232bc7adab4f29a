package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.PodSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import kontiki.node.kubelet.plan.PodActions;
import org.jspecify.annotations.Nullable;

/**
 * The growing pauses between a pod's failures. A start that failed is not tried during the pause,
 * whatever wakes the pod, unless its spec changes. Used by the pod's thread alone.
 */
final class Retries {
  /** Stands for the sandbox among the names of containers. */
  private static final String SANDBOX = "";

  private static final Duration FIRST = Duration.ofMillis(250);
  private static final Duration LONGEST = Duration.ofSeconds(30);

  private final Set<String> held = new HashSet<>();
  private @Nullable PodSpec spec;
  private Duration next = FIRST;
  private Instant until = Instant.MIN;

  /** All that the actions would start. */
  static Set<String> startsOf(PodActions actions) {
    return actions.sandboxAttempt() != null
        ? Set.of(SANDBOX)
        : actions.starts().stream().map(PodActions.Start::name).collect(Collectors.toSet());
  }

  /** These wait for the end of the pause that begins next. */
  void hold(Set<String> names) {
    held.addAll(names);
  }

  /** Begins a pause, and says how long it is. */
  Duration failed(Instant now) {
    Duration pause = next;
    until = now.plus(pause);
    next = Collections.min(List.of(pause.multipliedBy(2), LONGEST));
    return pause;
  }

  /** Nothing is amiss: the next pause is a short one. */
  void reset() {
    held.clear();
    next = FIRST;
  }

  /** Something has succeeded, which says nothing about what still waits. */
  void progressed() {
    if (held.isEmpty()) {
      reset();
    }
  }

  /** What of the actions may be done now, and when to ask for the rest. */
  PodActions due(PodSpec wanted, PodActions actions, Instant now) {
    if (!wanted.equals(spec)) {
      reset();
    }
    spec = wanted;
    if (!now.isBefore(until)) {
      held.clear();
    }
    if (held.isEmpty()) {
      return actions;
    }
    Instant other = actions.wakeAt();
    return new PodActions(
        actions.stopPod(),
        held.contains(SANDBOX) ? null : actions.sandboxAttempt(),
        actions.kills(),
        actions.starts().stream().filter(start -> !held.contains(start.name())).toList(),
        actions.crashLoops(),
        actions.backingOff(),
        other != null && other.isBefore(until) ? other : until);
  }
}
