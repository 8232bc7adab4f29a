package kontiki.node.kubelet.logs;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.locks.LockSupport;
import kontiki.orchestrator.logs.LogItem;
import kontiki.orchestrator.logs.LogWireFormat;

/** Writes the response of one search, and reports progress while it runs. Used by one thread. */
final class SearchResponse {
  private static final long PROGRESS_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

  /** How long a search keeps its carrier thread from other virtual threads. */
  private static final long TIME_SLICE_NANOS = Duration.ofMillis(10).toNanos();

  /** Thrown when a search has run for too long. */
  static final class TimeLimitException extends IOException {
    private static final long serialVersionUID = 1L;
  }

  private final OutputStream out;
  private final long startNanos = System.nanoTime();
  private long limitNanos;
  private long progressNanos = startNanos;
  private long yieldNanos = startNanos;
  private Instant progress = Instant.EPOCH;

  SearchResponse(OutputStream out, Duration timeLimit) {
    this.out = out;
    this.limitNanos = timeLimit.toNanos();
  }

  void send(LogItem item) throws IOException {
    out.write(LogWireFormat.encode(item));
  }

  /** Reports that no later record is older than this time, and flushes. */
  void sendProgress(Instant time) throws IOException {
    progress = time.isAfter(progress) ? time : progress;
    send(new LogItem.Progress(progress));
    out.flush();
    progressNanos = System.nanoTime();
  }

  void removeTimeLimit() {
    limitNanos = Long.MAX_VALUE;
  }

  /** Call this often. It reports progress when that is due, and throws if the search must stop. */
  void checkpoint(Instant reached) throws IOException, InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    long now = System.nanoTime();
    if (now - startNanos >= limitNanos) {
      throw new TimeLimitException();
    }
    if (now - progressNanos >= PROGRESS_INTERVAL_NANOS) {
      sendProgress(reached);
    }
    if (now - yieldNanos >= TIME_SLICE_NANOS) {
      yieldNanos = now;
      LockSupport.parkNanos(1);
    }
  }
}
