package kontiki.kvstore.server.watch;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.ResponseHeader;
import kontiki.kvstore.api.pb.WatchCreateRequest;
import kontiki.kvstore.mvcc.Applied;
import kontiki.kvstore.mvcc.Change;
import kontiki.kvstore.mvcc.HeaderIds;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.StoreClosedException;
import kontiki.kvstore.mvcc.StoreState;
import kontiki.kvstore.server.scheduling.TaskScheduler;

/**
 * Delivers changes to watchers. The {@link WatchTaskQueue} serves synced watchers from newly
 * applied entries, in revision order. Watchers that start in the past or have a slow client read
 * history on the {@link WatchCatchUpWorker} thread until they are synced. So no watcher blocks
 * another, all queues are bounded, and no event is lost or duplicated.
 *
 * <p>All methods are thread-safe and non-blocking.
 */
public final class WatchHub implements AutoCloseable {
  // Up to these limits, the apply thread delivers changes itself, which is cheaper than a handoff.
  // The previous delivery predicts the number of responses.
  private static final int MAX_INLINE_COMPARISONS = 2_048;
  private static final int MAX_INLINE_RESPONSES = 8;

  private final WatchLimits limits;
  private final HeaderIds ids;
  private final Supplier<MvccStore> store;
  private final WatchTaskQueue queue;
  private final AtomicInteger queuedChanges = new AtomicInteger();
  private final AtomicLong queuedBytes = new AtomicLong();
  private final AtomicInteger previousValueWatchers = new AtomicInteger();
  private final WatcherIndex synced = new WatcherIndex();
  private final Set<ServerWatchStream> streams = new LinkedHashSet<>();
  private final WatchCatchUpWorker catchUp;
  private final AtomicInteger watcherCount = new AtomicInteger();
  private final LongAdder sentEvents = new LongAdder();
  private final AtomicLong buffered = new AtomicLong();
  private final AtomicInteger clients = new AtomicInteger();
  // The last revision that was applied while no stream was open.
  private volatile long lastUnwatchedRevision;
  private volatile long term;
  private volatile int lastResponses;
  private long revision;

  /** {@code store} supplies the current store, which is unavailable during a snapshot install. */
  public WatchHub(
      WatchLimits limits, HeaderIds ids, Supplier<MvccStore> store, TaskScheduler scheduler) {
    this.limits = limits;
    this.ids = ids;
    this.store = store;
    this.catchUp = new WatchCatchUpWorker(limits, ids, store, this::caughtUp, scheduler);
    this.queue = new WatchTaskQueue(scheduler, limits.progressInterval(), this::notifyProgress);
  }

  public void start() {
    StoreState state = store.get().state();
    revision = state.revision();
    term = state.appliedTerm();
    queue.start();
    catchUp.start();
  }

  /** Returns whether any watcher wants the previous values of keys. */
  public boolean needsPreviousValues() {
    return previousValueWatchers.get() > 0;
  }

  /** Called on the apply thread, in log order. */
  public void applied(Applied applied) {
    List<Change> changes = applied.changes();
    boolean complete = applied.complete();
    if (changes.isEmpty() && complete) {
      return;
    }
    long last = applied.state().revision();
    term = applied.state().appliedTerm();
    if (clients.get() == 0) {
      // No stream is open, so do not wake the hub's thread. The next stream starts after this
      // revision.
      lastUnwatchedRevision = last;
      if (clients.get() > 0) {
        queue.add(() -> skipTo(last));
      }
      return;
    }
    if (changes.isEmpty()
        || queuedChanges.get() > limits.queuedChanges()
        || queuedBytes.get() > limits.totalBufferBytes() / 2) {
      queue.add(() -> skipTo(last));
      return;
    }
    if ((long) changes.size() * watcherCount.get() <= MAX_INLINE_COMPARISONS
        && lastResponses <= MAX_INLINE_RESPONSES
        && queue.runIfIdle(() -> deliver(changes, complete, last))) {
      return;
    }
    long bytes = changes.stream().mapToLong(Change::heapBytes).sum();
    queuedChanges.addAndGet(changes.size());
    queuedBytes.addAndGet(bytes);
    queue.add(() -> {
      queuedChanges.addAndGet(-changes.size());
      queuedBytes.addAndGet(-bytes);
      deliver(changes, complete, last);
    });
  }

  /** Called after a snapshot replaced the store. Watchers read skipped revisions from history. */
  public void replaced(long newRevision) {
    queue.add(() -> skipTo(newRevision));
    catchUp.wake();
  }

  public ServerWatchStream open(WatchSink sink) {
    ServerWatchStream stream = new ServerWatchStream(sink, limits, buffered, sentEvents);
    clients.incrementAndGet();
    queue.add(() -> {
      skipTo(lastUnwatchedRevision);
      streams.add(stream);
    });
    return stream;
  }

