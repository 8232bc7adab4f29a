package kontiki.chaos.checker;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import kontiki.chaos.history.Change;
import kontiki.chaos.history.HistoryEvent;
import kontiki.chaos.history.RunHistory;

/**
 * Checks that every watch received exactly the store's changes, from its start revision to the last
 * revision it saw: in order, without duplicates or gaps, and none at or below an earlier progress
 * notification.
 */
public final class WatchDeliveryChecker implements HistoryChecker {

  /** One watch's events. All changes up to {@code progressRevision} must have arrived. */
  private static final class WatchState {
    final int watch;
    final long from;
    long progressRevision;
    final List<Change> changes = new ArrayList<>();

    WatchState(HistoryEvent.WatchOpened opened) {
      this.watch = opened.watch();
      this.from = opened.fromRevision();
      this.progressRevision = opened.fromRevision() - 1;
    }
  }

  @Override
  public String name() {
    return "watches";
  }

  @Override
  public CheckerVerdict check(RunHistory history) {
    var log = history.changeLog();
    if (!log.isComplete()) {
      return new CheckerVerdict.Undecided(name(), "the store's change log was not read completely");
    }
    var problems = new ArrayList<String>();
    var watches = collectWatches(history, problems);
    int seen = 0;
    for (var watch : watches.values()) {
      compare(watch, log, problems);
      seen += watch.changes.size();
    }
    if (!problems.isEmpty()) {
      return new CheckerVerdict.Invalid(name(), problems.size() + " differences", problems);
    }
    if (seen == 0) {
      return new CheckerVerdict.Undecided(name(), "no watch received an event");
    }
    return new CheckerVerdict.Valid(name(), seen + " events on " + watches.size() + " watches");
  }

  private static Map<Integer, WatchState> collectWatches(
      RunHistory history, List<String> problems) {
    var watches = new TreeMap<Integer, WatchState>();
    int line = 0;
    for (var event : history.events()) {
      line++;
      if (event instanceof HistoryEvent.WatchOpened opened) {
        watches.put(opened.watch(), new WatchState(opened));
      } else if (event instanceof HistoryEvent.WatchSaw saw) {
        var watch = watches.get(saw.watch());
        if (watch == null || saw.change().revision() <= watch.progressRevision) {
          problems.add(
              "line %d: watch %d saw %s, after a progress notification had passed it"
                  .formatted(line, saw.watch(), saw.change()));
        } else {
          watch.changes.add(saw.change());
        }
      } else if (event instanceof HistoryEvent.WatchProgressed progressed) {
        var watch = watches.get(progressed.watch());
        if (watch != null) {
          watch.progressRevision = Math.max(watch.progressRevision, progressed.revision());
        }
      }
    }
    return watches;
  }

  private static void compare(WatchState watch, RunHistory.ChangeLog log, List<String> problems) {
    long last = watch.changes.stream().mapToLong(Change::revision).max().orElse(0);
    long end = Math.max(watch.progressRevision, last);
    var expected =
        log.changes().stream()
            .filter(change -> change.revision() >= watch.from && change.revision() <= end)
            .toList();
    if (end > log.end()) {
      problems.add(
          "watch %d received revision %d, but the store ends at %d"
              .formatted(watch.watch, end, log.end()));
    }
    if (!expected.equals(watch.changes)) {
      problems.add("watch " + watch.watch + ": " + difference(expected, watch.changes));
    }
  }

  private static String difference(List<Change> expected, List<Change> seen) {
    int same = 0;
    while (same < Math.min(expected.size(), seen.size())
        && expected.get(same).equals(seen.get(same))) {
      same++;
    }
    if (same == seen.size()) {
      return "never saw " + expected.get(same);
    }
    return same == expected.size()
        ? "saw one too many: " + seen.get(same)
        : "saw " + seen.get(same) + " where " + expected.get(same) + " was next";
  }
}
