package kontiki.bench.api;

import java.util.List;

/**
 * Checks that one watcher receives each writer's writes exactly once and in order. One thread at a
 * time reports events; the result is read when the round finishes.
 */
final class BenchWatchOrderChecker implements WatchBenchWriteMarker.Listener {
  static final String LOST = "LOST";
  static final String REPEATED = "REPEATED";

  /** The errors that mean the server violated its watch guarantees. */
  static final List<String> FAULTS = List.of(LOST, REPEATED);

  private final ApiRoundRecorder recorder;
  private final long[] next;

  BenchWatchOrderChecker(ApiRoundRecorder recorder, int writers) {
    this.recorder = recorder;
    this.next = new long[writers];
  }

  @Override
  public synchronized void onMarker(int writer, long number, long sentNanos) {
    long expected = next[writer];
    if (number < expected) {
      recorder.recordError(REPEATED);
      return;
    }
    recorder.recordError(LOST, number - expected);
    next[writer] = number + 1;
    recorder.recordSuccess(WatchBenchWriteMarker.now() - sentNanos, 0);
  }

  /** Returns how many writes have not arrived, given each writer's total. */
  synchronized long missing(long[] written) {
    long missing = 0;
    for (int i = 0; i < written.length; i++) {
      missing += Math.max(0, written[i] - next[i]);
    }
    return missing;
  }
}
