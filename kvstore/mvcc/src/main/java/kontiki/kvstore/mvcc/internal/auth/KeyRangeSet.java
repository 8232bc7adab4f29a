package kontiki.kvstore.mvcc.internal.auth;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import kontiki.kvstore.api.KeyRange;

/** A union of key ranges. Immutable. */
public final class KeyRangeSet {
  static final KeyRangeSet EMPTY = new KeyRangeSet(List.of());

  /** The end of an unbounded range. This is unambiguous because keys are never empty. */
  private static final ByteString UNBOUNDED = ByteString.EMPTY;

  /** The keys from {@code begin} (inclusive) to {@code end} (exclusive). */
  private record Span(ByteString begin, ByteString end) {
    static Span of(KeyRange range) {
      if (range.isSingle()) {
        return new Span(range.key(), range.key().concat(KeyRange.ZERO));
      }
      return new Span(range.key(), range.isUnbounded() ? UNBOUNDED : range.end());
    }
  }

  /** Sorted by start key; spans never overlap or touch. */
  private final List<Span> spans;

  private KeyRangeSet(List<Span> spans) {
    this.spans = spans;
  }

  public static KeyRangeSet of(List<KeyRange> ranges) {
    List<Span> sorted =
        ranges.stream()
            .filter(range -> !range.isEmpty())
            .map(Span::of)
            .sorted(Comparator.comparing(Span::begin, KeyRange::compare))
            .toList();
    List<Span> merged = new ArrayList<>();
    for (Span span : sorted) {
      Span last = merged.isEmpty() ? null : merged.getLast();
      if (last != null && compareEnds(span.begin, last.end) <= 0) {
        merged.set(
            merged.size() - 1,
            compareEnds(last.end, span.end) >= 0 ? last : new Span(last.begin, span.end));
      } else {
        merged.add(span);
      }
    }
    return merged.isEmpty() ? EMPTY : new KeyRangeSet(List.copyOf(merged));
  }

  /**
   * Returns whether the set contains every key in the range. An inverted range is checked by its
   * start key.
   */
  public boolean covers(KeyRange range) {
    Span wanted = Span.of(range);
    int found =
        Collections.binarySearch(
            spans, wanted, Comparator.comparing(Span::begin, KeyRange::compare));
    int at = found >= 0 ? found : -found - 2;
    if (at < 0) {
      return false;
    }
    Span span = spans.get(at);
    return compareEnds(wanted.begin, span.end) < 0
        && compareEnds(span.begin, wanted.end) < 0
        && compareEnds(wanted.end, span.end) <= 0;
  }

  /** Sorts an unbounded end last. A start key compares as the end of the preceding range. */
  private static int compareEnds(ByteString a, ByteString b) {
    if (a.isEmpty() || b.isEmpty()) {
      return Boolean.compare(a.isEmpty(), b.isEmpty());
    }
    return KeyRange.compare(a, b);
  }
}
