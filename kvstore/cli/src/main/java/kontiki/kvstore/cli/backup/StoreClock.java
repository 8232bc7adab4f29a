package kontiki.kvstore.cli.backup;

import java.util.ArrayDeque;

/**
 * Tracks a lower bound on the time of upcoming changes. The store's revision is polled, and any
 * later revision must have been created after the poll was sent. Not thread-safe.
 */
final class StoreClock {
  /** The maximum number of samples kept while events lag behind. The oldest are dropped. */
  private static final int MOST = 1_000;

  private record Answer(long revision, long askedMillis) {}

  private final ArrayDeque<Answer> answers = new ArrayDeque<>();
  private long askedMillis;
  private long sinceMillis;

  /**
   * @param sinceMillis the last time at which the backup was known to be up to date
   */
  StoreClock(long sinceMillis) {
    this.sinceMillis = sinceMillis;
  }

  void asked(long nowMillis) {
    askedMillis = nowMillis;
  }

  void answered(long revision) {
    if (answers.size() == MOST) {
      answers.removeFirst();
    }
    answers.addLast(new Answer(revision, askedMillis));
  }

  /**
   * Returns the latest time at which no later revision existed yet. The result never decreases.
   *
   * @param revision the revision up to which all events have been received
   */
  long since(long revision) {
    while (!answers.isEmpty() && answers.getFirst().revision() <= revision) {
      sinceMillis = Math.max(sinceMillis, answers.removeFirst().askedMillis());
    }
    return sinceMillis;
  }
}
