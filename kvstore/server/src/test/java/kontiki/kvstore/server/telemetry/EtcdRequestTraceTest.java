package kontiki.kvstore.server.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import kontiki.kvstore.server.telemetry.EtcdRequestTrace.Step;
import org.junit.jupiter.api.Test;

class EtcdRequestTraceTest {
  private static final long START = Long.MAX_VALUE - 1000;

  private final EtcdRequestTrace trace = new EtcdRequestTrace(START);

  private static long after(long millis) {
    return START + TimeUnit.MILLISECONDS.toNanos(millis);
  }

  @Test
  void stepLastsUntilNextStep() {
    trace.enter(Step.QUEUE, after(1));
    trace.enter(Step.COMMIT, after(3));
    trace.enter(Step.APPLY, after(803));
    trace.enter(Step.ANSWER, after(810));
    assertThat(trace.text(after(810)))
        .isEqualTo("slowest=commit receive_ms=1 queue_ms=2 commit_ms=800 apply_ms=7 answer_ms=0");
  }

  @Test
  void unfinishedStepGetsRemainingTime() {
    trace.enter(Step.QUEUE, after(0));
    assertThat(trace.text(after(7000))).isEqualTo("slowest=queue receive_ms=0 queue_ms=7000");
  }

  @Test
  void repeatedStepRestarts() {
    trace.enter(Step.QUEUE, after(0));
    trace.enter(Step.COMMIT, after(1));
    trace.enter(Step.COMMIT, after(500));
    assertThat(trace.text(after(600)))
        .isEqualTo("slowest=queue receive_ms=0 queue_ms=500 commit_ms=100");
  }

  @Test
  void requestWithoutStepsReportsNothing() {
    assertThat(trace.text(after(5))).isEmpty();
  }

  @Test
  void servingThreadExposesCurrentTrace() {
    assertThat(EtcdRequestTrace.current()).isNull();
    trace.run(() -> assertThat(EtcdRequestTrace.current()).isSameAs(trace));
    assertThat(EtcdRequestTrace.current()).isNull();
  }
}
