package kontiki.node.setup.supervisor;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import kontiki.node.setup.host.processes.ProcessIdentity;
import org.jspecify.annotations.Nullable;

/** A supervised process and its state. Confined to the supervisor's thread. */
final class ManagedProcess {
  private static final Duration REAP_TIMEOUT = Duration.ofMillis(500);

  ProcessSpec processSpec;
  final List<ComponentMonitor> monitored;
  Instant started = Instant.EPOCH;
  private StartupProgress progress = new StartupProgress(Instant.EPOCH);

  /** Why this supervisor stopped the process; empty if it did not. */
  String stopReason = "";

  ManagedProcess(ProcessSpec processSpec, Instant now) {
    this.processSpec = processSpec;
    this.monitored =
        processSpec.components().stream().map(entry -> new ComponentMonitor(entry, now)).toList();
  }

  /** All components of a process start and stop together, so the first one is representative. */
  Optional<ProcessIdentity> process() {
    return monitored.getFirst().tracker.process();
  }

  void onStarted(ProcessIdentity process, Instant now) {
    progress = new StartupProgress(now);
    monitored.forEach(entry -> entry.onStarted(process, now));
  }

  /**
   * Records the CPU time of a starting process, and returns whether it is making progress. One
   * component's startup can keep the others in the process from responding.
   */
  boolean checkStartupProgress(Instant now) {
    if (monitored.stream().noneMatch(entry -> entry.tracker.phase() == ComponentPhase.STARTING)) {
      return false;
    }
    process().ifPresent(process -> progress.record(process.cpuTime(), now));
    return progress.isProgressing(now);
  }

  void onExited(String reason, Instant now) {
    monitored.forEach(entry -> entry.tracker.onExited(reason, now));
  }

  boolean wasHealthy() {
    return monitored.stream().anyMatch(entry -> entry.tracker.wasHealthy());
  }

  /**
   * Describes how the process exited. Waits briefly, because the kernel reports the exit before
   * Java does.
   *
   * @param child null if another supervisor started the process
   */
  String describeExit(@Nullable Process child) throws InterruptedException {
    if (child == null || !child.waitFor(REAP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
      return "it exited";
    }
    int code = child.exitValue();
    return code > 128
        ? "killed by signal " + (code - 128)
        : "it exited with code "
            + code
            + ComponentLogFile.lastError(processSpec.log())
                .map(errorLine -> " (" + errorLine + ")")
                .orElse("");
  }
}
