package kontiki.kvstore.server.watch;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import kontiki.kvstore.api.pb.ResponseHeader;
import kontiki.kvstore.api.pb.WatchResponse;
import kontiki.kvstore.mvcc.HeaderIds;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.Revision;
import kontiki.kvstore.mvcc.StoreClosedException;
import kontiki.kvstore.mvcc.StoreState;
import kontiki.kvstore.mvcc.StoreView;
import kontiki.kvstore.server.scheduling.PollDriver;
import kontiki.kvstore.server.scheduling.TaskScheduler;

/**
 * Serves unsynced watchers from history, round-robin in bounded batches, while their clients can
 * receive more. Watchers at similar revisions share one read of it. Runs on one thread, which owns
 * each watcher until it is released to the hub.
 */
final class WatchCatchUpWorker implements AutoCloseable {
  private static final int MIN_FRAGMENT_BYTES = 16 << 10;

  /** Watchers that arrive in a burst start in groups, instead of each reading the history. */
  private static final long START_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /**
   * How long a watcher waits for other clients to read, so that a large revision fits in memory.
   */
  private static final long MAX_MEMORY_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long MEMORY_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final WatchLimits limits;
  private final HeaderIds ids;
  private final Supplier<MvccStore> store;
  private final BiConsumer<Watcher, Result> onDone;
  private final ReentrantLock lock = new ReentrantLock();
  private final Set<Watcher> unsynced = new LinkedHashSet<>();
  private final Set<Watcher> arrived = new LinkedHashSet<>();
  private final TaskScheduler scheduler;
  private final PollDriver driver;
  private long nextStartNanos;
  private boolean isWaitingForMemory;

  /** The reason a watcher is released to the hub. */
  sealed interface Result {
    /** The watcher has been sent all events before its next revision. */
    record Synced() implements Result {}

    /** The watcher is canceled with this response. */
    record Canceled(WatchResponse response) implements Result {}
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
    this.scheduler = scheduler;
    this.nextStartNanos = scheduler.nanoTime();
    this.driver = scheduler.newDriver("watch-catch-up", this::poll);
  }

  void start() {
    driver.start();
  }

  void add(Watcher watcher) {
    lock.lock();
    try {
      arrived.add(watcher);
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
      return unsynced.size() + arrived.size();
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
    long waitNanos = PollDriver.UNTIL_WOKEN;
    lock.lock();
    try {
      long now = scheduler.nanoTime();
      if (!arrived.isEmpty() && nextStartNanos - now > 0) {
        waitNanos = nextStartNanos - now;
      } else if (!arrived.isEmpty()) {
        unsynced.addAll(arrived);
        arrived.clear();
        nextStartNanos = now + START_INTERVAL_NANOS;
      }
      round = List.copyOf(unsynced);
    } finally {
      lock.unlock();
    }
    if (serve(round)) {
      return 0;
    }
    return isWaitingForMemory ? Math.min(waitNanos, MEMORY_POLL_NANOS) : waitNanos;
  }

  /** Returns true if any watcher can be served again immediately. */
  private boolean serve(List<Watcher> round) {
    isWaitingForMemory = false;
    if (round.isEmpty()) {
      return false;
    }
    try (StoreView view = store.get().view()) {
      StoreState state = view.state();
      ResponseHeader header = ids.header(state.revision(), state.appliedTerm());
      // The fragments for all watchers together fit in the memory for responses.
      long fragmentBytes =
          Math.min(
              limits.fragmentBytes(),
              Math.max(MIN_FRAGMENT_BYTES, limits.totalBufferBytes() / round.size()));
      boolean served = false;
      List<Watcher> ready = new ArrayList<>();
      for (Watcher watcher : round) {
        Revision fragmentStart = watcher.fragmentStart();
        Watcher.MemoryWait wait = watcher.memoryWait();
        if (watcher.canceled() || watcher.stream().isClosed()) {
          release(watcher, new Result.Synced());
        } else if (!watcher.stream().hasCapacity(watcher)) {
          continue;
        } else if (watcher.nextRevision() < state.compactRevision()) {
          cancel(
              watcher,
              WatchResponses.compacted(ids.header(0, 0), watcher.id(), state.compactRevision()));
        } else if (wait != null && isWaitOver(wait)) {
          cancel(watcher, WatchResponses.tooLarge(header, watcher.id(), watcher.nextRevision()));
        } else if (wait != null && wait.bytes() > watcher.stream().freeBytes()) {
          isWaitingForMemory = true;
        } else if (fragmentStart != null) {
          new HistorySender(watcher, header).sendFragment(view, fragmentStart, fragmentBytes);
          served = true;
        } else {
          ready.add(watcher);
        }
      }
      serveWindows(view, ready, header);
      return served || !ready.isEmpty();
    } catch (StoreClosedException e) {
      // A snapshot is replacing the store; this thread is woken once it is installed.
      return false;
    }
  }

  /** Serves each watcher one window, the oldest first, so that the watchers' positions converge. */
  private void serveWindows(StoreView view, List<Watcher> ready, ResponseHeader header) {
    ready.sort(Comparator.comparingLong(Watcher::nextRevision));
    for (int next = 0; next < ready.size(); ) {
      if (!ready.get(next).stream().hasCapacity(ready.get(next))) {
        next++;
        continue;
      }
      var window =
          new HistoryWindow(view, ready.subList(next, ready.size()), limits.catchUpBytes());
      for (Watcher watcher : window.watchers()) {
        if (watcher.stream().hasCapacity(watcher)) {
          new HistorySender(watcher, header)
              .sendWindow(window, limits.catchUpBytes(), scheduler.nanoTime());
        }
        if (watcher.nextRevision() > view.state().revision()) {
          release(watcher, new Result.Synced());
        }
      }
      next += window.watchers().size();
    }
  }

  private boolean isWaitOver(Watcher.MemoryWait wait) {
    return wait.bytes() > limits.totalBufferBytes()
        || scheduler.nanoTime() - wait.sinceNanos() > MAX_MEMORY_WAIT_NANOS;
  }

  private void cancel(Watcher watcher, WatchResponse response) {
    release(watcher, new Result.Canceled(response));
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
}
