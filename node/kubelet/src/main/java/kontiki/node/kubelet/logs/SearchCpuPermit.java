package kontiki.node.kubelet.logs;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * One search's use of the CPUs that all searches share. It gives its permit back after each time
 * slice, even within a line, and holds none while it writes to its client. Used by one thread.
 */
final class SearchCpuPermit {
  private static final long TIME_SLICE_NANOS = Duration.ofMillis(10).toNanos();

  private final Semaphore cpus;
  private final SearchResponse response;
  private boolean isHeld;
  private long sliceStartNanos = System.nanoTime();

  SearchCpuPermit(Semaphore cpus, SearchResponse response) {
    this.cpus = cpus;
    this.response = response;
  }

  /** Waits for a permit, and meanwhile sends progress to the client. */
  void acquire() throws IOException, InterruptedException {
    while (!cpus.tryAcquire(1, TimeUnit.SECONDS)) {
      response.checkpoint(Instant.EPOCH);
    }
    isHeld = true;
    sliceStartNanos = System.nanoTime();
  }

  void release() {
    if (isHeld) {
      isHeld = false;
      cpus.release();
    }
  }

  /**
   * Lets the other searches run if the time slice has passed.
   *
   * @throws UncheckedIOException if the search must stop
   */
  void yieldIfDue() {
    if (System.nanoTime() - sliceStartNanos < TIME_SLICE_NANOS) {
      return;
    }
    boolean wasHeld = isHeld;
    release();
    try {
      response.checkpoint(Instant.EPOCH);
      sliceStartNanos = System.nanoTime();
      if (wasHeld) {
        acquire();
      }
    } catch (InterruptedException disconnected) {
      Thread.currentThread().interrupt();
      throw new UncheckedIOException(new InterruptedIOException());
    } catch (IOException stopped) {
      throw new UncheckedIOException(stopped);
    }
  }
}
