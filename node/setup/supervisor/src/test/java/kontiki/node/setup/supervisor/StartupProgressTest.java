package kontiki.node.setup.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import kontiki.base.time.Poller;
import kontiki.node.setup.host.processes.ProcessIdentity;
import org.junit.jupiter.api.Test;

class StartupProgressTest {
  private Instant now = Instant.EPOCH;
  private Duration cpuTime = Duration.ZERO;
  private final StartupProgress progress = new StartupProgress(now);

  private boolean isProgressingAfter(Duration time, int cpuPercent) {
    for (long second = 0; second < time.toSeconds(); second++) {
      now = now.plusSeconds(1);
      cpuTime = cpuTime.plusMillis(10L * cpuPercent);
      progress.record(cpuTime, now);
    }
    return progress.isProgressing(now);
  }

  @Test
  void slowProcessMakesProgressUntilItStopsUsingCpu() {
    assertThat(isProgressingAfter(Duration.ofMinutes(10), 3)).isTrue();
    assertThat(isProgressingAfter(ComponentStateMachine.HANG_TIMEOUT, 0)).isFalse();
  }

  @Test
  void endlessLoopReachesTheLimit() {
    assertThat(isProgressingAfter(StartupProgress.MAX_STARTUP_TIME, 100)).isFalse();
  }

  @Test
  void runningProcessCountsOnlyWhileOneOfItsComponentsIsStarting() {
    List<SupervisedComponent> components =
        Stream.of("store", "apiserver")
            .map(name -> new SupervisedComponent(name, new HealthProbe.ProcessAlive()))
            .toList();
    ManagedProcess managed =
        new ManagedProcess(
            new ProcessSpec(
                "x", Optional.empty(), List.of("x"), new TreeMap<>(), Path.of("x.log"), components),
            now);
    ProcessIdentity self = ProcessIdentity.current();
    assertThat(Poller.until(Duration.ofMinutes(1), () -> self.cpuTime().toSeconds() >= 1)).isTrue();
    managed.onStarted(self, now);

    managed.monitored.getFirst().tracker.onHealthy(now);
    assertThat(managed.checkStartupProgress(now)).isTrue();
    managed.monitored.getLast().tracker.onHealthy(now);
    assertThat(managed.checkStartupProgress(now)).isFalse();
  }
}
