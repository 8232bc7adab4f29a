package kontiki.orchestrator.apiserver.registry;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongSupplier;
import kontiki.base.time.MonotonicClock;

/**
 * Finds the oldest revision at which users may read Secrets without the verb {@code history}.
 * Kubernetes compacts a revision after 5 to 10 minutes, but Kontiki's clusters keep hours.
 *
 * <p>Revisions have no times, so this class samples them. A missing sample, as after a restart,
 * only shortens the window. Thread-safe.
 */
public final class SecretHistoryWindow {
  private static final Duration LENGTH = Duration.ofMinutes(7);
  private static final Duration MIN_SAMPLE_INTERVAL = Duration.ofSeconds(10);

  private record Sample(Instant time, long revision) {}

  private final LongSupplier currentRevision;
  private final InstantSource clock;

  @GuardedBy("this")
  private final Deque<Sample> samples = new ArrayDeque<>();

  /**
   * @param currentRevision returns 0 while it is unknown
   */
  public SecretHistoryWindow(LongSupplier currentRevision, InstantSource clock) {
    this.currentRevision = currentRevision;
    this.clock = MonotonicClock.of(clock);
  }

  /** Records the current revision. Call it at least once a minute. */
  public void sample() {
    Instant now = clock.instant();
    if (isSampleDue(now)) {
      add(new Sample(now, currentRevision.getAsLong()));
    }
  }

  private synchronized boolean isSampleDue(Instant now) {
    while (!samples.isEmpty() && samples.getFirst().time().isBefore(now.minus(LENGTH))) {
      samples.removeFirst();
    }
    return samples.isEmpty() || samples.getLast().time().isBefore(now.minus(MIN_SAMPLE_INTERVAL));
  }

  private synchronized void add(Sample sample) {
    if (sample.revision() > 0 && isSampleDue(sample.time())) {
      samples.addLast(sample);
    }
  }

  long oldestRevision() {
    sample();
    synchronized (this) {
      return samples.isEmpty() ? Long.MAX_VALUE : samples.getFirst().revision();
    }
  }
}
