package kontiki.orchestrator.apiserver.cache;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import kontiki.orchestrator.apiserver.storage.Storage;
import kontiki.orchestrator.apiserver.storage.UnreadableValue;
import org.jspecify.annotations.Nullable;

/**
 * Caches the objects of one resource and their recent changes. Only the updater's thread writes;
 * any thread may read. No I/O or callback runs under the lock.
 *
 * <p>Watchers have no queues. Each is a {@link Cursor} into the shared history, so a slow watcher
 * costs nothing and blocks no other. A watcher that falls behind the history must relist.
 *
 * <p>If a key's value cannot be decrypted or decoded, the cache keeps the last readable version, if
 * it had one, and lists the key under {@link #unreadable}. The server's own controllers and
 * admission plugins go on with that version, but clients must not get it.
 */
public final class WatchCache {
  /** The maximum number of events buffered while a newly added cache waits for its initial list. */
  static final int MAX_EARLY_EVENTS = 10_000;

  private final String prefix;
  private final SelectorFieldExtractor index;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final TreeMap<String, CachedObject> objects = new TreeMap<>();
  private final HistoryCompressor compressor = new HistoryCompressor();
  private EventRingBuffer history = new EventRingBuffer(0);
  private volatile UsageByNamespace usage = new UsageByNamespace(List.of());
  private volatile UnreadableValues unreadable;
  private long revision;

  /** The revision up to which the updater has applied all events. All its caches share it. */
  private AtomicLong appliedRevision = new AtomicLong();

  private long epoch;
  private long unreadableEvents;
  private boolean synced;
  private boolean closed;
  private final List<Storage.Event> earlyEvents = new ArrayList<>();
  private final AtomicLong changes = new AtomicLong();
  private volatile @Nullable ResyncMetrics resyncs;

  /**
   * @param prefix the resource's key prefix in the datastore, ending in '/'
   */
  public WatchCache(String prefix, SelectorFieldExtractor index) {
    this.prefix = prefix;
    this.index = index;
    this.unreadable = new UnreadableValues(prefix, List.of());
  }

  /** The state of the resource at one revision, in key order. */
  public record Snapshot(
      List<CachedObject> objects, long revision, List<UnreadableValue> unreadable) {}

  public String prefix() {
    return prefix;
  }

  public SelectorFieldExtractor index() {
    return index;
  }

  public UnreadableValues unreadable() {
    return unreadable;
  }

