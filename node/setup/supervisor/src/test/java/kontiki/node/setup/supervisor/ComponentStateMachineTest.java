package kontiki.node.setup.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import kontiki.node.setup.host.processes.ProcessIdentity;
import org.junit.jupiter.api.Test;

class ComponentStateMachineTest {

  private static final ProcessIdentity PROCESS = new ProcessIdentity(7, 7);

  private Instant now = Instant.EPOCH;
  private final ComponentStateMachine tracker = new ComponentStateMachine(now);

  /** Returns the seconds until a component that has just exited is restarted. */
  private long secondsUntilDue() {
    Instant end = now;
    while (!tracker.shouldStart(now)) {
      now = now.plusMillis(100);
    }
    return Duration.between(end, now).toSeconds();
  }

  private void startAndExit() {
    tracker.onStarted(PROCESS, now);
    tracker.onExited("it ended", now);
  }

  @Test
  void startsOnceAndBecomesHealthy() {
    assertThat(tracker.shouldStart(now)).isTrue();
    tracker.onStarted(PROCESS, now);
    assertThat(tracker.shouldStart(now)).isFalse();
    assertThat(tracker.phase()).isEqualTo(ComponentPhase.STARTING);
    tracker.onHealthy(now);
    assertThat(tracker.phase()).isEqualTo(ComponentPhase.RUNNING);
  }

  @Test
  void backoffDoublesUpTo30Seconds() {
    List<Long> pauses = new ArrayList<>();
    for (int i = 0; i < 7; i++) {
      startAndExit();
      pauses.add(secondsUntilDue());
    }
    assertThat(pauses).containsExactly(1L, 2L, 4L, 8L, 16L, 30L, 30L);
    assertThat(tracker.report("x", "x").restarts()).isEqualTo(7);
  }

  @Test
  void healthyMinuteResetsBackoff() {
    startAndExit();
    secondsUntilDue();
    startAndExit();
    secondsUntilDue();
    tracker.onStarted(PROCESS, now);
    tracker.onHealthy(now);
    now = now.plusSeconds(60);
    tracker.onExited("killed by signal 9", now);
    assertThat(secondsUntilDue()).isEqualTo(1);
  }

  @Test
  void shorterHealthyPeriodKeepsBackoff() {
    startAndExit();
    secondsUntilDue();
    tracker.onStarted(PROCESS, now);
    tracker.onHealthy(now);
    now = now.plusSeconds(59);
    tracker.onExited("killed by signal 9", now);
    assertThat(secondsUntilDue()).isEqualTo(2);
  }

  @Test
  void toleratesFewFailuresAndRecoversOnSuccess() {
    tracker.onStarted(PROCESS, now);
    tracker.onHealthy(now);
    tracker.onUnready("slow", now);
    tracker.onUnready("slow", now);
    assertThat(tracker.phase()).isEqualTo(ComponentPhase.RUNNING);
    tracker.onUnready("slow", now);
    assertThat(tracker.report("x", "x").phase()).isEqualTo(ComponentPhase.UNHEALTHY);
    assertThat(tracker.report("x", "x").problem()).isEqualTo("slow");
    tracker.onHealthy(now);
    assertThat(tracker.phase()).isEqualTo(ComponentPhase.RUNNING);
    assertThat(tracker.report("x", "x").problem()).isEmpty();
  }

  private void unresponsiveFor(Duration time) {
    Instant end = now.plus(time);
    for (; now.isBefore(end); now = now.plusSeconds(5)) {
      tracker.onUnresponsive("no answer within 3 s", now);
    }
  }

  @Test
  void unresponsiveComponentIsHung() {
    tracker.onStarted(PROCESS, now);
    tracker.onHealthy(now);
    unresponsiveFor(ComponentStateMachine.HANG_TIMEOUT);
    assertThat(tracker.report("x", "x").problem()).isEqualTo("no answer within 3 s");
    assertThat(tracker.hungFor(now)).contains(ComponentStateMachine.HANG_TIMEOUT);
    tracker.onHealthy(now);
    assertThat(tracker.hungFor(now)).isEmpty();
  }

  @Test
  void respondingComponentIsNeverHung() {
    tracker.onStarted(PROCESS, now);
    tracker.onHealthy(now);
    for (int i = 0; i < 1000; i++) {
      now = now.plusSeconds(5);
      tracker.onUnready("/readyz answers 500", now);
      assertThat(tracker.hungFor(now)).isEmpty();
    }
    assertThat(tracker.phase()).isEqualTo(ComponentPhase.UNHEALTHY);
  }

  @Test
  void singleFailureAfterHostSuspendIsNotHung() {
    tracker.onStarted(PROCESS, now);
    tracker.onHealthy(now);
    tracker.onUnresponsive("no answer", now);
    now = now.plus(Duration.ofHours(1));
    tracker.onUnresponsive("no answer", now);
    assertThat(tracker.hungFor(now)).isEmpty();
  }

  @Test
  void startupTimeoutExcludesTimeBeforeFirstProbeAndWhileResponding() {
    tracker.onStarted(PROCESS, now);
    now = now.plus(ComponentStateMachine.STARTUP_TIMEOUT);
    unresponsiveFor(Duration.ofSeconds(20));
    assertThat(tracker.hungFor(now)).isEmpty();
    tracker.onUnready("/readyz returned 500", now);
    unresponsiveFor(ComponentStateMachine.STARTUP_TIMEOUT.minusSeconds(5));
    assertThat(tracker.hungFor(now)).isEmpty();
  }

  @Test
  void componentWithoutProbeResultReportsItsPhase() {
    tracker.onStarted(PROCESS, now);
    assertThat(tracker.report("x", "x").problemOrPhase()).isEqualTo("it is still starting");
    tracker.onUnready("/readyz returned 500", now);
    assertThat(tracker.report("x", "x").problemOrPhase()).isEqualTo("/readyz returned 500");
  }

  @Test
  void startupHasLongerTimeout() {
    tracker.onStarted(PROCESS, now);
    unresponsiveFor(ComponentStateMachine.HANG_TIMEOUT.multipliedBy(2));
    assertThat(tracker.hungFor(now)).isEmpty();
    unresponsiveFor(ComponentStateMachine.STARTUP_TIMEOUT);
    assertThat(tracker.hungFor(now)).isPresent();
    tracker.onExited("killed", now);
    assertThat(tracker.hungFor(now)).isEmpty();
  }
}
