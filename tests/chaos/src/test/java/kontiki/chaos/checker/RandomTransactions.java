package kontiki.chaos.checker;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import kontiki.chaos.history.Event;
import kontiki.chaos.history.History;
import kontiki.chaos.history.Observation;
import kontiki.chaos.history.Operation;
import kontiki.chaos.history.Outcome;
import kontiki.chaos.history.Step;

/** Generates small histories of list-append transactions from a store with the given bug. */
final class RandomTransactions {

  /** The bug that the simulated store has. */
  enum Fault {
    NONE,
    /** Steps of different transactions interleave. */
    NO_ISOLATION,
    /** Some reads miss the last elements of the list. */
    STALE_READS,
    /** An append may remove the previous element. */
    LOST_ELEMENTS,
    /** A transaction that was applied may be reported as failed. */
    DIRTY_FAILURES
  }

  private static final int PROCESSES = 3;

  /** A transaction in progress. */
  private static final class Open {
    final int process;
    final List<Step> steps;
    final List<Observation> found = new ArrayList<>();
    int done;

    Open(int process, List<Step> steps) {
      this.process = process;
      this.steps = steps;
    }
  }

  private final RandomGenerator random;
  private final Fault fault;
  private final List<Event> events = new ArrayList<>();
  private final Map<String, List<String>> store = new HashMap<>();
  private int elements;

  private RandomTransactions(RandomGenerator random, Fault fault) {
    this.random = random;
    this.fault = fault;
  }

  static History of(RandomGenerator random, int transactions, Fault fault) {
    var history = new RandomTransactions(random, fault);
    var open = new ArrayList<Open>();
    int started = 0;
    while (started < transactions || !open.isEmpty()) {
      if (started < transactions && open.size() < PROCESSES && random.nextInt(3) == 0) {
        open.add(history.invoke(started++));
      } else if (!open.isEmpty()) {
        var each = open.get(random.nextInt(open.size()));
        if (each.done < each.steps.size()) {
          history.advance(each);
        } else {
          history.answer(each);
          open.remove(each);
        }
      }
    }
    return new History(history.events);
  }

  private Open invoke(int process) {
    var steps = new ArrayList<Step>();
    for (int i = 1 + random.nextInt(3); i > 0; i--) {
      String key = random.nextBoolean() ? "x" : "y";
      steps.add(random.nextBoolean() ? new Step.Read(key) : new Step.Append(key, "e" + elements++));
    }
    events.add(new Event.Invoked(0, process, new Operation.Transaction(steps)));
    return new Open(process, steps);
  }

  private void advance(Open open) {
    int until = fault == Fault.NO_ISOLATION ? open.done + 1 : open.steps.size();
    for (; open.done < until; open.done++) {
      var step = open.steps.get(open.done);
      var list = store.computeIfAbsent(step.key(), _ -> new ArrayList<>());
      switch (step) {
        case Step.Balance _, Step.Add _ -> throw new IllegalStateException("no list: " + step);
        case Step.Read _ -> open.found.add(read(list));
        case Step.Append append -> {
          if (fault == Fault.LOST_ELEMENTS && !list.isEmpty() && random.nextInt(4) == 0) {
            list.removeLast();
          }
          list.add(append.element());
        }
      }
    }
  }

  private Observation read(List<String> list) {
    int missing = fault == Fault.STALE_READS ? random.nextInt(2) : 0;
    var seen = list.subList(0, Math.max(0, list.size() - missing));
    return seen.isEmpty() ? Observation.ABSENT : new Observation.Present(String.join(" ", seen), 1);
  }

  private void answer(Open open) {
    Outcome outcome = new Outcome.Transacted(1, open.found);
    if (random.nextInt(5) == 0) {
      outcome = new Outcome.Unknown("lost");
    } else if (fault == Fault.DIRTY_FAILURES && random.nextInt(3) == 0) {
      outcome = new Outcome.Failed("refused, it said");
    }
    events.add(new Event.Returned(0, open.process, outcome));
  }
}