  public void create(ServerWatchStream stream, WatchCreateRequest request) {
    queue.add(() -> createNow(stream, request));
  }

  /** Rejects a watch creation request with the given reason. */
  public void reject(ServerWatchStream stream, String reason) {
    queue.add(() -> {
      if (!stream.isClosed()) {
        rejectNow(stream, reason);
      }
    });
  }

  /** Cancels a watcher. An unknown ID gets no response, as in etcd. */
  public void cancel(ServerWatchStream stream, long id) {
    queue.add(() -> {
      Watcher watcher = stream.watchers().remove(id);
      if (watcher != null) {
        unregister(watcher);
        stream.sendLast(watcher, WatchResponses.canceled(header(), id));
        catchUp.wake();
        sendRequestedProgress(stream);
      }
    });
  }

  /**
   * Sends a progress notification once all watchers of the stream are synced. As in etcd, none is
   * sent if a watcher starts at a future revision, because its client would move its position
   * backwards.
   */
  public void progress(ServerWatchStream stream) {
    queue.add(() -> {
      stream.progressRequested(true);
      sendRequestedProgress(stream);
    });
  }

  /** Called when the stream's client can receive more. */
  public void ready(ServerWatchStream stream) {
    stream.drain();
    catchUp.wake();
  }

  /** Called when the stream's client has disconnected. */
  public void close(ServerWatchStream stream) {
    stream.markClosed();
    queue.add(() -> remove(stream));
  }

  /** Closes the stream with the given status. */
  public void end(ServerWatchStream stream, Status status) {
    stream.end(status);
    queue.add(() -> remove(stream));
  }

  public int streamCount() {
    return clients.get();
  }

  /** Returns the number of events sent since the member started. */
  public long sentEvents() {
    return sentEvents.sum();
  }

  public int watcherCount() {
    return watcherCount.get();
  }

  public int slowWatcherCount() {
    return catchUp.size();
  }

  public int pendingEvents() {
    return queuedChanges.get();
  }

  @Override
  public void close() {
    queue.add(() -> {
      List.copyOf(streams).forEach(s -> s.end(EtcdError.STOPPED.status()));
      clients.addAndGet(-streams.size());
      streams.clear();
    });
    queue.stop();
    catchUp.close();
  }

  /**
   * @param withPrevious whether the changes have their previous values
   */
  private void deliver(List<Change> changes, boolean withPrevious, long last) {
    if (last <= revision) {
      return;
    }
    ChangeMatches matches = new ChangeMatches();
    for (Change change : changes) {
      if (matches.add(change, synced) && matches.isFull()) {
        skipTo(last);
        return;
      }
    }
    // Group by stream, so that each client's responses are sent together.
    Map<ServerWatchStream, List<Watcher>> touched = new LinkedHashMap<>();
    for (WatcherIndex.Group group : matches.groups()) {
      for (Watcher watcher : group.watchers()) {
        touched.computeIfAbsent(watcher.stream(), _ -> new ArrayList<>()).add(watcher);
      }
    }
    ResponseHeader header = ids.header(last, term);
    int responses = 0;
    for (List<Watcher> watchers : touched.values()) {
      for (Watcher watcher : watchers) {
        List<Change> inRange = matches.of(synced.groupOf(watcher));
        if ((watcher.wantsPreviousValues() && !withPrevious) || !send(watcher, inRange, header)) {
          // The watcher has all earlier events, and reads the rest from history.
          fallBehind(watcher, Math.max(watcher.nextRevision(), revision + 1));
        }
      }
      responses += watchers.size();
    }
    if (responses > 0) {
      lastResponses = responses;
    }
    revision = last;
  }

  /** Returns false if the stream cannot take the events now, or not at once. */
  private static boolean send(Watcher watcher, List<Change> changes, ResponseHeader header) {
    ServerWatchStream stream = watcher.stream();
    EventBatch batch = new EventBatch();
    for (Change change : changes) {
      if (watcher.matches(change)) {
        if (batch.isEmpty() && !stream.hasCapacity(watcher)) {
          return false;
        }
        batch.add(watcher.event(change));
        if (stream.isTooLarge(watcher, batch)) {
          return false;
        }
      }
    }
    if (!batch.isEmpty()) {
      stream.sendEvents(watcher, batch.events(), header);
      watcher.markEventSent();
    }
    return true;
  }

  /** Skips changes that were not queued; synced watchers then read them from history. */
  private void skipTo(long last) {
    if (last <= revision) {
      return;
    }
    for (Watcher watcher : synced.all()) {
      if (watcher.nextRevision() <= last) {
        fallBehind(watcher, Math.max(watcher.nextRevision(), revision + 1));
      }
    }
    revision = last;
  }

