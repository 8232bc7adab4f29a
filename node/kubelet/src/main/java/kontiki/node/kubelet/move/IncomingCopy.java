package kontiki.node.kubelet.move;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import kontiki.node.kubelet.volume.MoveDirectory;
import org.jspecify.annotations.Nullable;

/**
 * Runs the passes that copy one volume to this node, and decides when its pods should stop. The
 * caller polls it, from one thread at a time.
 */
final class IncomingCopy {
  /** After a pass this short, another one would not shorten the downtime noticeably. */
  private static final Duration SHORT_PASS = Duration.ofSeconds(2);

  /** A volume that changes as fast as it is copied gains nothing from more passes. */
  private static final int MAX_PASSES = 5;

  /** While the move waits, another pass starts after this time, so that few changes pile up. */
  private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(20);

  private static final int MAX_FAILURES_IN_A_ROW = 3;

  private final MoveDirectory directory;
  private final MoveHost host;
  private final MoveHost.Receiver receiver;
  private final InstantSource clock;
  private @Nullable Pass running;
  private int passes;
  private int failures;
  private Duration lastDuration = Duration.ZERO;
  private Instant lastEnd = Instant.MIN;
  private boolean hasConverged;
  private boolean isComplete;

  /** One pass. It holds its permit while it may write, which can be after it was cancelled. */
  private record Pass(FutureTask<Instant> end, Semaphore writing, boolean isLast, Instant start) {}

  /**
   * @param clock must be monotonic
   */
  IncomingCopy(MoveDirectory directory, MoveHost host, InstantSource clock) {
    this.directory = directory;
    this.host = host;
    this.receiver = host.receiver(directory);
    this.clock = clock;
  }

  String moveId() {
    return directory.moveId();
  }

  /** Copies while the pods run, and returns whether stopping them now would be worthwhile. */
  boolean catchUp(String source) throws IOException {
    collect();
    Instant now = clock.instant();
    if (running == null && (!hasConverged || now.isAfter(lastEnd.plus(REFRESH_INTERVAL)))) {
      start(source, false);
    }
    return hasConverged
        && now.isBefore(lastEnd.plus(REFRESH_INTERVAL.plus(lastDuration).multipliedBy(2)));
  }

  /** Copies the closed volume, and returns whether the copy is exact and synced to disk. */
  boolean finish(String source) throws IOException {
    if (running != null && !running.isLast() && !cancel()) {
      return false;
    }
    collect();
    if (running == null && !isComplete) {
      start(source, true);
    }
    return isComplete;
  }

  /** Stops the running pass, and returns whether it will write nothing more. */
  boolean cancel() {
    if (running != null) {
      running.end().cancel(true);
      if (running.writing().tryAcquire()) {
        running = null;
      }
    }
    return running == null;
  }

  String progress() {
    String pass =
        running != null && running.isLast() ? "copying the last changes" : "pass " + (passes + 1);
    return pass + ": " + receiver.progress();
  }

  private void start(String source, boolean isLast) {
    Semaphore writing = new Semaphore(1);
    FutureTask<Instant> task =
        new FutureTask<>(() -> {
          if (!writing.tryAcquire()) {
            throw new InterruptedIOException("the pass was cancelled");
          }
          try {
            receiver.copy(source, isLast);
            // After earlier passes too, because the pods are stopped for the last one's sync.
            host.syncFilesystem(directory.path());
            return clock.instant();
          } finally {
            writing.release();
          }
        });
    running = new Pass(task, writing, isLast, clock.instant());
    host.start(task);
  }

  /** Takes the result of a pass that has ended. Throws if another pass would not help. */
  private void collect() throws MoveRefusedException {
    Pass pass = running;
    if (pass == null || !pass.end().isDone()) {
      return;
    }
    if (pass.end().isCancelled()) {
      var _ = cancel();
      return;
    }
    running = null;
    if (pass.end().state() == Future.State.FAILED) {
      Throwable cause = pass.end().exceptionNow();
      if (cause instanceof MoveRefusedException refused) {
        throw refused;
      } else if (++failures >= MAX_FAILURES_IN_A_ROW) {
        throw new MoveRefusedException("cannot copy the volume: " + cause);
      }
      return;
    }
    lastEnd = pass.end().resultNow();
    Duration duration = Duration.between(pass.start(), lastEnd);
    boolean isNoFaster = passes > 0 && duration.toMillis() > lastDuration.toMillis() * 0.7;
    passes++;
    failures = 0;
    lastDuration = duration;
    hasConverged |= duration.compareTo(SHORT_PASS) < 0 || isNoFaster || passes >= MAX_PASSES;
    isComplete = pass.isLast();
  }
}
