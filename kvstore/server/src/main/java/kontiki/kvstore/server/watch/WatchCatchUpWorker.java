package kontiki.kvstore.server.watch;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import kontiki.kvstore.mvcc.Change;
import kontiki.kvstore.mvcc.HeaderIds;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.StoreClosedException;
import kontiki.kvstore.mvcc.StoreState;
import kontiki.kvstore.mvcc.StoreView;
import kontiki.kvstore.server.scheduling.PollDriver;
import kontiki.kvstore.server.scheduling.TaskScheduler;

/**
 * Serves unsynced watchers from history, round-robin in bounded batches, while their clients can
 * receive more. Runs on one thread, which owns each watcher until it is released to the hub.
 */
final class WatchCatchUpWorker implements AutoCloseable {
  private final WatchLimits limits;
  private final HeaderIds ids;
  private final Supplier<MvccStore> store;
  private final BiConsumer<Watcher, Result> onDone;
  private final ReentrantLock lock = new ReentrantLock();
  private final List<Watcher> unsynced = new ArrayList<>();
  private final PollDriver driver;

  /** The reason a watcher is released to the hub. */
  sealed interface Result {
    /** The watcher has been sent all events before its next revision. */
    record Synced() implements Result {}

    record Compacted(long compactRevision) implements Result {}
  }

  WatchCatchUpWorker(
      WatchLimits limits,
      HeaderIds ids,
      Supplier<MvccStore> store,
      BiConsumer<Watcher, Result> onDone,
      TaskScheduler scheduler) {
    this.limits = limits;
    this.ids = ids;
    this.store = store;
    this.onDone = onDone;
    this.driver = scheduler.newDriver("watch-catch-up", this::poll);
  }

  void start() {
    driver.start();
  }

  void add(Watcher watcher) {
    lock.lock();
    try {
      unsynced.add(watcher);
      driver.wake();
    } finally {
      lock.unlock();
    }
  }

  /** Wakes the thread because a client can receive more. */
  void wake() {
    if (size() > 0) {
      driver.wake();
    }
  }

  int size() {
    lock.lock();
    try {
      return unsynced.size();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    driver.stop();
  }

  private long poll() {
    List<Watcher> round;
    lock.lock();
    try {
      round = List.copyOf(unsynced);
    } finally {
      lock.unlock();
    }
    return serve(round) ? 0 : PollDriver.UNTIL_WOKEN;
  }

  /** Returns true if any watcher can be served again immediately. */
  private boolean serve(List<Watcher> round) {
    boolean more = false;
    for (Watcher watcher : round) {
      if (watcher.canceled() || watcher.stream().isClosed()) {
        release(watcher, new Result.Synced());
      } else if (watcher.stream().hasCapacity()) {
        more |= serve(watcher);
      }
    }
    return more;
  }

  /** Sends one batch; returns true if there is more for this watcher. */
  private boolean serve(Watcher watcher) {
    try (StoreView view = store.get().view()) {
      StoreState state = view.state();
      if (watcher.nextRevision() < state.compactRevision()) {
        release(watcher, new Result.Compacted(state.compactRevision()));
        return false;
      }
      EventBatch batch = new EventBatch(watcher, limits.catchUpBytes());
      boolean all = view.changesFrom(watcher.nextRevision(), batch::add);
      if (!batch.events.isEmpty()) {
        watcher.stream()
            .sendEvents(
                watcher,
                batch.events,
                ids.header(state.revision(), state.appliedTerm()),
                limits.fragmentBytes());
      }
      watcher.nextRevision(
          all ? Math.max(watcher.nextRevision(), state.revision() + 1) : batch.nextRevision);
      if (all) {
        release(watcher, new Result.Synced());
      }
      return !all;
    } catch (StoreClosedException e) {
      // A snapshot is replacing the store; this thread is woken once it is installed.
      return false;
    }
  }

  private void release(Watcher watcher, Result result) {
    lock.lock();
    try {
      unsynced.remove(watcher);
    } finally {
      lock.unlock();
    }
    onDone.accept(watcher, result);
  }

  /** Collects the events of whole revisions until the target size is reached. */
  private static final class EventBatch {
    private final Watcher watcher;
    private final int targetBytes;
    private final List<ByteString> events = new ArrayList<>();
    private long bytes;
    private long lastRevision;
    private long nextRevision;

    EventBatch(Watcher watcher, int targetBytes) {
      this.watcher = watcher;
      this.targetBytes = targetBytes;
    }

    boolean add(Change change) {
      long revision = change.revision().main();
      if (bytes >= targetBytes && revision != lastRevision) {
        nextRevision = revision;
        return false;
      }
      lastRevision = revision;
      if (watcher.matches(change)) {
        ByteString event = watcher.event(change);
        events.add(event);
        bytes += event.size();
      }
      return true;
    }
  }
}
