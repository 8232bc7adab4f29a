package kontiki.kvstore.mvcc;

import com.google.protobuf.ByteString;
import java.util.function.Consumer;
import java.util.function.Predicate;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RangeRequest.SortOrder;
import kontiki.kvstore.api.pb.RangeRequest.SortTarget;

/**
 * Selects the keys of a range request with etcd's exact limit, count, filter and sort semantics. It
 * uses bounded memory, and reads values only to sort by them.
 */
final class RangeScan {
  private final EngineView view;
  private final StoreContext context;
  private final RangeRequest request;
  private final KeyRange range;
  private final long at;
  private final long limit;

  /** The revision of the result, or 0 if it includes pending writes. */
  private final long stableRevision;

  /**
   * @param count the number of keys in the range, regardless of limit and filters
   */
  record Totals(boolean more, long count) {}

  /**
   * @param view the data to read; an {@link OverlayView} may have changes after {@code state}
   * @throws RefusedException if the revision is compacted or in the future
   */
  RangeScan(EngineView view, StoreState state, StoreContext context, RangeRequest request) {
    checkRevision(state, request.getRevision());
    this.view = view;
    this.context = context;
    this.request = request;
    this.range = new KeyRange(request.getKey(), request.getRangeEnd());
    this.limit = request.getLimit() <= 0 ? Long.MAX_VALUE : request.getLimit();
    boolean pending = view instanceof OverlayView;
    long revision = request.getRevision() <= 0 ? state.revision() : request.getRevision();
    boolean isHead = request.getRevision() <= 0 || (revision == state.revision() && !pending);
    this.at = isHead ? IndexIterator.HEAD : revision;
    this.stableRevision = pending ? 0 : revision;
  }

  /** Rejects a compacted or future revision. Zero or less means the current revision. */
  static void checkRevision(StoreState state, long revision) {
    if (revision > state.revision()) {
      throw new RefusedException(EtcdError.FUTURE_REV);
    }
    if (revision > 0 && revision < state.compactRevision()) {
      throw new RefusedException(EtcdError.COMPACTED);
    }
  }

  /** Passes the keys of the response to the sink, in order. */
  Totals run(Consumer<IndexEntry> sink) {
    if (isPointLookup()) {
      IndexEntry entry = IndexEntry.latest(view, range.key());
      if (entry != null && !request.getCountOnly() && matchesFilters(entry)) {
        sink.accept(entry);
      }
      return new Totals(false, entry == null ? 0 : 1);
    }
    if (request.getCountOnly()) {
      return scan(0, _ -> true);
    }
    if (isInKeyOrder()) {
      return scan(limit, entry -> pass(entry, sink));
    }
    RangeSort sort = new RangeSort(view, request, limit, context.limits().sortBytes());
    while (true) {
      Totals totals = scan(candidateLimit(), entry -> pass(entry, sort::add));
      if (sort.finishPass(sink)) {
        return new Totals(sort.candidates() > limit, totals.count());
      }
    }
  }

  /**
   * Returns whether the versions that etcd would load for this request are larger than {@code
   * maxBytes} in the history. All releases must agree on this, because it decides whether a
   * transaction with a size limit is applied.
   */
  boolean loadsMoreThan(long maxBytes) {
    return !isPointLookup() && loaded(maxBytes).bytes() > maxBytes;
  }

  /** The number of versions, and their size in the history. */
  record Loaded(long keys, long bytes) {}

  /** Measures the versions that etcd would load, until they are larger than {@code maxBytes}. */
  Loaded loaded(long maxBytes) {
    if (request.getCountOnly()) {
      return new Loaded(0, 0);
    }
    boolean keysOnly = request.getKeysOnly() && request.getSortTarget() != SortTarget.VALUE;
    long count = 0;
    long bytes = 0;
    try (IndexIterator keys = iterator()) {
      IndexEntry entry;
      for (long left = candidateLimit();
          left > 0 && bytes <= maxBytes && (entry = keys.next()) != null;
          left--) {
        if (matchesFilters(entry)) {
          count++;
          bytes += StoredVersion.storedBytes(entry.responseBytes(keysOnly));
        }
      }
    }
    return new Loaded(count, bytes);
  }