  private void fallBehind(Watcher watcher, long next) {
    synced.remove(watcher);
    watcher.nextRevision(next);
    watcher.catchingUp(true);
    catchUp.add(watcher);
  }

  private void createNow(ServerWatchStream stream, WatchCreateRequest request) {
    if (stream.isClosed()) {
      return;
    }
    StoreState state;
    try {
      state = store.get().state();
    } catch (StoreClosedException e) {
      stream.end(EtcdError.STOPPED.status());
      remove(stream);
      return;
    }
    ByteString key = request.getKey().isEmpty() ? KeyRange.ZERO : request.getKey();
    KeyRange range = new KeyRange(key, request.getRangeEnd());
    boolean duplicateId =
        request.getWatchId() != 0 && stream.watchers().containsKey(request.getWatchId());
    if (request.getStartRevision() < 0) {
      rejectNow(stream, EtcdError.COMPACTED.message());
    } else if (range.isEmpty()) {
      rejectNow(stream, "mvcc: watcher range is empty");
    } else if (duplicateId) {
      rejectNow(stream, "mvcc: duplicate watch ID provided on the WatchStream");
    } else if (!stream.sink().tryHold(Watcher.heapBytes(request))) {
      rejectNow(stream, EtcdError.REQUEST_TOO_MANY_REQUESTS.message());
    } else {
      long id = request.getWatchId() != 0 ? request.getWatchId() : stream.nextFreeId();
      long start = request.getStartRevision();
      add(
          new Watcher(stream, id, range, request, start == 0 ? state.revision() + 1 : start),
          state);
    }
  }

  private void add(Watcher watcher, StoreState state) {
    ServerWatchStream stream = watcher.stream();
    stream.watchers().put(watcher.id(), watcher);
    watcherCount.incrementAndGet();
    previousValueWatchers.addAndGet(watcher.wantsPreviousValues() ? 1 : 0);
    ResponseHeader header = ids.header(state.revision(), state.appliedTerm());
    stream.send(WatchResponses.created(header, watcher.id()));
    if (watcher.nextRevision() > revision) {
      synced.add(watcher);
    } else {
      watcher.catchingUp(true);
      catchUp.add(watcher);
    }
  }

  private void rejectNow(ServerWatchStream stream, String reason) {
    stream.send(WatchResponses.rejected(header(), reason));
  }

  /** Called by the catch-up thread after it has released the watcher. */
  private void caughtUp(Watcher watcher, WatchCatchUpWorker.Result result) {
    queue.add(() -> {
      watcher.catchingUp(false);
      if (watcher.canceled() || watcher.stream().isClosed()) {
        return;
      }
      switch (result) {
        case WatchCatchUpWorker.Result.Canceled canceled -> {
          watcher.stream().watchers().remove(watcher.id());
          unregister(watcher);
          watcher.stream().sendLast(watcher, canceled.response());
          catchUp.wake();
          sendRequestedProgress(watcher.stream());
        }
        case WatchCatchUpWorker.Result.Synced _ -> {
          if (watcher.nextRevision() > revision) {
            synced.add(watcher);
            sendRequestedProgress(watcher.stream());
          } else {
            watcher.catchingUp(true);
            catchUp.add(watcher);
          }
        }
      }
    });
  }

  private void sendRequestedProgress(ServerWatchStream stream) {
    if (!stream.progressRequested()
        || stream.watchers().values().stream().anyMatch(Watcher::catchingUp)) {
      return;
    }
    stream.progressRequested(false);
    if (stream.watchers().values().stream().noneMatch(this::startsInFuture)) {
      stream.send(WatchResponses.progress(header()));
    }
  }

  /** A synced watcher that starts at a future revision has no progress to report yet. */
  private boolean startsInFuture(Watcher watcher) {
    return watcher.nextRevision() > revision + 1;
  }

  private void notifyProgress() {
    for (Watcher watcher : synced.all()) {
      if (!watcher.getAndClearEventSent() && watcher.wantsProgress() && !startsInFuture(watcher)) {
        watcher.stream().send(WatchResponses.progress(header(), watcher.id()));
      }
    }
  }

  private void remove(ServerWatchStream stream) {
    if (streams.remove(stream)) {
      clients.decrementAndGet();
      stream.watchers().values().forEach(this::unregister);
      stream.watchers().clear();
    }
  }

  private void unregister(Watcher watcher) {
    watcher.cancel();
    watcher.stream().sink().release(watcher.heapBytes());
    synced.remove(watcher);
    watcherCount.decrementAndGet();
    previousValueWatchers.addAndGet(watcher.wantsPreviousValues() ? -1 : 0);
  }

  private ResponseHeader header() {
    return ids.header(revision, term);
  }
}
