package kontiki.orchestrator.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import kontiki.base.metrics.MetricsRegistry;
import kontiki.base.time.MonotonicClock;
import kontiki.orchestrator.client.memory.SteppingClock;
import org.junit.jupiter.api.Test;

class WorkQueueTest {
  private final SteppingClock clock = new SteppingClock();
  private Duration clockStep = Duration.ZERO;
  private final InstantSource wallClock =
      new MonotonicClock.Pair(() -> clock.instant().plus(clockStep), clock);
  private final WorkQueue<String> queue = new WorkQueue<>(wallClock);

  @Test
  void deduplicatesKeys() {
    queue.add("a");
    queue.add("a");
    assertThat(queue.poll()).contains("a");
    assertThat(queue.poll()).isEmpty();
  }

  @Test
  void requeuesKeyAddedDuringProcessing() {
    queue.add("a");
    assertThat(queue.poll()).contains("a");
    queue.add("a");
    assertThat(queue.poll()).isEmpty();
    queue.done("a");
    assertThat(queue.poll()).contains("a");
  }

  private List<String> metrics() {
    return new MetricsRegistry()
        .add(out -> queue.writeMetrics(out, "q"))
        .text()
        .replace("{name=\"q\"}", "")
        .lines()
        .toList();
  }

  @Test
  void metricsCountEachQueuedKeyOnce() {
    queue.add("a");
    queue.add("a");
    queue.add("b");
    assertThat(queue.poll()).contains("a");
    queue.add("a");
    queue.addRateLimited("c");
    assertThat(metrics())
        .contains(
            "workqueue_adds_total 3",
            "workqueue_depth 2",
            "workqueue_retries_total 1",
            "workqueue_queue_duration_seconds_count 1",
            "workqueue_work_duration_seconds_count 0")
        .doesNotContain("workqueue_longest_running_processor_seconds 0");

    queue.done("a");
    assertThat(metrics())
        .contains(
            "workqueue_depth 2",
            "workqueue_work_duration_seconds_count 1",
            "workqueue_unfinished_work_seconds 0",
            "workqueue_longest_running_processor_seconds 0",
            "workqueue_queue_duration_seconds_bucket{name=\"q\",le=\"1e-08\"} 0");
  }

  @Test
  void usesShortestDelay() {
    queue.addAfter("a", Duration.ofSeconds(10));
    queue.addAfter("a", Duration.ofSeconds(2));
    queue.addAfter("a", Duration.ofSeconds(5));
    clock.advance(Duration.ofSeconds(2));
    assertThat(queue.poll()).contains("a");
    queue.done("a");
    clock.advance(Duration.ofSeconds(20));
    assertThat(queue.poll()).isEmpty();
  }

  @Test
  void backsOffExponentiallyOnFailure() {
    for (long expected : List.of(5L, 10L, 20L, 40L)) {
      queue.addRateLimited("a");
      assertThat(queue.nextDue()).contains(clock.instant().plusMillis(expected));
      clock.advance(Duration.ofMillis(expected));
      assertThat(queue.poll()).contains("a");
      queue.done("a");
    }
    queue.forget("a");
    queue.addRateLimited("a");
    assertThat(queue.nextDue()).contains(clock.instant().plusMillis(5));
  }

  @Test
  void neverGivesSameKeyToTwoWorkers() throws InterruptedException {
    WorkQueue<String> real = new WorkQueue<>(InstantSource.system());
    AtomicInteger inside = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    CountDownLatch worked = new CountDownLatch(200);
    WorkLoop<String> loop =
        new WorkLoop<>(
            "test",
            real,
            key -> {
              most.accumulateAndGet(inside.incrementAndGet(), Math::max);
              Thread.yield();
              inside.decrementAndGet();
              worked.countDown();
              return worked.getCount() > 0 ? Duration.ofNanos(1) : null;
            });
    loop.start(4);
    for (int i = 0; i < 200; i++) {
      real.add("only");
    }
    assertThat(worked.await(20, TimeUnit.SECONDS)).isTrue();
    loop.close();
    assertThat(most).hasValue(1);
  }

  @Test
  void releasesDelayedKeysOnceWhenClockIsSetBack() {
    queue.addAfter("a", Duration.ofSeconds(5));
    clockStep = Duration.ofHours(-1);
    assertThat(queue.poll()).contains("a");

    queue.addAfter("b", Duration.ofSeconds(5));
    assertThat(queue.poll()).isEmpty();
    clock.advance(Duration.ofSeconds(5));
    assertThat(queue.poll()).contains("b");
  }
}
