package kontiki.kvstore.mvcc;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RangeRequest.SortOrder;
import kontiki.kvstore.api.pb.RangeRequest.SortTarget;
import org.jspecify.annotations.Nullable;

/**
 * Finds the first {@code limit} keys in a sort order, with bounded memory. Each pass over the
 * candidates yields as many of the next keys as fit. Ties are in key order. Not thread-safe.
 */
final class RangeSort {
  /** With a small limit, a sort after each few candidates would cost more than it saves. */
  private static final int MIN_CANDIDATES_PER_SORT = 256;

  private record Candidate(IndexEntry entry, ByteString value) {
    long heapBytes() {
      return IndexEntry.OBJECT_BYTES + (value.isEmpty() ? 0 : entry.keyValueBytes()) + key().size();
    }

    ByteString key() {
      return entry.key();
    }
  }

  private final Comparator<Candidate> order;
  private final long maxBytes;
  private final @Nullable ValueLoader values;
  private final List<Candidate> best = new ArrayList<>();
  private long wanted;
  private long bytes;
  private long seen;
  private long candidates;
  // This pass considers only the candidates between these two.
  private @Nullable Candidate lastYielded;
  private @Nullable Candidate firstDropped;

  RangeSort(EngineView view, RangeRequest request, long limit, long maxBytes) {
    this.order = order(request);
    this.wanted = limit;
    this.maxBytes = maxBytes;
    this.values =
        request.getSortTarget() == SortTarget.VALUE
            ? new ValueLoader(view, (entry, stored) -> offer(new Candidate(entry, stored.value())))
            : null;
  }

  void add(IndexEntry entry) {
    seen++;
    if (values == null) {
      offer(new Candidate(entry, ByteString.EMPTY));
    } else {
      values.add(entry);
    }
  }

  /** Yields the next keys. Returns false if all candidates must be added again for the rest. */
  boolean finishPass(Consumer<IndexEntry> sink) {
    if (values != null) {
      values.finish();
    }
    keepBest(Long.MAX_VALUE);
    best.forEach(candidate -> sink.accept(candidate.entry()));
    wanted -= best.size();
    boolean finished = wanted == 0 || firstDropped == null;
    lastYielded = best.isEmpty() ? null : best.getLast();
    firstDropped = null;
    best.clear();
    bytes = 0;
    candidates = seen;
    seen = 0;
    return finished;
  }

  /** Returns the number of candidates in the last pass. */
  long candidates() {
    return candidates;
  }

  private void offer(Candidate candidate) {
    if ((lastYielded != null && order.compare(candidate, lastYielded) <= 0)
        || (firstDropped != null && order.compare(candidate, firstDropped) > 0)) {
      return;
    }
    best.add(candidate);
    bytes += candidate.heapBytes();
    if (bytes > maxBytes || best.size() / 2 > Math.max(wanted, MIN_CANDIDATES_PER_SORT)) {
      keepBest(maxBytes / 2);
    }
  }

  /** Keeps at least one candidate, so that each pass makes progress. */
  private void keepBest(long keepBytes) {
    best.sort(order);
    int kept = 0;
    for (bytes = 0; kept < Math.min(best.size(), wanted) && bytes <= keepBytes; kept++) {
      bytes += best.get(kept).heapBytes();
    }
    if (kept < best.size()) {
      firstDropped = best.get(kept);
      best.subList(kept, best.size()).clear();
    }
  }

  private static Comparator<Candidate> order(RangeRequest request) {
    Comparator<Candidate> byKey = (a, b) -> KeyRange.compare(a.key(), b.key());
    Comparator<Candidate> ascending =
        switch (request.getSortTarget()) {
          case KEY -> byKey;
          case VERSION -> Comparator.comparingLong(c -> c.entry().version());
          case CREATE -> Comparator.comparingLong(c -> c.entry().createRevision());
          case MOD -> Comparator.comparingLong(c -> c.entry().revision().main());
          case VALUE -> (a, b) -> KeyRange.compare(a.value(), b.value());
          case UNRECOGNIZED -> (_, _) -> 0;
        };
    boolean descends = request.getSortOrder() == SortOrder.DESCEND;
    return (descends ? ascending.reversed() : ascending).thenComparing(byKey);
  }
}
