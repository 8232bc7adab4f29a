package kontiki.kvstore.server.watch;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import kontiki.kvstore.mvcc.Change;
import kontiki.kvstore.mvcc.Revision;
import kontiki.kvstore.mvcc.StoreView;
import kontiki.kvstore.server.watch.WatcherIndex.Group;

/**
 * Reads some whole revisions of the history once, for all watchers that need them. If a revision is
 * too large to keep, it remembers only where each range's changes are. Valid while the view is
 * open.
 */
final class HistoryWindow {
  /** A window grows with the number of its watchers, up to this factor. */
  private static final int MAX_BATCHES = 8;

  /** A change that no watcher needs counts for this fraction of its size, to bound the time. */
  private static final int UNMATCHED_DIVISOR = 16;

  private record Span(Revision first, Revision last) {}

  private final StoreView view;
  private final List<Watcher> candidates;
  private final int batchBytes;
  private final WatcherIndex index = new WatcherIndex();
  private final ChangeMatches matches = new ChangeMatches();
  private final Map<Group, Span> notKept = new HashMap<>();
  private int joined;
  private long bytes;
  private long revision;
  private long end;

  /**
   * @param candidates sorted by their next revision; the window starts at that of the first
   */
  HistoryWindow(StoreView view, List<Watcher> candidates, int batchBytes) {
    this.view = view;
    this.candidates = candidates;
    this.batchBytes = batchBytes;
    if (view.changesFrom(candidates.getFirst().nextRevision(), this::add)) {
      end = view.state().revision() + 1;
      join(Long.MAX_VALUE);
    }
  }

  /** Returns the candidates that this window serves. */
  List<Watcher> watchers() {
    return candidates.subList(0, joined);
  }

  /** Returns the first revision after the window. */
  long end() {
    return end;
  }

  /** Visits the changes in the watcher's range, until the visitor returns false. */
  void forEach(Watcher watcher, Predicate<Change> visitor) {
    Group group = index.groupOf(watcher);
    for (Change change : matches.of(group)) {
      if (!visitor.test(change)) {
        return;
      }
    }
    Span span = notKept.get(group);
    if (span != null) {
      var _ =
          view.changesFrom(
              span.first,
              change ->
                  change.revision().compareTo(span.last) <= 0
                      && (!watcher.range().contains(change.key()) || visitor.test(change)));
    }
  }

  private boolean add(Change change) {
    Revision at = change.revision();
    long maxBytes = (long) batchBytes * Math.clamp(joined, 1, MAX_BATCHES);
    if (at.main() != revision) {
      if (bytes >= maxBytes || matches.isFull()) {
        end = at.main();
        return false;
      }
      revision = at.main();
      join(revision);
    }
    if (bytes < 2 * maxBytes && !matches.isFull()) {
      bytes += change.heapBytes() / (matches.add(change, index) ? 1 : UNMATCHED_DIVISOR);
    } else {
      index.forEachGroup(
          change.key(),
          group -> notKept.merge(group, new Span(at, at), (old, _) -> new Span(old.first, at)));
    }
    return true;
  }

  private void join(long upTo) {
    while (joined < candidates.size() && candidates.get(joined).nextRevision() <= upTo) {
      index.add(candidates.get(joined++));
    }
  }
}