  /** Replaces the contents with a complete list and invalidates all cursors. */
  void reset(Snapshot state) {
    lock.lock();
    try {
      objects.values().forEach(each -> each.setCached(false));
      objects.clear();
      for (CachedObject each : state.objects()) {
        each.setCached(true);
        objects.put(each.key(), each);
      }
      history = new EventRingBuffer(state.revision());
      usage = new UsageByNamespace(objects.values());
      unreadable = new UnreadableValues(prefix, state.unreadable());
      revision = state.revision();
      epoch++;
      countChanges(1);
      synced = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Sets the initial state of a cache that has already been receiving events, and applies those
   * that are newer than the list.
   *
   * @return false if the event buffer overflowed and a new list is needed
   */
  boolean initialize(Snapshot state) {
    lock.lock();
    try {
      List<Storage.Event> since = List.copyOf(earlyEvents);
      earlyEvents.clear();
      if (since.size() > MAX_EARLY_EVENTS) {
        return false;
      }
      long previousRevision = revision;
      reset(state);
      apply(since, previousRevision);
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** Closes a cache that is replaced or no longer served. Its watchers must relist. */
  public void close() {
    lock.lock();
    try {
      closed = true;
      appliedRevision = new AtomicLong(currentRevision());
      epoch++;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Applies events in revision order. The events must cover whole revisions.
   *
   * @return the size of the versions that they replaced or deleted
   */
  long apply(List<Storage.Event> events, long upToRevision) {
    List<DecodedEvent> decoded = new ArrayList<>(events.size());
    for (Storage.Event event : events) {
      decoded.add(DecodedEvent.of(event, index));
    }
    List<UnreadableValue> newlyUnreadable = new ArrayList<>();
    List<CachedObject> outdated = new ArrayList<>();
    long obsoleteBytes = 0;
    lock.lock();
    try {
      if (!synced) {
        if (earlyEvents.size() <= MAX_EARLY_EVENTS) {
          earlyEvents.addAll(events);
        }
        revision = Math.max(revision, upToRevision);
        return 0;
      }
      for (DecodedEvent event : decoded) {
        if (event.revision() <= revision) {
          continue;
        }
        switch (event) {
          case DecodedEvent.Written written -> obsoleteBytes += put(written.object(), outdated);
          case DecodedEvent.Deleted deleted -> obsoleteBytes += remove(deleted, outdated);
          case DecodedEvent.Unreadable failed -> {
            unreadable.add(failed.value());
            newlyUnreadable.add(failed.value());
            unreadableEvents++;
          }
        }
      }
      countChanges(events.size());
      revision = Math.max(revision, upToRevision);
      changed.signalAll();
    } finally {
      lock.unlock();
    }
    outdated.forEach(compressor::add);
    UnreadableValues.log(newlyUnreadable);
    return obsoleteBytes;
  }

  /** Returns the size of the replaced version. */
  private int put(CachedObject current, List<CachedObject> outdated) {
    CachedObject last = objects.put(current.key(), current);
    current.setCached(true);
    usage.replace(last, current);
    WatchCacheEvent.Type type =
        last == null ? WatchCacheEvent.Type.ADDED : WatchCacheEvent.Type.MODIFIED;
    history.add(new WatchCacheEvent(type, current, last));
    var _ = unreadable.remove(current.key());
    if (last == null) {
      return 0;
    }
    last.setCached(false);
    outdated.add(last);
    return last.size();
  }

  /** Returns the size of the deleted version. */
  private int remove(DecodedEvent.Deleted event, List<CachedObject> outdated) {
    CachedObject last = objects.remove(event.key());
    boolean wasUnreadable = unreadable.remove(event.key());
    if (last == null) {
      if (wasUnreadable) {
        // A client may still have the object, but there is no version for an event, so it must
        // relist.
        history = new EventRingBuffer(event.revision());
        epoch++;
      }
      return 0;
    }
    last.setCached(false);
    usage.replace(last, null);
    CachedObject deleted = last.deletedAt(event.revision());
    history.add(new WatchCacheEvent(WatchCacheEvent.Type.DELETED, deleted, deleted));
    outdated.add(last);
    outdated.add(deleted);
    return last.size();
  }

  UsageByNamespace usage() {
    return usage;
  }

  /** Returns the {@link ObjectSize#heapBytes} of all its objects. */
  public long heapBytes() {
    return usage.heapBytes();
  }

  long historyBytes() {
    lock.lock();
    try {
      return history.bytes();
    } finally {
      lock.unlock();
    }
  }

  void compactHistory(long oldestRevision) {
    lock.lock();
    try {
      history.dropBefore(oldestRevision);
    } finally {
      lock.unlock();
    }
    compressor.dropBefore(oldestRevision);
  }

  void trimHistory(long maxBytes) {
    lock.lock();
    try {
      history.trimTo(maxBytes);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Counts as current up to this revision from now on, so that a write need not visit each cache.
   */
  void follow(AtomicLong applied) {
    lock.lock();
    try {
      appliedRevision = applied;
    } finally {
      lock.unlock();
    }
  }

  private long currentRevision() {
    return Math.max(revision, appliedRevision.get());
  }

  private void countChanges(int count) {
    changes.addAndGet(count);
    ResyncMetrics metrics = resyncs;
    if (metrics != null && count > 0) {
      metrics.recordChange();
    }
  }

  /** Starts to measure the one controller that syncs all objects of this cache after a change. */
  public ResyncMetrics measureResyncs(String queueName) {
    ResyncMetrics metrics = new ResyncMetrics(queueName);
    resyncs = metrics;
    return metrics;
  }

  /** Returns a counter for invalidating derived data. It grows if an object may have changed. */
  public long changes() {
    return changes.get();
  }

  /** Returns the number of objects. */
  public int size() {
    lock.lock();
    try {
      return objects.size();
    } finally {
      lock.unlock();
    }
  }

  public boolean hasSynced() {
    lock.lock();
    try {
      return synced;
    } finally {
      lock.unlock();
    }
  }

  /** Returns the objects in one namespace, given with a trailing '/', or in all if it is empty. */
  public Snapshot snapshot(String keySuffix) {
    String from = prefix + keySuffix;
    lock.lock();
    try {
      var part =
          keySuffix.isEmpty()
              ? objects.values()
              : objects
                  .subMap(from, true, from.substring(0, from.length() - 1) + '0', false)
                  .values();
      return new Snapshot(List.copyOf(part), currentRevision(), unreadable.under(keySuffix));
    } finally {
      lock.unlock();
    }
  }

  /** Returns all objects, in key order. */
  public List<CachedObject> all() {
    return snapshot("").objects();
  }

  /** Looks up {@code name} or {@code namespace/name}, the key without the resource's prefix. */
  public @Nullable CachedObject getByName(String keySuffix) {
    return get(prefix + keySuffix);
  }

  /** Returns the cached object for a key, or null. */
  public @Nullable CachedObject get(String key) {
    lock.lock();
    try {
      return objects.get(key);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns the key at which the following objects reach either limit, or an empty string if they
   * do not.
   */
  public String keyAfter(String key, int count, long bytes) {
    lock.lock();
    try {
      for (CachedObject next : objects.tailMap(key, false).values()) {
        bytes -= next.size();
        if (--count == 0 || bytes <= 0) {
          return next.key();
        }
      }
      return "";
    } finally {
      lock.unlock();
    }
  }

  /** Returns a cursor over every change after a revision, or null if the revision is too old. */
  public @Nullable Cursor cursorAfter(long afterRevision) {
    lock.lock();
    try {
      return closed || afterRevision < history.completeAfter()
          ? null
          : new Cursor(epoch, history.firstAfter(afterRevision), afterRevision);
    } finally {
      lock.unlock();
    }
  }

  /** Returns the oldest revision from which a watch can start. */
  public long oldestRevision() {
    lock.lock();
    try {
      return history.completeAfter();
    } finally {
      lock.unlock();
    }
  }

  /** The result of polling a cursor. */
  public sealed interface PollResult {
    /**
     * Changes in revision order; empty if the poll timed out, or a value became unreadable.
     *
     * @param revision all changes up to this revision have been delivered
     */
    record Changes(List<WatchCacheEvent> changes, long revision) implements PollResult {}

    /** The cursor has fallen behind the history, so its watcher must relist. */
    record Expired(long oldestRevision) implements PollResult {}
  }

  /** A watcher's position in the history. Used by one thread. */
  public final class Cursor {
    /** The maximum number of changes per poll. */
    public static final int MAX_BATCH_SIZE = 256;

    private final long createdEpoch;
    private final long startRevision;
    private long next;
    private long seenUnreadableEvents;

    private Cursor(long createdEpoch, long next, long startRevision) {
      this.createdEpoch = createdEpoch;
      this.next = next;
      this.startRevision = startRevision;
      this.seenUnreadableEvents = unreadableEvents;
    }

    /** Waits for changes until the timeout. */
    public PollResult poll(long timeoutMillis) throws InterruptedException {
      long left = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
      lock.lockInterruptibly();
      try {
        while (true) {
          if (createdEpoch != epoch || next < history.first()) {
            return new PollResult.Expired(history.completeAfter());
          }
          // The cache may have been behind the client when the cursor was created.
          while (next < history.next() && history.at(next).revision() <= startRevision) {
            next++;
          }
          if (next < history.next()) {
            return take();
          }
          if (left <= 0 || seenUnreadableEvents != unreadableEvents) {
            seenUnreadableEvents = unreadableEvents;
            return new PollResult.Changes(List.of(), Math.max(currentRevision(), startRevision));
          }
          left = changed.awaitNanos(left);
        }
      } finally {
        lock.unlock();
      }
    }

    private PollResult take() {
      int count = (int) Math.min(MAX_BATCH_SIZE, history.next() - next);
      List<WatchCacheEvent> changes = new ArrayList<>(count);
      for (int i = 0; i < count; i++) {
        changes.add(history.at(next + i));
      }
      next += count;
      return new PollResult.Changes(
          changes, next == history.next() ? currentRevision() : changes.get(count - 1).revision());
    }
  }
}
