package kontiki.orchestrator.apiserver.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.storage.Storage;
import org.jspecify.annotations.Nullable;

/**
 * A storage that serves current reads and watches from a watch cache, as the API server does.
 * Writes go to the underlying storage, with each value wrapped in an object.
 */
final class CachedStorage implements Storage {
  private static final long WAIT_MILLIS = 20_000;
  private static final long POLL_MILLIS = 100;

  private final Storage store;
  private final String prefix;
  private WatchCache cache;
  private WatchCacheUpdater feed;

  CachedStorage(Storage store, String prefix) {
    this.store = store;
    this.prefix = prefix;
    start();
  }

  /** Waits for the cache to sync, or it would miss the first changes. */
  private void start() {
    cache = new WatchCache(prefix, _ -> Map.of());
    feed = new WatchCacheUpdater(store, List.of(cache));
    feed.start();
    syncedCache();
  }

  private static byte[] wrap(String key, byte[] value) {
    JsonObject object = new JsonObject();
    object.put("apiVersion", "v1");
    object.put("kind", "ConfigMap");
    object.ensureObject("metadata").put("name", key.substring(key.lastIndexOf('/') + 1));
    object.ensureObject("data").put("value", new String(value, StandardCharsets.UTF_8));
    return Json.write(object);
  }

  private static byte[] unwrap(byte[] json) {
    JsonObject object = Json.parseObject(json, JsonLimits.TRUSTED);
    return object.ensureObject("data").string("value", "").getBytes(StandardCharsets.UTF_8);
  }

  private static Entry entry(CachedObject object) {
    return new Entry(
        object.key(), unwrap(object.json()), object.revision(), object.createRevision());
  }

  private static Entry unwrap(Entry stored) {
    return new Entry(
        stored.key(), unwrap(stored.value()), stored.revision(), stored.createRevision());
  }

  private static WriteResult unwrap(WriteResult result) {
    return result instanceof WriteResult.Conflict(Entry current) && current != null
        ? new WriteResult.Conflict(unwrap(current))
        : result;
  }

  /** Returns the cache once it has caught up with the datastore. */
  private WatchCache syncedCache() {
    try {
      assertThat(feed.await(store.currentRevision(), WAIT_MILLIS)).isTrue();
      return cache;
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public WriteResult create(String key, byte[] value, int ttlSeconds) {
    return unwrap(store.create(key, wrap(key, value), ttlSeconds));
  }

  @Override
  public WriteResult replace(String key, byte[] value, long expectedRevision, int ttlSeconds) {
    return unwrap(store.replace(key, wrap(key, value), expectedRevision, ttlSeconds));
  }

  @Override
  public WriteResult delete(String key, long expectedRevision) {
    return unwrap(store.delete(key, expectedRevision));
  }

  @Override
  public GetResult get(String key) {
    WatchCache.Snapshot now = syncedCache().snapshot("");
    CachedObject found = cache.get(key);
    return new GetResult(found == null ? null : entry(found), now.revision());
  }

  @Override
  public Page list(String below, String startAfter, String last, int limit, long revision) {
    if (revision != 0) {
      Page page = store.list(below, startAfter, last, limit, revision);
      List<Entry> entries = page.entries().stream().map(CachedStorage::unwrap).toList();
      return new Page(entries, page.revision(), page.remaining());
    }
    WatchCache.Snapshot now = syncedCache().snapshot(below.substring(prefix.length()));
    List<Entry> all =
        now.objects().stream()
            .filter(object -> object.key().compareTo(startAfter) > 0)
            .filter(object -> last.isEmpty() || object.key().compareTo(last) <= 0)
            .map(CachedStorage::entry)
            .toList();
    int count = limit == 0 ? all.size() : Math.min(limit, all.size());
    return new Page(all.subList(0, count), now.revision(), all.size() - (long) count);
  }

  @Override
  public long currentRevision() {
    return store.currentRevision();
  }

  @Override
  public Watch watch(String below, long afterRevision, Listener listener) {
    WatchCache.Cursor cursor = cache.cursorAfter(afterRevision);
    if (cursor == null) {
      listener.ended(new WatchEnd.Compacted(cache.oldestRevision()));
      return () -> {};
    }
    Thread reader = Thread.startVirtualThread(() -> follow(cursor, listener));
    return reader::interrupt;
  }

  private static void follow(WatchCache.Cursor cursor, Listener listener) {
    try {
      while (true) {
        switch (cursor.poll(POLL_MILLIS)) {
          case WatchCache.PollResult.Changes(List<WatchCacheEvent> changes, long revision) ->
              listener.changed(changes.stream().flatMap(CachedStorage::event).toList(), revision);
          case WatchCache.PollResult.Expired(long oldest) -> {
            listener.ended(new WatchEnd.Compacted(oldest));
            return;
          }
        }
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  private static Stream<Event> event(WatchCacheEvent change) {
    CachedObject now = change.object();
    byte @Nullable [] value =
        change.type() == WatchCacheEvent.Type.DELETED ? null : unwrap(now.json());
    return Stream.of(new Event(now.key(), value, change.revision(), now.createRevision()));
  }

  /**
   * The cache retains changes that the datastore has compacted, so start a new cache without them.
   */
  @Override
  public void compact(long revision) {
    store.compact(revision);
    feed.close();
    start();
    syncedCache();
  }

  @Override
  public void close() {
    feed.close();
    store.close();
  }
}
