package kontiki.kvstore.cli.backup;

import java.util.List;
import kontiki.kvstore.api.backup.Position;
import kontiki.kvstore.api.pb.Event;
import org.jspecify.annotations.Nullable;

/**
 * Verifies that a resumed watch continues the recorded history. The watch starts at the last
 * recorded revision; if its events differ from the recorded ones, the store's history has diverged.
 * Not thread-safe.
 */
final class HistoryOverlapCheck {
  private final Position.Tip recorded;
  private final Position seen;
  private boolean done;

  HistoryOverlapCheck(Position.Tip recorded) {
    this.recorded = recorded;
    this.seen = new Position(new Position.Tip(recorded.revision() - 1, 0));
  }

  /** Returns whether the overlapping revision has been compared. */
  boolean isDone() {
    return done;
  }

  /**
   * Drops the events that are already recorded.
   *
   * @param unfinished whether the last revision continues in the next call
   * @return the new events, or null if the store's events differ from the recorded ones
   */
  @Nullable List<Event> skipRecorded(List<Event> events, boolean unfinished) {
    if (done) {
      return events;
    }
    int count = 0;
    while (count < events.size()
        && events.get(count).getKv().getModRevision() == recorded.revision()) {
      if (!seen.add(events.get(count++))) {
        return null;
      }
    }
    if (count == events.size() && unfinished) {
      return List.of();
    }
    seen.finish();
    done = true;
    int fingerprint =
        seen.tip().revision() == recorded.revision()
            ? seen.tip().fingerprint()
            : Position.Tip.NOTHING;
    return fingerprint == recorded.fingerprint() ? events.subList(count, events.size()) : null;
  }
}
