package kontiki.kvstore.cli.backup;

import java.util.ArrayDeque;

/**
 * Tracks a lower bound on the time of upcoming changes. The store's revision is polled, and any
 * later revision must have been created after the poll was sent. Not thread-safe.
 */
final class BackupRevisionTimeTracker {
  /** The maximum number of samples kept while events lag behind. The oldest are dropped. */
  private static final int MAX_SAMPLES = 1_000;

  private record ProgressSample(long revision, long requestedMillis) {}

  private final ArrayDeque<ProgressSample> samples = new ArrayDeque<>();
  private long requestedMillis;
  private long sinceMillis;

  /** Starts from the last time at which the backup was known to be up to date. */
  BackupRevisionTimeTracker(long sinceMillis) {
    this.sinceMillis = sinceMillis;
  }

  void onProgressRequest(long nowMillis) {
    requestedMillis = nowMillis;
  }

  void onProgressResponse(long revision) {
    if (samples.size() == MAX_SAMPLES) {
      samples.removeFirst();
    }
    samples.addLast(new ProgressSample(revision, requestedMillis));
  }

  /**
   * Returns the latest time at which no later revision existed yet. The result never decreases.
   *
   * @param revision the revision up to which all events have been received
   */
  long since(long revision) {
    while (!samples.isEmpty() && samples.getFirst().revision() <= revision) {
      sinceMillis = Math.max(sinceMillis, samples.removeFirst().requestedMillis());
    }
    return sinceMillis;
  }
}
