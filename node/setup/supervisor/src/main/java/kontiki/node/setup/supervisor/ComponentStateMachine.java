package kontiki.node.setup.supervisor;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import kontiki.base.time.Backoff;
import kontiki.node.setup.host.processes.ProcessIdentity;
import org.jspecify.annotations.Nullable;

/**
 * Tracks one component's phase, and decides when to start, restart or kill it. Reads no clock and
 * touches no process: the caller passes in times and events. Not thread-safe.
 */
final class ComponentStateMachine {

  static final Duration INITIAL_BACKOFF = Duration.ofSeconds(1);
  static final Duration MAX_BACKOFF = Duration.ofSeconds(30);

  /** The backoff is reset after a component has been healthy for this long. */
  static final Duration BACKOFF_RESET_AFTER = Duration.ofSeconds(60);

  /** The number of consecutive failed probes that makes a healthy component unhealthy. */
  static final int FAILURE_THRESHOLD = 3;

  /**
   * A started component is hung if it is unresponsive for this long, and for at least {@link
   * #HANG_PROBE_THRESHOLD} probes.
   */
  static final Duration HANG_TIMEOUT = Duration.ofSeconds(40);

  static final int HANG_PROBE_THRESHOLD = 3;

  /** How long a starting component may be unresponsive. Matches kubeadm's startup probes. */
  static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(240);

  private ComponentPhase phase = ComponentPhase.WAITING;
  private @Nullable ProcessIdentity process;
  private Instant since;
  private Instant notBefore;
  private @Nullable Instant healthySince;
  private boolean wasHealthy;
  private int restarts;
  private int consecutiveExits;
  private int failedProbes;
  private @Nullable Instant unresponsiveSince;
  private int unresponsiveProbes;
  private String problem = "";
  private String lastExitReason = "";

  ComponentStateMachine(Instant now) {
    since = now;
    notBefore = now;
  }

  /** Returns whether the component should be started now. */
  boolean shouldStart(Instant now) {
    return switch (phase) {
      case WAITING -> true;
      case RESTARTING -> !now.isBefore(notBefore);
      case STARTING, RUNNING, UNHEALTHY -> false;
    };
  }

  /** Records that the process was started or adopted. */
  void onStarted(ProcessIdentity identity, Instant now) {
    process = identity;
    failedProbes = 0;
    resetUnresponsive();
    enter(ComponentPhase.STARTING, now);
  }

  /** Records that the process exited or failed to start. */
  void onExited(String reason, Instant now) {
    Instant healthy = healthySince;
    if (healthy != null && !now.isBefore(healthy.plus(BACKOFF_RESET_AFTER))) {
      consecutiveExits = 0;
    }
    consecutiveExits++;
    notBefore = now.plus(Backoff.delay(INITIAL_BACKOFF, MAX_BACKOFF, consecutiveExits));
    restarts++;
    process = null;
    healthySince = null;
    problem = reason;
    lastExitReason = reason;
    enter(ComponentPhase.RESTARTING, now);
  }

  /** Resets the backoff after a settings change, so earlier failures do not delay the start. */
  void resetBackoff() {
    consecutiveExits = 0;
    notBefore = since;
  }

  /** Records a successful probe. */
  void onHealthy(Instant now) {
    failedProbes = 0;
    resetUnresponsive();
    problem = "";
    wasHealthy = true;
    if (phase == ComponentPhase.STARTING || phase == ComponentPhase.UNHEALTHY) {
      healthySince = now;
      enter(ComponentPhase.RUNNING, now);
    }
  }

  /** Records a failed probe that got a response, so a restart would not help. */
  void onUnready(String reason, Instant now) {
    resetUnresponsive();
    recordFailure(reason, now);
  }

  /** Records a probe that found the component unresponsive. */
  void onUnresponsive(String reason, Instant now) {
    if (unresponsiveSince == null) {
      unresponsiveSince = now;
    }
    unresponsiveProbes++;
    recordFailure(reason, now);
  }

  private void resetUnresponsive() {
    unresponsiveSince = null;
    unresponsiveProbes = 0;
  }

  /** Returns how long the component has been unresponsive, if that is long enough to kill it. */
  Optional<Duration> hungFor(Instant now) {
    Instant start = unresponsiveSince;
    if (process == null || start == null || unresponsiveProbes < HANG_PROBE_THRESHOLD) {
      return Optional.empty();
    }
    Duration elapsed = Duration.between(start, now);
    Duration limit = phase == ComponentPhase.STARTING ? STARTUP_TIMEOUT : HANG_TIMEOUT;
    return elapsed.compareTo(limit) < 0 ? Optional.empty() : Optional.of(elapsed);
  }

  private void recordFailure(String reason, Instant now) {
    failedProbes++;
    if (phase == ComponentPhase.STARTING) {
      problem = reason;
    } else if (phase == ComponentPhase.RUNNING && failedProbes >= FAILURE_THRESHOLD) {
      problem = reason;
      healthySince = null;
      enter(ComponentPhase.UNHEALTHY, now);
    }
  }

  /** Restores the restart count and last exit reason from a previous supervisor's report. */
  void restoreFrom(ComponentReport earlier) {
    restarts = earlier.restarts();
    lastExitReason = earlier.lastExitReason();
  }

  private void enter(ComponentPhase next, Instant now) {
    phase = next;
    since = now;
  }

  ComponentPhase phase() {
    return phase;
  }

  /** Returns whether any probe has succeeded, also before a restart. */
  boolean wasHealthy() {
    return wasHealthy;
  }

  Optional<ProcessIdentity> process() {
    return Optional.ofNullable(process);
  }

  ComponentReport report(String name, String processName) {
    return new ComponentReport(
        name,
        processName,
        phase,
        Optional.ofNullable(process),
        since,
        restarts,
        problem,
        lastExitReason);
  }
}
