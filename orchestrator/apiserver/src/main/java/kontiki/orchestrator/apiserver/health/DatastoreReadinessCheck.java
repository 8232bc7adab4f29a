package kontiki.orchestrator.apiserver.health;

import java.time.Duration;
import kontiki.orchestrator.apiserver.storage.Storage;
import kontiki.orchestrator.apiserver.storage.StorageException;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the datastore responds to reads, so that clients and load balancers leave an API
 * server whose member is down or has no quorum. The watch cannot tell, because it reconnects
 * silently. A probe never waits long, and at most one read runs at a time. Thread-safe.
 */
public final class DatastoreReadinessCheck {
  /** Longer than a leader election. */
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private static final Duration MAX_WAIT = Duration.ofMillis(200);

  /** Any client may send probes, so they must not cause a read each. */
  private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);

  private record Read(Thread thread, long startedNanos) {
    boolean isOlderThan(Duration age) {
      return System.nanoTime() - startedNanos > age.toNanos();
    }
  }

  private final Storage storage;
  private @Nullable Read last;
  private volatile @Nullable String failure;

  public DatastoreReadinessCheck(Storage storage) {
    this.storage = storage;
  }

  /**
   * Returns null if the check passes. Until a read finishes or times out, the last result stands.
   */
  public @Nullable String problem() {
    Read read = currentRead();
    try {
      if (!read.thread().join(MAX_WAIT) && read.isOlderThan(TIMEOUT)) {
        return "the datastore has not responded within " + TIMEOUT.toSeconds() + " seconds";
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return failure;
  }

  private synchronized Read currentRead() {
    if (last == null || (!last.thread().isAlive() && last.isOlderThan(MIN_INTERVAL))) {
      last = new Read(Thread.startVirtualThread(this::read), System.nanoTime());
    }
    return last;
  }

  private void read() {
    try {
      storage.currentRevision();
      failure = null;
    } catch (StorageException e) {
      failure = e.getMessage();
    }
  }
}