  /** Earlier releases returned no keys for this limit, and so applied such a transaction. */
  boolean isExemptFromSizeLimit() {
    return request.getLimit() == Long.MAX_VALUE
        && request.getSortOrder() == SortOrder.NONE
        && !hasFilters()
        && !isPointLookup();
  }

  IndexIterator iterator() {
    return new IndexIterator(view, range, at);
  }

  private boolean isPointLookup() {
    return range.isSingle() && at == IndexIterator.HEAD;
  }

  private boolean isInKeyOrder() {
    SortOrder order = request.getSortOrder();
    return order == SortOrder.UNRECOGNIZED
        || (order != SortOrder.DESCEND && request.getSortTarget() == SortTarget.KEY);
  }

  /** As in etcd, a sort target without a sort order or filter sorts only the first keys. */
  private long candidateLimit() {
    boolean needsAll = request.getSortOrder() != SortOrder.NONE || hasFilters();
    return needsAll || limit == Long.MAX_VALUE ? Long.MAX_VALUE : limit + 1;
  }

  private boolean pass(IndexEntry entry, Consumer<IndexEntry> sink) {
    boolean matches = matchesFilters(entry);
    if (matches) {
      sink.accept(entry);
    }
    return matches;
  }

  /** Offers keys until {@code wanted} are taken, and counts the rest. */
  private Totals scan(long wanted, Predicate<IndexEntry> taker) {
    try (IndexIterator keys = iterator()) {
      long count = 0;
      ByteString last = ByteString.EMPTY;
      for (long taken = 0; taken < wanted; count++) {
        IndexEntry entry = keys.next();
        if (entry == null) {
          return new Totals(false, count);
        }
        last = entry.key();
        taken += taker.test(entry) ? 1 : 0;
      }
      if (wanted > 0 && hasFilters()) {
        return countAfterFilter(keys, count);
      }
      long rest = countRest(keys, count, last);
      return new Totals(wanted > 0 && rest > 0, count + rest);
    }
  }

  private Totals countAfterFilter(IndexIterator keys, long counted) {
    long count = counted;
    for (IndexEntry entry; (entry = keys.next()) != null; ) {
      count++;
      if (matchesFilters(entry)) {
        return new Totals(true, count + keys.countRemaining());
      }
    }
    return new Totals(false, count);
  }

  /** Returns the number of keys after {@code last}, which is the last of those counted. */
  long countRest(IndexIterator keys, long counted, ByteString last) {
    if (stableRevision == 0) {
      return keys.countRemaining();
    }
    KeyCountCache cache = context.keyCounts();
    Long total = cache.get(range, stableRevision);
    long rest = total == null ? keys.countRemaining() : total - counted;
    if (rest > 0) {
      cache.put(range, stableRevision, counted + rest);
    }
    if (rest > 0 && counted > 0) {
      cache.put(new KeyRange(last.concat(KeyRange.ZERO), range.end()), stableRevision, rest);
    }
    return rest;
  }

  private boolean hasFilters() {
    return request.getMinModRevision() != 0
        || request.getMaxModRevision() != 0
        || request.getMinCreateRevision() != 0
        || request.getMaxCreateRevision() != 0;
  }

  private boolean matchesFilters(IndexEntry entry) {
    long create = entry.createRevision();
    return within(entry.revision().main(), request.getMinModRevision(), request.getMaxModRevision())
        && within(create, request.getMinCreateRevision(), request.getMaxCreateRevision());
  }

  private static boolean within(long revision, long min, long max) {
    return (min == 0 || revision >= min) && (max == 0 || revision <= max);
  }
}
