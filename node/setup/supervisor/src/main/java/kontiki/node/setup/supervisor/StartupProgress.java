package kontiki.node.setup.supervisor;

import java.time.Duration;
import java.time.Instant;

/**
 * Distinguishes a slow startup from a hung one by the CPU time of the process. Reads no clock. Not
 * thread-safe.
 */
final class StartupProgress {
  /** A process that uses this much CPU time within the hang timeout is making progress. */
  private static final Duration MIN_CPU_TIME = Duration.ofSeconds(1);

  /** An endless loop also uses CPU time, so progress counts only for this long. */
  static final Duration MAX_STARTUP_TIME = Duration.ofMinutes(15);

  private final Instant deadline;
  private Instant lastProgress = Instant.MIN;
  private Duration cpuTimeAtLastProgress = Duration.ZERO;

  StartupProgress(Instant started) {
    deadline = started.plus(MAX_STARTUP_TIME);
  }

  /** Records the total CPU time that the process has used. */
  void record(Duration cpuTime, Instant now) {
    if (cpuTime.minus(cpuTimeAtLastProgress).compareTo(MIN_CPU_TIME) >= 0) {
      cpuTimeAtLastProgress = cpuTime;
      lastProgress = now;
    }
  }

  boolean isProgressing(Instant now) {
    return now.isBefore(deadline)
        && now.isBefore(lastProgress.plus(ComponentStateMachine.HANG_TIMEOUT));
  }
}
