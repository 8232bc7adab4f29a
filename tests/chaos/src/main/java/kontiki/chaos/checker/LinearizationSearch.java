package kontiki.chaos.checker;

import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import kontiki.chaos.history.HistoryCall;
import org.jspecify.annotations.Nullable;

/**
 * Searches for an order of one key's calls that the model allows and that places every call between
 * its invocation and its return. Uses the algorithm of Wing and Gong with Lowe's cache of
 * configurations (a set of linearized calls and the resulting state). Single-use and not
 * thread-safe.
 */
final class LinearizationSearch<S> {

  /** The result of the search. */
  sealed interface Result {}

  record Ordered() implements Result {}

  /**
   * No order exists. {@code longest} is the longest valid prefix, and {@code stuck} the calls that
   * could not follow it.
   */
  record Impossible(List<HistoryCall> longest, List<HistoryCall> stuck) implements Result {}

  record GaveUp(String reason) implements Result {}

  private static final int STEPS_BETWEEN_CLOCK_READINGS = 1024;

  /** An invocation or a return, in a linked list from which linearized calls are removed. */
  private static final class Entry {
    final int call;
    final boolean isReturn;
    @Nullable Entry match;
    @Nullable Entry previous;
    @Nullable Entry next;

    Entry(int call, boolean isReturn) {
      this.call = call;
      this.isReturn = isReturn;
    }
  }

  private record Step<S>(Entry entry, S before) {}

  private record Configuration<S>(BitSet done, S state) {}

  private final SequentialModel<S> model;
  private final List<HistoryCall> calls;
  private final InstantSource clock;
  private final Instant deadline;
  private final int maxConfigurations;

  private final Entry head = new Entry(-1, false);
  private final Deque<Step<S>> path = new ArrayDeque<>();
  private final BitSet done = new BitSet();
  private final Set<Configuration<S>> seen = new HashSet<>();
  private List<HistoryCall> longest = List.of();
  private int longestSize;
  private List<HistoryCall> stuck = List.of();

  LinearizationSearch(
      SequentialModel<S> model,
      List<HistoryCall> calls,
      InstantSource clock,
      Instant deadline,
      int maxConfigurations) {
    this.model = model;
    this.calls = calls;
    this.clock = clock;
    this.deadline = deadline;
    this.maxConfigurations = maxConfigurations;
    link();
  }

  /** Links invocations and returns in time order; calls without a response return last. */
  private void link() {
    record Point(long time, Entry entry) {}
    var points = new ArrayList<Point>();
    for (int i = 0; i < calls.size(); i++) {
      var invocation = new Entry(i, false);
      var end = new Entry(i, true);
      invocation.match = end;
      points.add(new Point(calls.get(i).invoked(), invocation));
      points.add(new Point(calls.get(i).returned(), end));
    }
    points.sort(Comparator.comparingLong(Point::time));
    Entry last = head;
    for (var point : points) {
      last.next = point.entry;
      point.entry.previous = last;
      last = point.entry;
    }
  }

  Result run() {
    S state = model.initial();
    Entry entry = head.next;
    for (int steps = 1; head.next != null; steps++) {
      if (steps % STEPS_BETWEEN_CLOCK_READINGS == 0 && clock.instant().isAfter(deadline)) {
        return new GaveUp("out of time after " + seen.size() + " configurations");
      }
      if (seen.size() > maxConfigurations) {
        return new GaveUp("more than " + maxConfigurations + " configurations");
      }
      if (entry != null && !entry.isReturn) {
        var next = tryNext(state, entry);
        if (next.isPresent()) {
          path.push(new Step<>(entry, state));
          state = next.get();
          lift(entry);
          entry = head.next;
        } else {
          entry = entry.next;
        }
      } else {
        recordLongestOrder();
        var step = path.poll();
        if (step == null) {
          return new Impossible(longest, stuck);
        }
        state = step.before;
        unlift(step.entry);
        entry = step.entry.next;
      }
    }
    return new Ordered();
  }

  private Optional<S> tryNext(S state, Entry entry) {
    var call = calls.get(entry.call);
    var next = model.step(state, call.operation(), call.outcome());
    if (next.isEmpty()) {
      return next;
    }
    done.set(entry.call);
    boolean isNew = seen.add(new Configuration<>((BitSet) done.clone(), next.get()));
    if (!isNew) {
      done.clear(entry.call);
      return Optional.empty();
    }
    return next;
  }

  private void lift(Entry entry) {
    unlink(entry);
    unlink(match(entry));
  }

  private static void unlink(Entry entry) {
    Entry before = previous(entry);
    before.next = entry.next;
    if (entry.next != null) {
      entry.next.previous = before;
    }
  }

  private void unlift(Entry entry) {
    done.clear(entry.call);
    relink(match(entry));
    relink(entry);
  }

  private static void relink(Entry entry) {
    previous(entry).next = entry;
    if (entry.next != null) {
      entry.next.previous = entry;
    }
  }

  private static Entry match(Entry invocation) {
    return Objects.requireNonNull(invocation.match);
  }

  private static Entry previous(Entry entry) {
    return Objects.requireNonNull(entry.previous);
  }

  /** Records the longest order so far, and the calls of which one would have had to follow. */
  private void recordLongestOrder() {
    if (path.size() < longestSize || longestSize > 0 && path.size() == longestSize) {
      return;
    }
    longestSize = path.size();
    var order = new ArrayList<HistoryCall>();
    path.descendingIterator().forEachRemaining(step -> order.add(calls.get(step.entry.call)));
    longest = order;
    var candidates = new ArrayList<HistoryCall>();
    for (Entry e = head.next; e != null && !e.isReturn; e = e.next) {
      candidates.add(calls.get(e.call));
    }
    stuck = candidates;
  }
}
