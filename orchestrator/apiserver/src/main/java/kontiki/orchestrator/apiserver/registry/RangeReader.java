package kontiki.orchestrator.apiserver.registry;

import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.limits.ResponseMemoryBudget;
import kontiki.orchestrator.apiserver.storage.Storage;

/**
 * Reads the parts of one list from the datastore, within the request's memory. Only the objects
 * that differ from the cache stay in memory. For use by one thread.
 */
final class RangeReader {
  /** The number of keys in a range if the request sets no limit. */
  static final int DEFAULT_LIMIT = 2_000;

  private static final long MAX_UNCACHED_BYTES = Runtime.getRuntime().maxMemory() / 16;

  private final Storage storage;
  private final StoredResource resource;
  private final String prefix;
  private int maxKeys = Integer.MAX_VALUE;
  private long uncachedBytes;

  /**
   * @param prefix the common prefix of the list's keys
   */
  RangeReader(Storage storage, StoredResource resource, String prefix) {
    this.storage = storage;
    this.resource = resource;
    this.prefix = prefix;
  }

  /**
   * Estimates from the cache where a range should end, because the datastore counts all its keys.
   * Returns an empty string if it should include all further keys of the list.
   */
  String lastKey(String after, int limit) {
    String from = after.isEmpty() ? prefix : after;
    String last = resource.cache().keyAfter(from, limit, Storage.MAX_READ_BYTES / 4);
    return last.startsWith(prefix) ? last : "";
  }

  /** See {@link Storage#list}. Throws StatusException (429) if there is no memory for the read. */
  Storage.Page read(String after, String last, int limit, long revision)
      throws InterruptedException {
    ResponseMemoryBudget.reserveList(uncachedBytes + 2L * Storage.MAX_READ_BYTES);
    int keys = Math.min(limit, maxKeys);
    Storage.Page page = storage.list(prefix, after, last, keys, revision);
    if (page.remaining() > 0) {
      // Each attempt to read too much makes the datastore build a response for nothing.
      maxKeys = page.entries().size() + (page.entries().size() < keys ? 0 : keys);
    }
    return page;
  }

  /** Counts an object that the list will include. */
  void keep(CachedObject object) {
    if (!object.isCached()) {
      uncachedBytes += object.size();
    }
  }

  /** Returns whether the list has all the memory that it may have. */
  boolean isFull() {
    return uncachedBytes >= MAX_UNCACHED_BYTES;
  }
}
