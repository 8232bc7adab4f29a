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
 * The exponential backoff between a pod's failed syncs. A failed start is not retried during the
 * backoff, even if the worker is woken, unless the spec changes. Used only by the pod worker
 * thread.
 */
final class PodSyncBackoff {
  /** Represents the sandbox in a set of container names. */
  private static final String SANDBOX = "";

  private static final Duration INITIAL_DELAY = Duration.ofMillis(250);
  private static final Duration MAX_DELAY = Duration.ofSeconds(30);
  private static final Duration MAX_SHORT_DELAY = Duration.ofSeconds(4);

  private final Set<String> held = new HashSet<>();
  private @Nullable PodSpec spec;
  private Duration nextDelay = INITIAL_DELAY;
  private Instant until = Instant.MIN;

  /** Returns the names of everything that the actions would start. */
  static Set<String> startsOf(PodActions actions) {
    return actions.sandboxAttempt() != null
        ? Set.of(SANDBOX)
        : actions.starts().stream().map(PodActions.Start::name).collect(Collectors.toSet());
  }

  /** Holds these starts back until the next backoff expires. */
  void hold(Set<String> names) {
    held.addAll(names);
  }

  /** Starts a backoff and returns its duration. */
  Duration recordFailure(Instant now) {
    Duration delay = nextDelay;
    until = now.plus(delay);
    nextDelay = Collections.min(List.of(delay.multipliedBy(2), MAX_DELAY));
    return delay;
  }

  /**
   * Keeps the next backoff short, for a condition that is cheap to check and not the pod's fault.
   */
  void shorten() {
    nextDelay = Collections.min(List.of(nextDelay, MAX_SHORT_DELAY));
  }

  /** Resets the backoff to its initial delay. */
  void reset() {
    held.clear();
    nextDelay = INITIAL_DELAY;
  }

  /** Resets the backoff after a success, unless other starts are still held back. */
  void recordProgress() {
    if (held.isEmpty()) {
      reset();
    }
  }

  /** Returns the actions that are not held back, with the time at which to retry the rest. */
  PodActions dueActions(PodSpec currentSpec, PodActions actions, Instant now) {
    if (!currentSpec.equals(spec)) {
      reset();
    }
    spec = currentSpec;
    boolean clockWasSetBack = until.isAfter(now.plus(MAX_DELAY));
    if (!now.isBefore(until) || clockWasSetBack) {
      held.clear();
    }
    if (held.isEmpty()) {
      return actions;
    }
    Instant other = actions.requeueAt();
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
