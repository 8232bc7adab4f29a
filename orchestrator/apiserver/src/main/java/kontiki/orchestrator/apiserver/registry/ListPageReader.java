package kontiki.orchestrator.apiserver.registry;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.registry.ObjectReader.ObjectList;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.orchestrator.apiserver.storage.RevisionCompactedException;
import kontiki.orchestrator.apiserver.storage.Storage;
import kontiki.orchestrator.apiserver.storage.UndecodableValueException;
import org.jspecify.annotations.Nullable;

/**
 * Reads a continuation page of a list from the datastore, at the list's original revision. The
 * datastore counts every key in a requested range, so this class requests short ranges, using the
 * cache to estimate where a page ends, and carries the remaining count in the token. One instance
 * reads one page.
 */
final class ListPageReader {
  /** The minimum batch size when a selector may drop most objects. */
  static final int MIN_FILTERED_BATCH = 500;

  /** A page ends early at this size. Otherwise 500 of a tenant's objects could fill 750 MB. */
  static final long MAX_PAGE_BYTES = 32 << 20;

  private final RangeReader ranges;
  private final StoredResource resource;
  private final ListOptions options;
  private final List<CachedObject> found = new ArrayList<>();
  private String after;
  private long revision;
  private long foundBytes;
  private @Nullable Long remaining;

  /**
   * @param prefix the common prefix of the list's keys
   */
  ListPageReader(Storage storage, StoredResource resource, String prefix, ListOptions options) {
    ContinueToken token = ContinueToken.parse(options.continueToken());
    this.ranges = new RangeReader(storage, resource, prefix);
    this.resource = resource;
    this.options = options;
    this.after = resource.prefix() + token.start();
    this.revision = token.revision();
    this.remaining = options.hasSelector() ? null : token.left();
    if (!after.startsWith(prefix)) {
      throw ApiErrors.badRequest("continue key is not valid: it belongs to another list");
    }
  }

  ObjectList read(Predicate<CachedObject> filter, HistoryScope scope) throws InterruptedException {
    String start = start();
    if (scope.hidesSecretsAt(revision)) {
      throw ApiErrors.expiredContinue(new ContinueToken(0, start, null).encode());
    }
    scope.checkList(revision);
    boolean hasMore;
    try {
      do {
        hasMore = readBatch(filter);
      } while (hasMore && !isFull());
    } catch (RevisionCompactedException e) {
      throw ApiErrors.expiredContinue(new ContinueToken(0, start, null).encode());
    } catch (UndecodableValueException e) {
      throw ApiErrors.storeReadError(
          resource.type().group(), resource.type().plural(), List.of(e.value()));
    }
    if (hasMore && options.limit() == 0) {
      throw ApiErrors.expiredContinue(new ContinueToken(0, start, null).encode());
    }
    return hasMore
        ? new ObjectList(
            found, revision, new ContinueToken(revision, start(), remaining).encode(), remaining)
        : new ObjectList(found, revision, "", null);
  }

  private String start() {
    return after.substring(resource.prefix().length());
  }

  private boolean isFull() {
    return ranges.isFull()
        || (options.limit() > 0
            && (found.size() == options.limit() || foundBytes >= MAX_PAGE_BYTES));
  }

  /** Reads one range. Returns whether there may be more objects after the last one examined. */
  private boolean readBatch(Predicate<CachedObject> filter) throws InterruptedException {
    int needed = options.limit() == 0 ? RangeReader.DEFAULT_LIMIT : options.limit() - found.size();
    int limit = options.hasSelector() ? Math.max(needed, MIN_FILTERED_BATCH) : needed;
    boolean needsCount = remaining == null && !options.hasSelector();
    String last = needsCount ? "" : ranges.lastKey(after, limit);
    Storage.Page page = ranges.read(after, last, limit, revision);
    revision = page.revision();
    Iterator<Storage.Entry> entries = page.entries().iterator();
    if (needsCount) {
      remaining = page.entries().size() + page.remaining();
    }
    while (entries.hasNext() && !isFull()) {
      CachedObject object = ObjectReader.parse(resource, entries.next());
      after = object.key();
      if (filter.test(object)) {
        found.add(object);
        ranges.keep(object);
        foundBytes += object.size();
      }
      if (remaining != null) {
        remaining--;
      }
    }
    if (entries.hasNext() || page.remaining() > 0) {
      return true;
    }
    if (last.isEmpty() || (remaining != null && remaining == 0)) {
      return false;
    }
    if (!isFull()) {
      after = last;
    }
    return true;
  }
}
