package kontiki.node.host.supervise;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import kontiki.node.host.machine.ProcessIdentity;
import org.jspecify.annotations.Nullable;

/**
 * Tracks one component's phase, and decides when to start, restart or kill it. Reads no clock and
 * touches no process: the caller passes in times and events. Not thread-safe.
 */
final class Tracker {

  static final Duration FIRST_DELAY = Duration.ofSeconds(1);
  static final Duration LONGEST_DELAY = Duration.ofSeconds(30);

  /** The backoff is reset after a component has been healthy for this long. */
  static final Duration FORGET_AFTER = Duration.ofSeconds(60);

  /** The number of consecutive failed probes that makes a healthy component unhealthy. */
  static final int TOLERATED_FAILURES = 3;

  /**
   * A started component is hung if it is unresponsive for this long, and for at least {@link
   * #HANGS_AFTER_QUESTIONS} probes.
   */
  static final Duration HANGS_AFTER = Duration.ofSeconds(40);

  static final int HANGS_AFTER_QUESTIONS = 3;

  /** How long a starting component may be unresponsive. Matches kubeadm's startup probes. */
  static final Duration START_LIMIT = Duration.ofSeconds(240);

  private Phase phase = Phase.WAITING;
  private @Nullable ProcessIdentity process;
  private Instant since;
  private Instant notBefore;
  private @Nullable Instant healthySince;
  private int restarts;
  private int endsInARow;
  private int badAnswers;
  private @Nullable Instant silentSince;
  private int silences;
  private String problem = "";
  private String lastEnd = "";

  Tracker(Instant now) {
    since = now;
    notBefore = now;
  }

  /** Returns whether the component should be started now. */
  boolean isDue(Instant now) {
    return switch (phase) {
      case WAITING -> true;
      case RESTARTING -> !now.isBefore(notBefore);
      case STARTING, RUNNING, UNHEALTHY -> false;
    };
  }

  /** Records that the process was started or adopted. */
  void runs(ProcessIdentity identity, Instant now) {
    process = identity;
    badAnswers = 0;
    heard();
    enter(Phase.STARTING, now);
  }

  /** Records that the process exited or failed to start. */
  void ended(String reason, Instant now) {
    Instant healthy = healthySince;
    if (healthy != null && !now.isBefore(healthy.plus(FORGET_AFTER))) {
      endsInARow = 0;
    }
    Duration delay = FIRST_DELAY.multipliedBy(1L << Math.min(endsInARow, 10));
    notBefore = now.plus(delay.compareTo(LONGEST_DELAY) > 0 ? LONGEST_DELAY : delay);
    endsInARow++;
    restarts++;
    process = null;
    healthySince = null;
    problem = reason;
    lastEnd = reason;
    enter(Phase.RESTARTING, now);
  }

  /**
   * Resets the backoff after a settings change, so that earlier failures no longer delay the start.
   */
  void resetBackoff() {
    endsInARow = 0;
    notBefore = since;
  }

  /** Records a successful probe. */
  void isHealthy(Instant now) {
    badAnswers = 0;
    heard();
    problem = "";
    if (phase == Phase.STARTING || phase == Phase.UNHEALTHY) {
      healthySince = now;
      enter(Phase.RUNNING, now);
    }
  }

  /** Records a failed probe that got a response, so a restart would not help. */
  void isNotHealthy(String reason, Instant now) {
    heard();
    answeredBadly(reason, now);
  }

  /** Records a probe that found the component unresponsive. */
  void isSilent(String reason, Instant now) {
    if (silentSince == null) {
      silentSince = phase == Phase.STARTING ? since : now;
    }
    silences++;
    answeredBadly(reason, now);
  }

  private void heard() {
    silentSince = null;
    silences = 0;
  }

  /** Returns how long the component has been unresponsive, if that is long enough to kill it. */
  Optional<Duration> hangs(Instant now) {
    Instant start = silentSince;
    if (process == null || start == null || silences < HANGS_AFTER_QUESTIONS) {
      return Optional.empty();
    }
    Duration silence = Duration.between(start, now);
    Duration limit = phase == Phase.STARTING ? START_LIMIT : HANGS_AFTER;
    return silence.compareTo(limit) < 0 ? Optional.empty() : Optional.of(silence);
  }

  private void answeredBadly(String reason, Instant now) {
    badAnswers++;
    if (phase == Phase.STARTING) {
      problem = reason;
    } else if (phase == Phase.RUNNING && badAnswers >= TOLERATED_FAILURES) {
      problem = reason;
      healthySince = null;
      enter(Phase.UNHEALTHY, now);
    }
  }

  /** Restores the restart count and last exit reason from a previous supervisor's report. */
  void continueFrom(ComponentReport earlier) {
    restarts = earlier.restarts();
    lastEnd = earlier.lastEnd();
  }

  private void enter(Phase next, Instant now) {
    phase = next;
    since = now;
  }

  Phase phase() {
    return phase;
  }

  Optional<ProcessIdentity> process() {
    return Optional.ofNullable(process);
  }

  ComponentReport report(String name, String processName) {
    return new ComponentReport(
        name, processName, phase, Optional.ofNullable(process), since, restarts, problem, lastEnd);
  }
}
