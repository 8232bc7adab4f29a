package kontiki.orchestrator.apiserver.registry;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import kontiki.orchestrator.apiserver.cache.WatchCacheUpdater;
import kontiki.orchestrator.apiserver.limits.ResponseMemoryBudget;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.orchestrator.apiserver.storage.FutureRevisionException;
import kontiki.orchestrator.apiserver.storage.RevisionCompactedException;
import kontiki.orchestrator.apiserver.storage.Storage;
import kontiki.orchestrator.apiserver.storage.UndecodableValueException;
import kontiki.orchestrator.apiserver.storage.UnreadableValue;
import org.jspecify.annotations.Nullable;

/**
 * Reads objects with the consistency that the request's resource version requires
 * (https://kubernetes.io/docs/reference/using-api/api-concepts/#resource-versions): unset means
 * most recent, 0 means any, and N means not older than N. Most recent lists are also served from
 * the caches, after fetching the datastore's revision and waiting for the caches to reach it. Past
 * revisions are limited by {@link HistoryScope}. Thread-safe.
 */
public final class ObjectReader {
  /** How long a request waits for the caches to reach a revision. */
  static final long FRESHNESS_TIMEOUT_MILLIS = 3_000;

  /** The minimum time a consistent read waits for the caches before using the datastore. */
  static final long CACHE_WAIT_MILLIS = 100;

  /** The assumed read rate. For large resources, the wait lasts as long as a direct read would. */
  private static final int OBJECTS_READ_PER_MILLI = 5;

  /** About what a scan has received but not yet replaced by cached objects. */
  private static final long MAX_SCAN_BYTES = 2 << 20;

  private final Storage storage;
  private final WatchCacheUpdater feed;
  private final HistoryScope.Sources history;

  public ObjectReader(Storage storage, WatchCacheUpdater feed, HistoryScope.Sources history) {
    this.history = history;
    this.storage = storage;
    this.feed = feed;
  }

  /**
   * A page of a list.
   *
   * @param continueToken empty on the last page
   * @param remaining the number of remaining objects; null if unknown
   */
  public record ObjectList(
      List<CachedObject> items, long revision, String continueToken, @Nullable Long remaining) {}

  /** Returns an object that is at least as recent as the resource version requires. */
  public CachedObject get(ResourceCall call, String resourceVersion) throws InterruptedException {
    String key = call.key();
    if (!resourceVersion.isEmpty()) {
      long requested = ResourceVersions.parse(resourceVersion);
      awaitRevision(requested);
      UnreadableValue unreadable = call.resource().cache().unreadable().get(key);
      if (unreadable != null) {
        throw ApiErrors.internal(unreadable.message());
      }
      CachedObject cached = call.resource().cache().get(key);
      if (cached != null) {
        return cached;
      }
      throw call.notFound();
    }
    Storage.Entry entry = storage.get(key).entry();
    if (entry == null) {
      throw call.notFound();
    }
    return parse(call.resource(), entry);
  }

  /**
   * Returns the most recent state of a resource, optionally limited to one namespace. Throws
   * StatusException if one of its objects cannot be read.
   */
  public WatchCache.Snapshot latest(StoredResource resource, String namespace)
      throws InterruptedException {
    WatchCache.Snapshot snapshot = latestWithUnreadable(resource, namespace);
    resource.requireReadable(snapshot.unreadable(), "");
    return snapshot;
  }

  /** Like {@link #latest}, but the caller must handle the snapshot's unreadable values. */
  public WatchCache.Snapshot latestWithUnreadable(StoredResource resource, String namespace)
      throws InterruptedException {
    long revision = storage.currentRevision();
    String namespacePrefix = namespace.isEmpty() ? "" : namespace + "/";
    long estimatedReadMillis = resource.cache().size() / OBJECTS_READ_PER_MILLI;
    if (feed.await(
        revision, Math.clamp(estimatedReadMillis, CACHE_WAIT_MILLIS, FRESHNESS_TIMEOUT_MILLIS))) {
      return resource.cache().snapshot(namespacePrefix);
    }
    // The revision advanced because of keys that are not watched, or the feed is lagging.
    // A scan holds few values at once, and most of them are replaced by their cached objects.
    ResponseMemoryBudget.reserveList(2 * Math.min(resource.cache().heapBytes(), MAX_SCAN_BYTES));
    WatchCache.Snapshot scanned =
        parse(resource, each -> storage.scan(resource.prefix() + namespacePrefix, each));
    ResponseMemoryBudget.reserveList(0);
    return scanned;
  }

  /** Waits until the caches have reached a revision. */
  public void awaitRevision(long requested) throws InterruptedException {
    if (!feed.await(requested, FRESHNESS_TIMEOUT_MILLIS)) {
      if (!feed.hasSynced()) {
        throw ApiErrors.tooManyRequests("storage is (re)initializing", 1);
      }
      throw ApiErrors.revisionTooLarge(requested, feed.revision());
    }
  }

  /**
   * Returns the changes that a watch may send. Call it before the watch reads anything.
   *
   * @param name the only name that the watch selects; empty for any
   */
  public HistoryScope watchScope(ResourceCall call, String name) {
    return new HistoryScope(history, call, "watch", name);
  }

  private HistoryScope listScope(ResourceCall call, ListOptions options) {
    return new HistoryScope(history, call, "list", options.name());
  }

