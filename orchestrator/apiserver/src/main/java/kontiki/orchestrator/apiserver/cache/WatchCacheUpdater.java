package kontiki.orchestrator.apiserver.cache;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import kontiki.orchestrator.apiserver.storage.KubeApiserverDataException;
import kontiki.orchestrator.apiserver.storage.Storage;
import kontiki.orchestrator.apiserver.storage.StorageException;
import kontiki.orchestrator.apiserver.storage.UnreadableValue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps all watch caches up to date from a single watch on the whole registry. With one stream, a
 * write to any resource advances the known revision of all, so consistent lists rarely wait and
 * bookmarks stay fresh.
 *
 * <p>A dedicated thread populates the caches, and the watch's thread updates them. After a
 * disconnect, the watch resumes from the last revision seen. If that revision has been compacted,
 * the caches are reloaded and watchers must relist.
 *
 * <p>A value that cannot be read stops no cache: see {@link WatchCache#unreadable}.
 *
 * <p>The cache of namespaces is updated first, so it is never behind a RoleBinding or a watch event
 * that a request has seen.
 */
public final class WatchCacheUpdater implements AutoCloseable {
  public static final String ROOT = "/registry/";
  public static final String EVENTS = ROOT + "core/events/";

  private static final String NAMESPACES = ROOT + "core/namespaces/";

  static final long RETRY_MILLIS_MIN = 50;
  static final long RETRY_MILLIS_MAX = 2_000;
  private static final long MAX_HISTORY_BYTES = Runtime.getRuntime().maxMemory() / 8;
  private static final int FAILURES_PER_LOG_LINE = 10;

  private static final Logger LOG = LoggerFactory.getLogger(WatchCacheUpdater.class);

  private final Storage storage;
  private final Map<String, List<WatchCache>> cachesByPrefix = new ConcurrentHashMap<>();
  private final WatchHistoryBudget historyBudget =
      new WatchHistoryBudget(
          MAX_HISTORY_BYTES, () -> cachesByPrefix.values().stream().flatMap(List::stream).toList());
  private final List<WatchCache> pendingCaches = new ArrayList<>();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition advanced = lock.newCondition();
  private final Condition wanted = lock.newCondition();
  private final Thread thread;
  private final CompletableFuture<KubeApiserverDataException> foreignStoreDetected =
      new CompletableFuture<>();
  private long revision;
  private final AtomicLong appliedRevision = new AtomicLong();
  private final AtomicLong obsoleteBytes = new AtomicLong();
  private volatile boolean synced;
  private volatile boolean closed;
  private volatile boolean isReloadWanted;
  private volatile @Nullable String problem = "the caches have not synced yet";

  /** Takes the caches of all resources. Each cache's prefix is the root plus two path segments. */
  public WatchCacheUpdater(Storage storage, Iterable<WatchCache> caches) {
    this.storage = storage;
    for (WatchCache cache : caches) {
      register(cache);
    }
    this.thread = Thread.ofPlatform().name("store-feed").daemon().unstarted(this::run);
  }

  private void register(WatchCache cache) {
    cache.follow(appliedRevision);
    cachesByPrefix.merge(
        cache.prefix(),
        List.of(cache),
        (known, more) ->
            known.contains(cache) ? known : Stream.concat(known.stream(), more.stream()).toList());
  }

  public void start() {
    thread.start();
  }

  /** Adds a cache and blocks until it has synced. */
  public void add(WatchCache cache) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      pendingCaches.add(cache);
      wanted.signalAll();
      while (!cache.hasSynced()) {
        advanced.await();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Removes a cache and closes it. */
  public void remove(WatchCache cache) {
    // First, so that it does not count as current once it gets no events.
    cache.close();
    cachesByPrefix.computeIfPresent(
        cache.prefix(),
        (prefix, known) -> {
          List<WatchCache> left = known.stream().filter(each -> each != cache).toList();
          return left.isEmpty() ? null : left;
        });
  }

  /** Returns the keys of all resources whose values cannot be read, in key order. */
  public List<UnreadableValue> unreadable() {
    return cachesByPrefix.values().stream()
        .flatMap(caches -> caches.getFirst().unreadable().under("").stream())
        .sorted(Comparator.comparing(UnreadableValue::key))
        .toList();
  }

  /** Reads all objects from the datastore again, in the background. Watchers must then relist. */
  public void reload() {
    isReloadWanted = true;
    wake();
  }

  /** Drops the changes before a revision from the history of every cache. */
  void compactHistory(long oldestRevision) {
    cachesByPrefix.values().stream()
        .flatMap(List::stream)
        .forEach(cache -> cache.compactHistory(oldestRevision));
  }

  /** Returns the total size of the versions that were replaced or deleted since the start. */
  public long obsoleteBytes() {
    return obsoleteBytes.get();
  }

  /** Returns the size of all cached objects. Visits each of them. */
  long liveBytes() {
    return cachesByPrefix.values().stream()
        .flatMap(caches -> caches.getFirst().all().stream())
        .mapToLong(CachedObject::size)
        .sum();
  }

  /** Returns the size of a namespace's objects, of all kinds except Events. Takes no lock. */
  public ObjectSize usage(String namespace) {
    ObjectSize total = ObjectSize.NONE;
    for (var caches : cachesByPrefix.entrySet()) {
      if (!caches.getKey().equals(EVENTS)) {
        total = total.plus(caches.getValue().getFirst().usage().of(namespace));
      }
    }
    return total;
  }

  /** Returns the size of a namespace's Events. Takes no lock. */
  public ObjectSize eventUsage(String namespace) {
    List<WatchCache> caches = cachesByPrefix.get(EVENTS);
    return caches == null ? ObjectSize.NONE : caches.getFirst().usage().of(namespace);
  }

  /** Returns the part of {@link #heapBytes} that is for Events. Takes no lock. */
  public long eventHeapBytes() {
    List<WatchCache> caches = cachesByPrefix.get(EVENTS);
    return caches == null ? 0 : caches.getFirst().usage().heapBytes();
  }

  /** Returns the {@link ObjectSize#heapBytes} of all objects. Takes no lock. */
  public long heapBytes() {
    long total = 0;
    for (List<WatchCache> caches : cachesByPrefix.values()) {
      total += caches.getFirst().usage().heapBytes();
    }
    return total;
  }

  /** Returns whether all caches have synced. */
  public boolean hasSynced() {
    return synced;
  }

  /** Returns the error that currently prevents the caches from following the datastore, or null. */
  public @Nullable String problem() {
    return problem;
  }

  /** Completes if the datastore belongs to kube-apiserver. The caches then stay empty. */
  public CompletionStage<KubeApiserverDataException> foreignStoreDetected() {
    return foreignStoreDetected;
  }

  /** Returns the revision up to which all caches are current. */
  public long revision() {
    lock.lock();
    try {
      return revision;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Waits until all caches have reached a revision.
   *
   * @return false on timeout
   */
  public boolean await(long wanted, long timeoutMillis) throws InterruptedException {
    long left = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    lock.lockInterruptibly();
    try {
      while (revision < wanted || !synced) {
        if (left <= 0) {
          return false;
        }
        left = advanced.awaitNanos(left);
      }
      return true;
    } finally {
      lock.unlock();
    }
  }

  private void run() {
    long retryMillis = RETRY_MILLIS_MIN;
    boolean complete = false;
    long failures = 0;
    while (!closed) {
      try {
        if (!complete) {
          isReloadWanted = false;
          KubeApiserverDataException.check(storage);
          listAll();
          complete = true;
        }
        retryMillis = RETRY_MILLIS_MIN;
        complete = watch();
        failures = 0;
      } catch (StorageException e) {
        problem = e.getMessage();
        if (!closed && failures++ % FAILURES_PER_LOG_LINE == 0) {
          LOG.warn("datastore watch failed retry_ms={} cause={}", retryMillis, e.getMessage());
        }
      } catch (KubeApiserverDataException e) {
        problem = e.getMessage();
        foreignStoreDetected.complete(e);
        return;
      } catch (InterruptedException e) {
        return;
      }
      if (!backOff(retryMillis)) {
        return;
      }
      retryMillis = Math.min(RETRY_MILLIS_MAX, retryMillis * 2);
    }
  }

  private boolean backOff(long millis) {
    lock.lock();
    try {
      long left = TimeUnit.MILLISECONDS.toNanos(millis);
      while (left > 0 && !closed) {
        left = advanced.awaitNanos(left);
      }
      return !closed;
    } catch (InterruptedException e) {
      return false;
    } finally {
      lock.unlock();
    }
  }

  private void listAll() {
    List<WatchCache> caches =
        cachesByPrefix.values().stream()
            .flatMap(List::stream)
            .sorted(Comparator.comparing(cache -> !cache.prefix().equals(NAMESPACES)))
            .toList();
    Map<WatchCache, DecodedEntries> states = new HashMap<>();
    caches.forEach(cache -> states.put(cache, new DecodedEntries(cache.index())));
    long at =
        storage.scan(
            ROOT,
            entry -> {
              for (WatchCache cache : cachesOf(entry.key())) {
                requireNonNull(states.get(cache)).add(entry);
              }
            });
    appliedRevision.set(0); // a restored datastore may have a lower revision
    for (WatchCache cache : caches) {
      WatchCache.Snapshot state = requireNonNull(states.get(cache)).at(at);
      UnreadableValues.log(state.unreadable());
      cache.reset(state);
    }
    synced = true;
    advanceTo(at);
    LOG.info("caches synced revision={} resources={}", at, caches.size());
  }

  /** Syncs newly added caches one at a time until the watch ends. */
  private void syncPendingUntil(CompletableFuture<Storage.WatchEnd> end)
      throws InterruptedException {
    for (WatchCache cache = nextPending(end); cache != null; cache = nextPending(end)) {
      register(cache);
      boolean complete;
      do {
        DecodedEntries entries = new DecodedEntries(cache.index());
        WatchCache.Snapshot state = entries.at(storage.scan(cache.prefix(), entries::add));
        UnreadableValues.log(state.unreadable());
        complete = cache.initialize(state);
      } while (!complete);
    }
  }

  /** Waits for the next unsynced cache. Returns null when the watch has ended or must end. */
  private @Nullable WatchCache nextPending(CompletableFuture<Storage.WatchEnd> end)
      throws InterruptedException {
    lock.lockInterruptibly();
    try {
      while (true) {
        if (pendingCaches.removeIf(WatchCache::hasSynced)) {
          advanced.signalAll();
        }
        if (end.isDone() || isReloadWanted) {
          return null;
        }
        if (!pendingCaches.isEmpty()) {
          return pendingCaches.getFirst();
        }
        wanted.await();
      }
    } finally {
      lock.unlock();
    }
  }

  private void wake() {
    lock.lock();
    try {
      wanted.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Watches the datastore until the watch ends. Returns false if the caches must be reloaded. */
  private boolean watch() throws InterruptedException {
    CompletableFuture<Storage.WatchEnd> end = new CompletableFuture<>();
    Storage.Watch watch = storage.watch(ROOT, revision(), new EventApplier(end));
    try (watch) {
      problem = null;
      syncPendingUntil(end);
      if (isReloadWanted && !end.isDone()) {
        return false;
      }
      return switch (end.get()) {
        case Storage.WatchEnd.Compacted compacted -> {
          LOG.warn(
              "watch revision was compacted, reloading the caches oldest={}",
              compacted.oldestRevision());
          yield false;
        }
        case Storage.WatchEnd.Failed failed -> throw failed.cause();
      };
    } catch (ExecutionException e) {
      throw new StorageException("failed to apply a datastore event: " + e.getCause(), e);
    }
  }

  /** Applies events on the watch's thread, which meanwhile reads nothing from the datastore. */
  private final class EventApplier implements Storage.Listener {
    private final CompletableFuture<Storage.WatchEnd> end;

    EventApplier(CompletableFuture<Storage.WatchEnd> end) {
      this.end = end;
    }

    @Override
    public void changed(List<Storage.Event> events, long revision) {
      try {
        apply(events, revision);
      } catch (RuntimeException e) {
        end.completeExceptionally(e);
        wake();
        throw e;
      }
    }

    @Override
    public void ended(Storage.WatchEnd cause) {
      end.complete(cause);
      wake();
    }
  }

  private void apply(List<Storage.Event> events, long upTo) {
    Map<WatchCache, List<Storage.Event>> byCache = new HashMap<>();
    for (Storage.Event event : events) {
      for (WatchCache cache : cachesOf(event.key())) {
        byCache.computeIfAbsent(cache, each -> new ArrayList<>()).add(event);
      }
    }
    for (WatchCache namespaces : cachesByPrefix.getOrDefault(NAMESPACES, List.of())) {
      List<Storage.Event> changes = byCache.remove(namespaces);
      if (changes != null) {
        obsoleteBytes.addAndGet(historyBudget.apply(namespaces, changes, upTo));
      }
    }
    byCache.forEach(
        (cache, changes) -> obsoleteBytes.addAndGet(historyBudget.apply(cache, changes, upTo)));
    advanceTo(upTo);
  }

  private void advanceTo(long upTo) {
    appliedRevision.accumulateAndGet(upTo, Math::max);
    lock.lock();
    try {
      revision = Math.max(revision, upTo);
      advanced.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private List<WatchCache> cachesOf(String key) {
    int group = key.indexOf('/', ROOT.length());
    int resource = group < 0 ? -1 : key.indexOf('/', group + 1);
    return resource < 0
        ? List.of()
        : cachesByPrefix.getOrDefault(key.substring(0, resource + 1), List.of());
  }

  @Override
  public void close() {
    closed = true;
    thread.interrupt();
  }
}
