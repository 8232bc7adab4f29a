package kontiki.orchestrator.apiserver.fairness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.stream.IntStream;
import kontiki.orchestrator.apiserver.fairness.FairQueueSet.QueuingConfig;
import kontiki.orchestrator.apiserver.fairness.FairQueueSet.Ticket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FairQueueSetTest {
  private static final QueuingConfig DEFAULT = new QueuingConfig(128, 6, 50);
  private static final long MILLI = 1_000_000;

  /**
   * Simulates a level with a few seats, a flood, and a polite client that sends one request at a
   * time.
   */
  private static final class Simulation {
    static final int SEATS = 10;
    static final int FLOOD = 200;
    static final long FLOOD_FLOW = 0x1234_5678_9abc_def0L;
    static final long POLITE_FLOW = 0x0fed_cba9_8765_4321L;

    private record Waiter(boolean polite, long since) {}

    private record End(long at, Ticket<Waiter> ticket) {}

    private final Random random;
    private final FairQueueSet<Waiter> queues;
    private final PriorityQueue<End> running =
        new PriorityQueue<>((a, b) -> Long.compare(a.at(), b.at()));
    private final List<Long> politeWaits = new ArrayList<>();
    private int inUse;
    private int floodServed;

    Simulation(long seed, QueuingConfig shape) {
      System.out.println("seed=" + seed);
      random = new Random(seed);
      queues = new FairQueueSet<>(shape);
    }

    void arrive(boolean polite, long now) {
      int seats = polite ? 1 : 1 + random.nextInt(3);
      long flow = polite ? POLITE_FLOW : FLOOD_FLOW;
      assertThat(queues.enqueue(flow, seats, new Waiter(polite, now))).isNotNull();
      start(now);
    }

    private void start(long now) {
      Ticket<Waiter> next = queues.poll(inUse, SEATS, now);
      while (next != null) {
        inUse += next.seats;
        assertThat(inUse).isLessThanOrEqualTo(SEATS);
        running.add(new End(now + (1 + random.nextInt(20)) * MILLI, next));
        if (next.waiter.polite()) {
          politeWaits.add(now - next.waiter.since());
        }
        next = queues.poll(inUse, SEATS, now);
      }
      // While requests wait, at most two seats stay free: too few for a three-seat request.
      assertThat(queues.waiting() == 0 || inUse >= SEATS - 2).isTrue();
    }

    /** Runs both flows for the given number of polite requests. */
    void run(int politeRequests) {
      IntStream.range(0, FLOOD).forEach(i -> arrive(false, 0));
      arrive(true, 0);
      while (politeWaits.size() < politeRequests) {
        End end = running.remove();
        inUse -= end.ticket().seats;
        queues.finish(end.ticket(), end.at());
        start(end.at());
        floodServed += end.ticket().waiter.polite() ? 0 : 1;
        arrive(end.ticket().waiter.polite(), end.at());
      }
    }

    long politeWaitMillis(double quantile) {
      long[] sorted = politeWaits.stream().mapToLong(Long::longValue).sorted().toArray();
      return sorted[(int) (quantile * (sorted.length - 1))] / MILLI;
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void floodDoesNotDelayOtherFlow(long seed) {
    Simulation fair = new Simulation(seed, DEFAULT);
    fair.run(1_000);
    Simulation oneLine = new Simulation(seed, new QueuingConfig(1, 1, 1_000));
    oneLine.run(1_000);
    System.out.printf(
        "wait beside a flood, ms: fair p50=%d p99=%d max=%d; one line p50=%d p99=%d max=%d%n",
        fair.politeWaitMillis(0.5),
        fair.politeWaitMillis(0.99),
        fair.politeWaitMillis(1),
        oneLine.politeWaitMillis(0.5),
        oneLine.politeWaitMillis(0.99),
        oneLine.politeWaitMillis(1));
    // The polite client gets the next free seat, so it waits less than the longest request takes.
    assertThat(fair.politeWaitMillis(1)).isLessThanOrEqualTo(20);
    assertThat(oneLine.politeWaitMillis(0.5)).isGreaterThan(100);
    // No capacity is wasted to achieve that.
    assertThat(fair.floodServed).isGreaterThan(1_000);
  }

  @Test
  void fullHandRejectsOnlyItsFlow() {
    FairQueueSet<String> queues = new FairQueueSet<>(DEFAULT);
    int taken = 0;
    while (queues.enqueue(7, 1, "flood") != null) {
      taken++;
    }
    assertThat(taken).isEqualTo(DEFAULT.handSize() * DEFAULT.lengthLimit());
    assertThat(queues.enqueue(0x5555_5555_5555L, 1, "other")).isNotNull();
  }

  @Test
  void handsHaveDistinctEvenlySpreadQueues() {
    FairQueueSet<String> queues = new FairQueueSet<>(new QueuingConfig(16, 4, 50));
    int[] dealt = new int[16];
    Random random = new Random(42);
    for (int i = 0; i < 16_000; i++) {
      int[] hand = queues.dealHand(random.nextLong());
      assertThat(Arrays.stream(hand).distinct().count()).isEqualTo(4);
      Arrays.stream(hand).forEach(card -> dealt[card]++);
    }
    assertThat(Arrays.stream(dealt).min().orElseThrow()).isGreaterThan(3_700);
    assertThat(Arrays.stream(dealt).max().orElseThrow()).isLessThan(4_300);
  }

  @Test
  void cancelledRequestIsNotDispatched() {
    FairQueueSet<String> queues = new FairQueueSet<>(DEFAULT);
    Ticket<String> first = queues.enqueue(1, 1, "first");
    Ticket<String> second = queues.enqueue(1, 1, "second");
    assertThat(first).isNotNull();
    assertThat(queues.cancel(first)).isTrue();
    assertThat(queues.poll(0, 1, 0)).isSameAs(second);
    assertThat(queues.cancel(second)).isFalse();
    assertThat(queues.waiting()).isZero();
  }
}
