package kontiki.bench.kv;

import java.util.HashSet;
import java.util.Set;
import java.util.function.LongPredicate;

/**
 * Verifies that one watcher received each write of its key exactly once and in order. A key's
 * writes are numbered {@code first, first + step, first + 2 * step ...}; a write with an unknown
 * outcome may or may not be delivered. Events must be reported by one thread at a time; {@link
 * #isComplete} may be called from any thread.
 */
final class WatchDeliveryCheck {

  /** The kinds of delivery fault. A single occurrence fails the benchmark. */
  enum Fault {
    EVENT_LOST,
    EVENT_DUPLICATE,
    EVENT_OUT_OF_ORDER
  }

  /** Receives fault counts, which are negative when an event reported as lost arrives late. */
  interface FaultSink {
    void add(Fault fault, long count);
  }

  /** How many skipped writes to remember, for telling a late event from a duplicate. */
  static final int MAX_SKIPPED = 10_000;

  private final long step;
  private final LongPredicate uncertain;
  private final FaultSink faults;
  private final Set<Long> skipped = new HashSet<>();
  private volatile long next;

  /**
   * @param uncertain tests whether a write's outcome is unknown; called once a later write has been
   *     seen
   */
  WatchDeliveryCheck(long first, long step, LongPredicate uncertain, FaultSink faults) {
    this.next = first;
    this.step = step;
    this.uncertain = uncertain;
    this.faults = faults;
  }

  /** Returns whether all required writes below {@code end} have been seen. */
  boolean isComplete(long end) {
    for (long number = next; number < end; number += step) {
      if (!uncertain.test(number)) {
        return false;
      }
    }
    return true;
  }

  /** Records a received event. */
  void onEvent(long number) {
    long expected = next;
    if (number < expected) {
      if (skipped.remove(number)) {
        faults.add(Fault.EVENT_OUT_OF_ORDER, 1);
        if (!uncertain.test(number)) {
          faults.add(Fault.EVENT_LOST, -1);
        }
      } else {
        faults.add(Fault.EVENT_DUPLICATE, 1);
      }
      return;
    }
    skip(expected, number);
    next = number + step;
  }

  /** Ends delivery. Required writes below {@code end} that were not seen count as lost. */
  void finish(long end) {
    skip(next, end);
    next = Math.max(next, end);
  }

  private void skip(long from, long to) {
    for (long number = from; number < to; number += step) {
      if (skipped.size() < MAX_SKIPPED) {
        skipped.add(number);
      }
      if (!uncertain.test(number)) {
        faults.add(Fault.EVENT_LOST, 1);
      }
    }
  }
}
