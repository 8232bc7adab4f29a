package kontiki.bench.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Test;

class ClosedLoopDriverTest {
  private static final Duration LONG = Duration.ofSeconds(20);

  /** An operation whose outcome the test scripts. It fails when canceled. */
  private static final class ScriptedOperation implements BenchOperation {
    interface Script {
      void respond(int number, Callback callback);
    }

    private final Script script;
    private final AtomicInteger sent = new AtomicInteger();
    private volatile Callback last = new NoOpCallback();

    ScriptedOperation(Script script) {
      this.script = script;
    }

    @Override
    public void send(Callback callback) {
      last = callback;
      script.respond(sent.getAndIncrement(), callback);
    }

    @Override
    public void cancel() {
      last.failed("CANCELLED");
    }
  }

  private static final class NoOpCallback implements BenchOperation.Callback {
    @Override
    public void done(long bytes) {}

    @Override
    public void failed(String code) {}
  }

  private static void after(long millis, Runnable callback) {
    Executor later = CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS);
    later.execute(callback);
  }

  private static RoundResult run(
      int clients, RoundLimits limits, RequestPacer pace, ScriptedOperation.Script script)
      throws InterruptedException {
    var requests = Stream.generate(() -> new ScriptedOperation(script)).limit(clients).toList();
    try (var progress = AbstractBenchCommand.newProgressReporter()) {
      return new ClosedLoopDriver(requests, 2, limits, pace, progress).run();
    }
  }

  @Test
  void totalIsSharedByClientsAndEndsRound() throws Exception {
    var limits = new RoundLimits(LONG, 100, LONG);
    var round =
        run(7, limits, RequestPacer.UNLIMITED, (_, callback) -> after(0, () -> callback.done(10)));
    assertThat(round.operations()).isEqualTo(100);
    assertThat(round.errors()).isEmpty();
    assertThat(round.bytesPerSecond()).isCloseTo(10 * round.perSecond(), within(1e-6));
  }

  private static Offset<Double> within(double offset) {
    return Offset.offset(offset);
  }

  @Test
  void hungRequestIsCanceledAndCountedAsError() throws Exception {
    var limits = new RoundLimits(LONG, 1000, Duration.ofMillis(200));
    var round = run(3, limits, RequestPacer.UNLIMITED, (_, _) -> {});
    assertThat(round.operations()).isZero();
    assertThat(round.errors()).isEqualTo(Map.of("DEADLINE_EXCEEDED", 3L));
  }

  @Test
  void immediateFailureBacksOffWithoutRecursion() throws Exception {
    var limits = new RoundLimits(Duration.ofMillis(300), Long.MAX_VALUE, LONG);
    var round =
        run(1, limits, RequestPacer.UNLIMITED, (_, callback) -> callback.failed("UNAVAILABLE"));
    assertThat(round.errors().keySet()).containsExactly("UNAVAILABLE");
    assertThat(round.failed()).isBetween(2L, 31L);
  }

  @Test
  void correctsForCoordinatedOmission() throws Exception {
    var limits = new RoundLimits(LONG, 21, LONG);
    ScriptedOperation.Script stalled =
        (number, callback) -> after(number == 0 ? 1000 : 0, () -> callback.done(0));
    // 20 fast responses, plus about 100 slots of 10 ms missed during the one-second stall.
    var round = run(1, limits, RequestPacer.of(100, 1), stalled);
    assertThat(round.operations()).isEqualTo(21);
    assertThat(round.latency().p50()).isGreaterThan(TimeUnit.MILLISECONDS.toNanos(200));
  }

  @Test
  void pacedClientKeepsItsRate() throws Exception {
    var limits = new RoundLimits(Duration.ofMillis(500), Long.MAX_VALUE, LONG);
    var round =
        run(4, limits, RequestPacer.of(200, 4), (_, callback) -> after(0, () -> callback.done(0)));
    assertThat(round.operations()).isBetween(20L, 101L);
  }
}
