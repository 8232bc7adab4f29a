package kontiki.kvstore.server.watch;

import kontiki.kvstore.api.pb.ResponseHeader;
import kontiki.kvstore.mvcc.Change;
import kontiki.kvstore.mvcc.Revision;
import kontiki.kvstore.mvcc.StoreView;

/**
 * Sends one watcher the next events from the history, and advances its position. A response has
 * whole revisions, unless one is too large: that is sent in fragments, over several calls, if the
 * watcher has requested them. Otherwise the watcher waits for memory. Single-use.
 */
final class HistorySender {
  private final Watcher watcher;
  private final ServerWatchStream stream;
  private final ResponseHeader header;
  private EventBatch batch = new EventBatch();
  // The events of the revision that is being read, which starts at this position.
  private EventBatch current = new EventBatch();
  private Revision currentStart = Revision.NONE;
  private boolean stopped;

  HistorySender(Watcher watcher, ResponseHeader header) {
    this.watcher = watcher;
    this.stream = watcher.stream();
    this.header = header;
  }

  /** Sends the window's revisions while the client can receive them. */
  void sendWindow(HistoryWindow window, int batchBytes, long nowNanos) {
    window.forEach(
        watcher, change -> !watcher.matches(change) || add(change, batchBytes, nowNanos));
    if (!stopped) {
      batch.addAll(current);
      send(Math.max(watcher.nextRevision(), window.end()));
    }
  }

  private boolean add(Change change, int batchBytes, long nowNanos) {
    Revision at = change.revision();
    if (at.main() != currentStart.main()) {
      batch.addAll(current);
      current = new EventBatch();
      currentStart = at;
      if (batch.bytes() >= batchBytes) {
        send(at.main());
        stopped = !stream.hasCapacity(watcher);
      }
    }
    if (!stopped) {
      current.add(watcher.event(change));
    }
    if (!stopped && stream.isTooLarge(watcher, current)) {
      send(at.main());
      if (watcher.fragments()) {
        watcher.fragmentStart(currentStart);
      } else {
        watcher.waitForMemory(current.heapBytes(), nowNanos);
      }
      stopped = true;
    }
    return !stopped;
  }

  private void send(long nextRevision) {
    if (!batch.isEmpty()) {
      stream.sendEvents(watcher, batch.events(), header);
      batch = new EventBatch();
    }
    watcher.nextRevision(nextRevision);
  }

  /** Sends the next fragment of a large revision. The last one is never empty. */
  void sendFragment(StoreView view, Revision from, long maxBytes) {
    var _ =
        view.changesFrom(
            from,
            change -> {
              if (change.revision().main() != from.main()) {
                return false;
              }
              if (watcher.range().contains(change.key()) && watcher.matches(change)) {
                var event = watcher.event(change);
                stopped = !batch.isEmpty() && batch.heapBytes() + event.size() >= maxBytes;
                if (stopped) {
                  watcher.fragmentStart(change.revision());
                } else {
                  batch.add(event);
                }
              }
              return !stopped;
            });
    stream.sendFragment(watcher, batch.events(), header, !stopped);
    if (!stopped) {
      watcher.nextRevision(from.main() + 1);
    }
  }
}
