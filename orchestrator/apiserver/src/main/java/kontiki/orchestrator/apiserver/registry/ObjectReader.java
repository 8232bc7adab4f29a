package kontiki.orchestrator.apiserver.registry;

import java.util.List;
import java.util.function.Predicate;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.cache.StoreFeed;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import kontiki.orchestrator.apiserver.status.Failures;
import kontiki.orchestrator.apiserver.storage.FutureRevisionException;
import kontiki.orchestrator.apiserver.storage.RevisionCompactedException;
import kontiki.orchestrator.apiserver.storage.Storage;
import org.jspecify.annotations.Nullable;

/**
 * Reads objects with the consistency that the request's resource version requires
 * (https://kubernetes.io/docs/reference/using-api/api-concepts/#resource-versions): unset means
 * most recent, 0 means any, and N means not older than N. Most recent lists are also served from
 * the caches, after fetching the datastore's revision and waiting for the caches to reach it.
 * Thread-safe.
 */
public final class ObjectReader {
  /** How long a request waits for the caches to reach a revision. */
  static final long FRESHNESS_TIMEOUT_MILLIS = 3_000;

  /**
   * The minimum time that a consistent read waits for the caches before falling back to the
   * datastore.
   */
  static final long CACHE_PATIENCE_MILLIS = 100;

  /**
   * The assumed read rate. For large resources the wait is extended to the time a direct read would
   * take.
   */
  private static final int READ_IN_A_MILLISECOND = 5;

  private final Storage storage;
  private final StoreFeed feed;

  public ObjectReader(Storage storage, StoreFeed feed) {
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
  public CachedObject get(Call call, String resourceVersion) throws InterruptedException {
    String key = call.key();
    if (!resourceVersion.isEmpty()) {
      long wanted = ResourceVersions.parse(resourceVersion);
      awaitRevision(wanted);
      CachedObject cached = call.resource().cache().get(key);
      if (cached != null) {
        return cached;
      }
      throw call.resource().notFound(call.name());
    }
    Storage.Entry entry = storage.get(key).entry();
    if (entry == null) {
      throw call.resource().notFound(call.name());
    }
    return parse(call.resource(), entry);
  }

  /** Returns the most recent state of a resource, optionally limited to one namespace. */
  public WatchCache.Snapshot newest(StoredResource resource, String namespace)
      throws InterruptedException {
    long revision = storage.currentRevision();
    String below = namespace.isEmpty() ? "" : namespace + "/";
    long reading = resource.cache().size() / READ_IN_A_MILLISECOND;
    if (feed.await(
        revision, Math.clamp(reading, CACHE_PATIENCE_MILLIS, FRESHNESS_TIMEOUT_MILLIS))) {
      return resource.cache().snapshot(below);
    }
    // The revision advanced because of keys that are not watched, or the feed is lagging.
    Storage.Page page = storage.list(resource.prefix() + below, "", 0, revision);
    return new WatchCache.Snapshot(parse(resource, page.entries()), page.revision());
  }

  /** Waits until the caches have reached a revision. */
  public void awaitRevision(long wanted) throws InterruptedException {
    if (!feed.await(wanted, FRESHNESS_TIMEOUT_MILLIS)) {
      if (!feed.isFilled()) {
        throw Failures.tooManyRequests("storage is (re)initializing", 1);
      }
      throw Failures.revisionTooLarge(wanted, feed.revision());
    }
  }

  public ObjectList list(Call call, ListOptions options, Predicate<CachedObject> filter)
      throws InterruptedException {
    options.validate();
    if (!options.continueToken().isEmpty()) {
      String prefix = call.resource().prefix() + below(call);
      return new NextChunk(storage, call.resource(), prefix, options).read(filter);
    }
    WatchCache.Snapshot snapshot = snapshot(call, options);
    List<CachedObject> matching = matching(snapshot.objects(), filter, options);
    boolean ignoresLimit = options.resourceVersion().equals("0");
    int limit = options.limit();
    if (limit == 0 || ignoresLimit || matching.size() <= limit) {
      return new ObjectList(matching, snapshot.revision(), "", null);
    }
    List<CachedObject> page = List.copyOf(matching.subList(0, limit));
    Long remaining = options.hasSelector() ? null : Long.valueOf(matching.size() - (long) limit);
    String start = relative(call.resource(), page.getLast().key());
    String token = new ContinueToken(snapshot.revision(), start, remaining).encode();
    return new ObjectList(page, snapshot.revision(), token, remaining);
  }

  private WatchCache.Snapshot snapshot(Call call, ListOptions options) throws InterruptedException {
    StoredResource resource = call.resource();
    String version = options.resourceVersion();
    if (version.isEmpty()) {
      return newest(resource, call.namespace());
    }
    long wanted = ResourceVersions.parse(version);
    boolean exact =
        options.isExact() || (options.limit() > 0 && options.match().isEmpty() && wanted > 0);
    if (exact) {
      return at(resource, call.namespace(), wanted);
    }
    awaitRevision(wanted);
    return resource.cache().snapshot(below(call));
  }

  private WatchCache.Snapshot at(StoredResource resource, String namespace, long revision) {
    String prefix = resource.prefix() + (namespace.isEmpty() ? "" : namespace + "/");
    try {
      Storage.Page page = storage.list(prefix, "", 0, revision);
      return new WatchCache.Snapshot(parse(resource, page.entries()), revision);
    } catch (RevisionCompactedException e) {
      throw Failures.expired("The resourceVersion for the provided list is too old.");
    } catch (FutureRevisionException e) {
      throw Failures.revisionTooLarge(revision, feed.revision());
    }
  }

  private static List<CachedObject> matching(
      List<CachedObject> all, Predicate<CachedObject> filter, ListOptions options) {
    return options.hasSelector() ? all.stream().filter(filter).toList() : all;
  }

  private static String below(Call call) {
    return call.namespace().isEmpty() ? "" : call.namespace() + "/";
  }

  private static String relative(StoredResource resource, String key) {
    return key.substring(resource.prefix().length());
  }

  private static List<CachedObject> parse(StoredResource resource, List<Storage.Entry> entries) {
    return entries.stream().map(entry -> parse(resource, entry)).toList();
  }

  /** Parses an entry, reusing the cached object if it has the same revision. */
  static CachedObject parse(StoredResource resource, Storage.Entry entry) {
    CachedObject cached = resource.cache().get(entry.key());
    return cached != null && cached.revision() == entry.revision()
        ? cached
        : CachedObject.of(entry, resource.cache().index());
  }
}
