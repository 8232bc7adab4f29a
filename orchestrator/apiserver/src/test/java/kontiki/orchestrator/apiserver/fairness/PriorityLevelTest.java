package kontiki.orchestrator.apiserver.fairness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import kontiki.orchestrator.apiserver.fairness.FairQueueSet.QueuingConfig;
import kontiki.orchestrator.apiserver.fairness.PriorityLevel.Outcome;
import kontiki.orchestrator.apiserver.fairness.PriorityLevel.SeatRequest;
import org.junit.jupiter.api.Test;

class PriorityLevelTest {
  private static final long LONG = TimeUnit.MINUTES.toNanos(1);
  private static final int SEATS = 4;

  private static PriorityLevel level(int queueLength) {
    PriorityLevel level = new PriorityLevel(new QueuingConfig(8, 2, queueLength));
    level.limit(SEATS);
    return level;
  }

  private static Outcome enter(SeatRequest claim, long flow) throws InterruptedException {
    return claim.tryStart() ? Outcome.STARTED : claim.await(flow, LONG);
  }

  @Test
  void respectsSeatLimitAndDispatchesEveryRequest() throws Exception {
    PriorityLevel level = level(10_000);
    AtomicInteger working = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    List<Future<Outcome>> all = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < 20_000; i++) {
        int wanted = 1 + i % 3;
        long flow = i % 7;
        all.add(
            threads.submit(() -> {
              SeatRequest claim = level.newRequest(wanted);
              Outcome outcome = enter(claim, flow);
              if (outcome == Outcome.STARTED) {
                most.accumulateAndGet(working.addAndGet(wanted), Math::max);
                Thread.yield();
                working.addAndGet(-wanted);
                claim.close();
              }
              return outcome;
            }));
      }
      for (Future<Outcome> each : all) {
        assertThat(each.get(1, TimeUnit.MINUTES)).isEqualTo(Outcome.STARTED);
      }
    }
    assertThat(most).hasValueBetween(2, SEATS);
    assertThat(level.demand()).isZero();
  }

  @Test
  void abandonedRequestLeaksNoSeat() throws Exception {
    PriorityLevel level = level(50);
    SeatRequest first = level.newRequest(SEATS);
    assertThat(first.tryStart()).isTrue();
    CountDownLatch over = new CountDownLatch(1);
    Thread waiter =
        Thread.ofVirtual()
            .start(() -> {
              try {
                level.newRequest(1).await(1, LONG);
              } catch (InterruptedException e) {
                over.countDown();
              }
            });
    waiter.interrupt();
    assertThat(over.await(1, TimeUnit.MINUTES)).isTrue();
    assertThat(level.newRequest(1).await(1, 1)).isEqualTo(Outcome.TIME_OUT);
    first.close();
    assertThat(level.demand()).isZero();
  }

  @Test
  void rejectsWhenLevelHasNoQueues() throws Exception {
    PriorityLevel level = new PriorityLevel(null);
    assertThat(level.newRequest(1).tryStart()).isTrue();
    SeatRequest second = level.newRequest(1);
    assertThat(second.tryStart()).isFalse();
    assertThat(second.await(1, LONG)).isEqualTo(Outcome.NO_SEAT);
  }
}
