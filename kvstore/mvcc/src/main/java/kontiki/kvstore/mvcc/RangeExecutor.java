package kontiki.kvstore.mvcc;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.EncodedRangeResponse;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RangeRequest.SortOrder;
import kontiki.kvstore.api.pb.RangeRequest.SortTarget;
import kontiki.kvstore.api.pb.RangeResponse;

/** Executes ranges with etcd's exact limit, count, filter and sort semantics. No side effects. */
final class RangeExecutor {
  private RangeExecutor() {}

  /**
   * The result of a range request.
   *
   * @param count the number of keys in the range, regardless of limit and filters
   */
  record Result(List<StoredVersion> versions, boolean more, long count) {
    private static final Result EMPTY = new Result(List.of(), false, 0);

    /** Builds the response without its header. */
    RangeResponse.Builder response(boolean keysOnly) {
      RangeResponse.Builder response = RangeResponse.newBuilder().setMore(more).setCount(count);
      versions.forEach(version -> response.addKvs(version.keyValue(keysOnly)));
      return response;
    }

    /** Builds the response without its header, from the serialized key-values in the engine. */
    EncodedRangeResponse.Builder encoded(boolean keysOnly) {
      EncodedRangeResponse.Builder response =
          EncodedRangeResponse.newBuilder().setMore(more).setCount(count);
      versions.forEach(version -> response.addKvs(version.encodedKeyValue(keysOnly)));
      return response;
    }
  }

  /**
   * @param view the data to read; may include changes that are not in {@code state} yet
   * @param maxBytes the size limit for the versions held in memory
   * @throws RefusedException if the revision is compacted or in the future
   * @throws AnswerTooLargeException if the limit is exceeded
   */
  static Result range(EngineView view, StoreState state, RangeRequest request, long maxBytes) {
    checkRevision(state, request.getRevision());
    long at = request.getRevision() <= 0 ? VersionIterator.HEAD : request.getRevision();
    if (at == state.revision() && !(view instanceof OverlayView)) {
      at = VersionIterator.HEAD;
    }
    KeyRange range = new KeyRange(request.getKey(), request.getRangeEnd());
    if (range.isSingle() && at == VersionIterator.HEAD) {
      return single(view, request);
    }
    return range.isEmpty() ? Result.EMPTY : scan(view, range, at, request, maxBytes);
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

  private static Result single(EngineView view, RangeRequest request) {
    StoredVersion version = VersionIterator.latest(view, request.getKey());
    if (version == null) {
      return Result.EMPTY;
    }
    boolean wanted = !request.getCountOnly() && matchesFilters(version, request);
    return new Result(wanted ? List.of(version) : List.of(), false, 1);
  }

  private static Result scan(
      EngineView view, KeyRange range, long at, RangeRequest request, long maxBytes) {
    // As in etcd, the limit stops the scan only if no sort order or filter needs all keys. One
    // extra key is read to find out whether there are more.
    boolean needsAll = request.getSortOrder() != SortOrder.NONE || hasFilters(request);
    long limit = request.getLimit();
    long readLimit = limit <= 0 || needsAll ? Long.MAX_VALUE : limit + 1;
    List<StoredVersion> versions = new ArrayList<>();
    long count = 0;
    long read = 0;
    long bytes = 0;
    boolean dropValues = request.getKeysOnly() && request.getSortTarget() != SortTarget.VALUE;
    try (VersionIterator scan = VersionIterator.open(view, range, at)) {
      while (scan.next()) {
        count++;
        if (!request.getCountOnly() && read < readLimit) {
          read++;
          StoredVersion version = scan.version();
          if (matchesFilters(version, request)) {
            version = dropValues ? version.withoutValue() : version;
            versions.add(version);
            bytes += version.bytes().length;
            if (bytes > maxBytes) {
              throw new AnswerTooLargeException(maxBytes);
            }
          }
        }
      }
    }
    List<StoredVersion> ordered = order(versions, request);
    boolean more = limit > 0 && versions.size() > limit;
    return new Result(more ? ordered.subList(0, (int) limit) : ordered, more, count);
  }

  private static List<StoredVersion> order(List<StoredVersion> versions, RangeRequest request) {
    SortOrder order = request.getSortOrder();
    SortTarget target = request.getSortTarget();
    if (order == SortOrder.NONE && target != SortTarget.KEY) {
      order = SortOrder.ASCEND;
    }
    boolean asRead = order == SortOrder.NONE || order == SortOrder.UNRECOGNIZED;
    if (asRead || (order == SortOrder.ASCEND && target == SortTarget.KEY)) {
      return versions;
    }
    Comparator<StoredVersion> ascending =
        switch (target) {
          case KEY -> (a, b) -> KeyRange.compare(a.key(), b.key());
          case VERSION -> Comparator.comparingLong(StoredVersion::version);
          case CREATE -> Comparator.comparingLong(StoredVersion::createRevision);
          case MOD -> Comparator.comparingLong(version -> version.revision().main());
          case VALUE -> (a, b) -> KeyRange.compare(a.value(), b.value());
          case UNRECOGNIZED -> Comparator.comparingLong(_ -> 0);
        };
    versions.sort(order == SortOrder.DESCEND ? ascending.reversed() : ascending);
    return versions;
  }

  static boolean hasFilters(RangeRequest request) {
    return request.getMinModRevision() != 0
        || request.getMaxModRevision() != 0
        || request.getMinCreateRevision() != 0
        || request.getMaxCreateRevision() != 0;
  }

  private static boolean matchesFilters(StoredVersion version, RangeRequest request) {
    if (!hasFilters(request)) {
      return true;
    }
    long mod = version.revision().main();
    long create = version.createRevision();
    return within(mod, request.getMinModRevision(), request.getMaxModRevision())
        && within(create, request.getMinCreateRevision(), request.getMaxCreateRevision());
  }

  private static boolean within(long revision, long min, long max) {
    return (min == 0 || revision >= min) && (max == 0 || revision <= max);
  }
}
