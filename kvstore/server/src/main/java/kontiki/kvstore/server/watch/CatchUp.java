package kontiki.kvstore.server.watch;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import kontiki.kvstore.mvcc.Change;
import kontiki.kvstore.mvcc.HeaderIds;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.StoreClosedException;
import kontiki.kvstore.mvcc.StoreState;
import kontiki.kvstore.mvcc.StoreView;

/**
 * Serves unsynced watchers from history, round-robin in bounded batches, while their clients can
 * receive more. Runs on one thread, which owns each watcher until it is released to the hub.
 */
final class CatchUp implements AutoCloseable {
  private final WatchLimits limits;
  private final HeaderIds ids;
  private final Supplier<MvccStore> store;
  private final BiConsumer<Watcher, Result> done;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition work = lock.newCondition();
  private final List<Watcher> behind = new ArrayList<>();
  private final Thread thread;
  private boolean woken;
  private boolean closed;

  /** The reason a watcher is released to the hub. */
  sealed interface Result {
    /** The watcher has been sent all events before its next revision. */
    record UpTo() implements Result {}

    record Compacted(long compactRevision) implements Result {}
  }

  CatchUp(
      WatchLimits limits,
      HeaderIds ids,
      Supplier<MvccStore> store,
      BiConsumer<Watcher, Result> done) {
    this.limits = limits;
    this.ids = ids;
    this.store = store;
    this.done = done;
    this.thread = Thread.ofPlatform().name("watch-catch-up").daemon().unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  void add(Watcher watcher) {
    lock.lock();
    try {
      behind.add(watcher);
      woken = true;
      work.signal();
    } finally {
      lock.unlock();
    }
  }

  /** Wakes the thread because a client can receive more. */
  void wake() {
    lock.lock();
    try {
      woken = true;
      work.signal();
    } finally {
      lock.unlock();
    }
  }

  int size() {
    lock.lock();
    try {
      return behind.size();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
      woken = true;
      work.signal();
    } finally {
      lock.unlock();
    }
  }

  private void run() {
    while (true) {
      List<Watcher> round;
      lock.lock();
      try {
        while (!woken) {
          work.await();
        }
        if (closed) {
          return;
        }
        woken = false;
        round = List.copyOf(behind);
      } catch (InterruptedException e) {
        return;
      } finally {
        lock.unlock();
      }
      if (!serve(round)) {
        continue;
      }
      wake();
    }
  }

  /** Returns true if any watcher can be served again immediately. */
  private boolean serve(List<Watcher> round) {
    boolean more = false;
    for (Watcher watcher : round) {
      if (watcher.canceled() || watcher.stream().ended()) {
        giveBack(watcher, new Result.UpTo());
      } else if (watcher.stream().hasRoom()) {
        more |= serve(watcher);
      }
    }
    return more;
  }

  /** Sends one batch; returns true if there is more for this watcher. */
  private boolean serve(Watcher watcher) {
    try (StoreView view = store.get().view()) {
      StoreState state = view.state();
      if (watcher.next() < state.compactRevision()) {
        giveBack(watcher, new Result.Compacted(state.compactRevision()));
        return false;
      }
      Piece piece = new Piece(watcher, limits.catchUpBytes());
      boolean all = view.changesFrom(watcher.next(), piece::add);
      if (!piece.events.isEmpty()) {
        watcher.stream()
            .sendEvents(
                watcher,
                piece.events,
                ids.header(state.revision(), state.appliedTerm()),
                limits.fragmentBytes());
      }
      watcher.next(all ? Math.max(watcher.next(), state.revision() + 1) : piece.cutAt);
      if (all) {
        giveBack(watcher, new Result.UpTo());
      }
      return !all;
    } catch (StoreClosedException e) {
      // A snapshot is replacing the store; this thread is woken once it is installed.
      return false;
    }
  }

  private void giveBack(Watcher watcher, Result result) {
    lock.lock();
    try {
      behind.remove(watcher);
    } finally {
      lock.unlock();
    }
    done.accept(watcher, result);
  }

  /** Collects the events of whole revisions until the target size is reached. */
  private static final class Piece {
    private final Watcher watcher;
    private final int enough;
    private final List<ByteString> events = new ArrayList<>();
    private long bytes;
    private long lastRevision;
    private long cutAt;

    Piece(Watcher watcher, int enough) {
      this.watcher = watcher;
      this.enough = enough;
    }

    boolean add(Change change) {
      long revision = change.revision().main();
      if (bytes >= enough && revision != lastRevision) {
        cutAt = revision;
        return false;
      }
      lastRevision = revision;
      if (watcher.wants(change)) {
        ByteString event = watcher.event(change);
        events.add(event);
        bytes += event.size();
      }
      return true;
    }
  }
}
