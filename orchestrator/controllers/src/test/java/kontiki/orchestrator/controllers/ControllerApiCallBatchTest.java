package kontiki.orchestrator.controllers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ControllerApiCallBatchTest {
  private final AtomicInteger done = new AtomicInteger();

  @Test
  void runsTasksConcurrently() {
    CyclicBarrier all = new CyclicBarrier(4);
    ControllerApiCallBatch.bounded(4).forEach(numbers(8), number -> await(all));
    assertThat(done).hasValue(8);
  }

  @Test
  void limitsConcurrency() {
    AtomicInteger now = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    ControllerApiCallBatch.bounded(3)
        .forEach(
            numbers(200),
            number -> {
              most.accumulateAndGet(now.incrementAndGet(), Math::max);
              Thread.yield();
              now.decrementAndGet();
            });
    assertThat(most.get()).isBetween(1, 3);
  }

  @Test
  void propagatesFailureToCaller() {
    assertThatThrownBy(() ->
            ControllerApiCallBatch.bounded(4)
                .forEach(
                    numbers(3),
                    number -> {
                      if (number == 1) {
                        throw new IllegalArgumentException("no");
                      }
                      done.incrementAndGet();
                    }))
        .hasRootCauseMessage("no");
    assertThat(done).hasValue(2);
  }

  private void await(CyclicBarrier all) {
    try {
      all.await(20, TimeUnit.SECONDS);
      done.incrementAndGet();
    } catch (InterruptedException | BrokenBarrierException | TimeoutException e) {
      throw new AssertionError(e);
    }
  }

  private static List<Integer> numbers(int count) {
    return IntStream.range(0, count).boxed().toList();
  }
}
