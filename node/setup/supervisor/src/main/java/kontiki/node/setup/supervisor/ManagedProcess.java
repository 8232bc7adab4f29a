package kontiki.node.setup.supervisor;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import kontiki.node.setup.host.processes.ProcessIdentity;

/** A supervised process and its state. Confined to the supervisor's thread. */
final class ManagedProcess {
  ProcessSpec processSpec;
  final List<ComponentMonitor> monitored;
  Instant started = Instant.EPOCH;
  private StartupProgress progress = new StartupProgress(Instant.EPOCH);

  /** Why this supervisor stopped the process; empty if it did not. */
  String stopReason = "";

  /** The process whose exit triggers a postponed restart of this one. */
  Optional<ProcessIdentity> restartAfter = Optional.empty();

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
}