  public ObjectList list(ResourceCall call, ListOptions options, Predicate<CachedObject> filter)
      throws InterruptedException {
    options.validate();
    if (!options.continueToken().isEmpty()) {
      String prefix = call.resource().prefix() + namespacePrefix(call);
      return new ListPageReader(storage, call.resource(), prefix, options)
          .read(filter, listScope(call, options));
    }
    WatchCache.Snapshot snapshot = snapshot(call, options);
    call.resource().requireReadable(snapshot.unreadable(), options.name());
    List<CachedObject> matching = matching(snapshot.objects(), filter, options);
    boolean ignoresLimit = options.resourceVersion().equals("0");
    int limit =
        options.limit() == 0 || ignoresLimit
            ? matching.size()
            : pageLength(matching, options.limit());
    if (limit == matching.size()) {
      return new ObjectList(matching, snapshot.revision(), "", null);
    }
    List<CachedObject> page = List.copyOf(matching.subList(0, limit));
    Long remaining = options.hasSelector() ? null : Long.valueOf(matching.size() - (long) limit);
    String start = relative(call.resource(), page.getLast().key());
    String token = new ContinueToken(snapshot.revision(), start, remaining).encode();
    return new ObjectList(page, snapshot.revision(), token, remaining);
  }

  private static int pageLength(List<CachedObject> objects, int limit) {
    int length = 0;
    for (long bytes = 0;
        length < Math.min(limit, objects.size()) && bytes < ListPageReader.MAX_PAGE_BYTES;
        length++) {
      bytes += objects.get(length).size();
    }
    return length;
  }

  private WatchCache.Snapshot snapshot(ResourceCall call, ListOptions options)
      throws InterruptedException {
    StoredResource resource = call.resource();
    String version = options.resourceVersion();
    if (version.isEmpty()) {
      return latestWithUnreadable(resource, call.namespace());
    }
    long requested = ResourceVersions.parseForList(version);
    boolean exact =
        options.isExact() || (options.limit() > 0 && options.match().isEmpty() && requested > 0);
    if (exact) {
      listScope(call, options).checkList(requested);
      return readAtRevision(call, options.name(), requested);
    }
    awaitRevision(requested);
    return resource.cache().snapshot(namespacePrefix(call));
  }

  /** Reads only one key if the name, which may be empty, identifies one object. */
  private WatchCache.Snapshot readAtRevision(ResourceCall call, String name, long revision)
      throws InterruptedException {
    StoredResource resource = call.resource();
    boolean single = !name.isEmpty() && !(call.type().namespaced() && call.namespace().isEmpty());
    String prefix = resource.prefix() + namespacePrefix(call) + (single ? name : "");
    RangeReader ranges = new RangeReader(storage, resource, prefix);
    List<CachedObject> objects = new ArrayList<>();
    List<UnreadableValue> unreadable = new ArrayList<>();
    try {
      for (String after = ""; !ranges.isFull(); ) {
        String last = single ? prefix : ranges.lastKey(after, RangeReader.DEFAULT_LIMIT);
        Storage.Page page = ranges.read(after, last, RangeReader.DEFAULT_LIMIT, revision);
        WatchCache.Snapshot part =
            parse(
                resource,
                each -> {
                  page.entries().forEach(each);
                  return revision;
                });
        part.objects().forEach(ranges::keep);
        objects.addAll(part.objects());
        unreadable.addAll(part.unreadable());
        if (page.remaining() == 0 && (single || last.isEmpty())) {
          return new WatchCache.Snapshot(objects, revision, unreadable);
        }
        after = page.remaining() == 0 ? last : page.entries().getLast().key();
      }
    } catch (RevisionCompactedException e) {
      throw ApiErrors.expired("The resourceVersion for the provided list is too old.");
    } catch (FutureRevisionException e) {
      throw ApiErrors.revisionTooLarge(revision, feed.revision());
    }
    throw ApiErrors.expired(
        "The resourceVersion for the provided list is too old: the API server has no memory for the"
            + " objects that have changed since. List a newer one.");
  }

  private static List<CachedObject> matching(
      List<CachedObject> all, Predicate<CachedObject> filter, ListOptions options) {
    return options.hasSelector() ? all.stream().filter(filter).toList() : all;
  }

  private static String namespacePrefix(ResourceCall call) {
    return call.namespace().isEmpty() ? "" : call.namespace() + "/";
  }

  private static String relative(StoredResource resource, String key) {
    return key.substring(resource.prefix().length());
  }

  /**
   * @param source passes each entry to its argument, and returns their revision
   */
  private static WatchCache.Snapshot parse(
      StoredResource resource, ToLongFunction<Consumer<Storage.Entry>> source) {
    List<CachedObject> objects = new ArrayList<>();
    List<UnreadableValue> unreadable = new ArrayList<>();
    long revision =
        source.applyAsLong(entry -> {
          try {
            objects.add(parse(resource, entry));
          } catch (UndecodableValueException e) {
            unreadable.add(e.value());
          }
        });
    return new WatchCache.Snapshot(objects, revision, unreadable);
  }

  /** Parses an entry, reusing the cached object if it has the same revision. */
  static CachedObject parse(StoredResource resource, Storage.Entry entry) {
    CachedObject cached = resource.cache().get(entry.key());
    return cached != null && entry.readError() == null && cached.revision() == entry.revision()
        ? cached
        : CachedObject.of(entry, resource.cache().index());
  }
}
