package kontiki.chaos.checker;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.HistoryEvent;
import kontiki.chaos.history.KeyObservation;
import kontiki.chaos.history.OperationOutcome;
import kontiki.chaos.history.RunHistory;
import kontiki.chaos.history.TransactionStep;

/** Generates small histories of list-append transactions from a store with the given bug. */
final class RandomTransactionHistory {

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
  private static final class PendingTransaction {
    final int process;
    final List<TransactionStep> steps;
    final List<KeyObservation> found = new ArrayList<>();
    int done;

    PendingTransaction(int process, List<TransactionStep> steps) {
      this.process = process;
      this.steps = steps;
    }
  }

  private final RandomGenerator random;
  private final Fault fault;
  private final List<HistoryEvent> events = new ArrayList<>();
  private final Map<String, List<String>> store = new HashMap<>();
  private int elements;

  private RandomTransactionHistory(RandomGenerator random, Fault fault) {
    this.random = random;
    this.fault = fault;
  }

  static RunHistory of(RandomGenerator random, int transactions, Fault fault) {
    var history = new RandomTransactionHistory(random, fault);
    var open = new ArrayList<PendingTransaction>();
    int started = 0;
    while (started < transactions || !open.isEmpty()) {
      if (started < transactions && open.size() < PROCESSES && random.nextInt(3) == 0) {
        open.add(history.invoke(started++));
      } else if (!open.isEmpty()) {
        var each = open.get(random.nextInt(open.size()));
        if (each.done < each.steps.size()) {
          history.advance(each);
        } else {
          history.respond(each);
          open.remove(each);
        }
      }
    }
    return new RunHistory(history.events);
  }

  private PendingTransaction invoke(int process) {
    var steps = new ArrayList<TransactionStep>();
    for (int i = 1 + random.nextInt(3); i > 0; i--) {
      String key = random.nextBoolean() ? "x" : "y";
      steps.add(
          random.nextBoolean()
              ? new TransactionStep.Read(key)
              : new TransactionStep.Append(key, "e" + elements++));
    }
    events.add(new HistoryEvent.Invoked(0, process, new ClientOperation.Transaction(steps)));
    return new PendingTransaction(process, steps);
  }

  private void advance(PendingTransaction open) {
    int until = fault == Fault.NO_ISOLATION ? open.done + 1 : open.steps.size();
    for (; open.done < until; open.done++) {
      var step = open.steps.get(open.done);
      var list = store.computeIfAbsent(step.key(), _ -> new ArrayList<>());
      switch (step) {
        case TransactionStep.Balance _, TransactionStep.Add _ ->
            throw new IllegalStateException("no list: " + step);
        case TransactionStep.Read _ -> open.found.add(read(list));
        case TransactionStep.Append append -> {
          if (fault == Fault.LOST_ELEMENTS && !list.isEmpty() && random.nextInt(4) == 0) {
            list.removeLast();
          }
          list.add(append.element());
        }
      }
    }
  }

  private KeyObservation read(List<String> list) {
    int missing = fault == Fault.STALE_READS ? random.nextInt(2) : 0;
    var seen = list.subList(0, Math.max(0, list.size() - missing));
    return seen.isEmpty()
        ? KeyObservation.ABSENT
        : new KeyObservation.Present(String.join(" ", seen), 1);
  }

  private void respond(PendingTransaction open) {
    OperationOutcome outcome = new OperationOutcome.Transacted(1, open.found);
    if (random.nextInt(5) == 0) {
      outcome = new OperationOutcome.Unknown("lost");
    } else if (fault == Fault.DIRTY_FAILURES && random.nextInt(3) == 0) {
      outcome = new OperationOutcome.Failed("refused, it said");
    }
    events.add(new HistoryEvent.Returned(0, open.process, outcome));
  }
}
