package kontiki.orchestrator.objects.network;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import kontiki.base.Internal;
import kontiki.orchestrator.api.value.Cidr;

/**
 * A set of addresses or ports as sorted, non-adjacent intervals, which is the only form that every
 * version of nft accepts. Immutable.
 */
@Internal
public final class IntervalSet {
  public static final IntervalSet NONE = new IntervalSet(List.of());

  /** Both ends are included. */
  public record Interval(BigInteger first, BigInteger last) {
    public static Interval of(Cidr cidr) {
      return new Interval(cidr.first(), cidr.last());
    }

    public static Interval of(int first, int last) {
      return new Interval(BigInteger.valueOf(first), BigInteger.valueOf(last));
    }
  }

  private final List<Interval> list;

  private IntervalSet(List<Interval> list) {
    this.list = list;
  }

  /** Returns the union of intervals that may overlap. */
  public static IntervalSet of(Collection<Interval> intervals) {
    List<Interval> merged = new ArrayList<>();
    for (Interval next :
        intervals.stream().sorted(Comparator.comparing(Interval::first)).toList()) {
      if (merged.isEmpty()
          || merged.getLast().last().add(BigInteger.ONE).compareTo(next.first()) < 0) {
        merged.add(next);
      } else {
        Interval before = merged.removeLast();
        merged.add(new Interval(before.first(), before.last().max(next.last())));
      }
    }
    return new IntervalSet(List.copyOf(merged));
  }

  public List<Interval> list() {
    return list;
  }

  public boolean isEmpty() {
    return list.isEmpty();
  }

  /** Returns the parts of an interval that this set does not cover. */
  public List<Interval> subtractFrom(Interval whole) {
    List<Interval> rest = new ArrayList<>();
    BigInteger next = whole.first();
    for (Interval hole : list) {
      BigInteger end = hole.first().subtract(BigInteger.ONE).min(whole.last());
      if (next.compareTo(end) <= 0) {
        rest.add(new Interval(next, end));
      }
      next = next.max(hole.last().add(BigInteger.ONE));
    }
    if (next.compareTo(whole.last()) <= 0) {
      rest.add(new Interval(next, whole.last()));
    }
    return rest;
  }

  public boolean contains(Interval one) {
    int found = Collections.binarySearch(list, one, Comparator.comparing(Interval::first));
    int index = found >= 0 ? found : -found - 2;
    return index >= 0 && list.get(index).last().compareTo(one.last()) >= 0;
  }

  /** Formats the intervals as nft set elements. */
  public List<String> elements(Function<BigInteger, String> text) {
    return list.stream()
        .map(one ->
            one.first().equals(one.last())
                ? text.apply(one.first())
                : text.apply(one.first()) + "-" + text.apply(one.last()))
        .toList();
  }
}
