package kontiki.kvstore.api.backup;

import java.util.zip.CRC32C;
import kontiki.kvstore.api.pb.BackupRecord;
import kontiki.kvstore.api.pb.Event;

/**
 * Tracks the latest revision in a stream of changes. Every revision has at least one change, so
 * revisions are consecutive and any gap is detected. Not thread-safe.
 */
public final class Position {
  private final CRC32C puts = new CRC32C();
  private Tip tip;
  private long current;
  private boolean whole = true;

  /**
   * The newest revision of a history.
   *
   * @param fingerprint a checksum of the revision's puts; two histories that agree on it are
   *     treated as the same. Deletions are excluded, because a compaction may have removed them
   */
  public record Tip(long revision, int fingerprint) {
    /** The fingerprint of a revision without puts. */
    public static final int NOTHING = (int) new CRC32C().getValue();
  }

  /**
   * Creates a position.
   *
   * @param tip the last revision already recorded
   */
  public Position(Tip tip) {
    this.tip = tip;
    this.current = tip.revision();
  }

  /** Returns the newest complete revision. */
  public Tip tip() {
    return tip;
  }

  /** Returns whether no revision is partly recorded. */
  public boolean isWhole() {
    return whole;
  }

  /**
   * Adds a change.
   *
   * @return false if the change is out of sequence, in which case the position is unchanged
   */
  public boolean add(Event event) {
    long at = event.getKv().getModRevision();
    if (at == current + 1) {
      finish();
      current = at;
      puts.reset();
      whole = false;
    } else if (at != current || whole) {
      return false;
    }
    if (event.getType() == Event.EventType.PUT) {
      puts.update(event.getKv().toByteArray());
    }
    return true;
  }

  /** Marks the current revision as complete. */
  public void finish() {
    if (!whole) {
      tip = new Tip(current, (int) puts.getValue());
      whole = true;
    }
  }

  /** Adds a record's changes. If they are out of sequence, the exception names {@code source}. */
  void add(BackupRecord record, Object source) throws BackupException {
    for (Event event : record.getEventsList()) {
      if (!add(event)) {
        throw new BackupException(
            "%s is damaged: revision %d comes after %d"
                .formatted(source, event.getKv().getModRevision(), current));
      }
    }
    if (!record.getUnfinished()) {
      finish();
    }
  }
}
