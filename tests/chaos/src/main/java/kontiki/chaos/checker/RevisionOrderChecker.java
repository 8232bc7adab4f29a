package kontiki.chaos.checker;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.HistoryCall;
import kontiki.chaos.history.KeyObservation;
import kontiki.chaos.history.OperationOutcome;
import kontiki.chaos.history.RunHistory;

/**
 * Checks that the store's revision never decreases. A call invoked after another returned has at
 * least the same revision, and a higher one if it wrote. No two writes share a revision, and no
 * response contains data newer than its own revision.
 */
public final class RevisionOrderChecker implements HistoryChecker {

  @Override
  public String name() {
    return "revisions";
  }

  @Override
  public CheckerVerdict check(RunHistory history) {
    var acknowledged =
        history.calls().stream()
            .filter(call -> call.outcome() instanceof OperationOutcome.Acknowledged)
            .filter(call -> !(call.outcome() instanceof OperationOutcome.Leased))
            .toList();
    if (acknowledged.isEmpty()) {
      return new CheckerVerdict.Undecided(name(), "the history has no completed call");
    }
    var problems = new ArrayList<String>();
    checkRealTimeOrder(acknowledged, problems);
    checkDistinctWrites(acknowledged, problems);
    acknowledged.forEach(call -> checkNoFutureReads(call, problems));
    return problems.isEmpty()
        ? new CheckerVerdict.Valid(name(), acknowledged.size() + " responses")
        : new CheckerVerdict.Invalid(name(), problems.size() + " responses out of order", problems);
  }

  private static void checkRealTimeOrder(List<HistoryCall> acknowledged, List<String> problems) {
    var byReturn = new ArrayList<>(acknowledged);
    byReturn.sort(Comparator.comparingLong(HistoryCall::returned));
    int returned = 0;
    HistoryCall highest = null;
    for (var call : acknowledged) {
      for (; byReturn.get(returned).returned() < call.invoked(); returned++) {
        var before = byReturn.get(returned);
        if (highest == null || revision(before) > revision(highest)) {
          highest = before;
        }
      }
      if (highest != null) {
        boolean inOrder =
            writes(call) ? revision(call) > revision(highest) : revision(call) >= revision(highest);
        if (!inOrder) {
          problems.add(
              "revision %d (%s, line %d) after revision %d was returned in line %d"
                  .formatted(
                      revision(call),
                      call.operation(),
                      call.returned() + 1,
                      revision(highest),
                      highest.returned() + 1));
        }
      }
    }
  }

  private static void checkDistinctWrites(List<HistoryCall> acknowledged, List<String> problems) {
    var writers = new HashMap<Long, HistoryCall>();
    for (var call : acknowledged) {
      if (writes(call)) {
        var other = writers.put(revision(call), call);
        if (other != null) {
          problems.add(
              "revision %d was given to %s and to %s"
                  .formatted(revision(call), other.operation(), call.operation()));
        }
      }
    }
  }

  private static void checkNoFutureReads(HistoryCall call, List<String> problems) {
    for (var present : call.outcome().foundValues()) {
      if (present.modRevision() > revision(call)) {
        problems.add(
            "line %d: mod revision %d is beyond the response's revision %d"
                .formatted(call.returned() + 1, present.modRevision(), revision(call)));
      }
    }
  }

  private static boolean writes(HistoryCall call) {
    return switch ((OperationOutcome.Acknowledged) call.outcome()) {
      case OperationOutcome.Written _ -> true;
      case OperationOutcome.Deleted deleted -> deleted.previous() instanceof KeyObservation.Present;
      case OperationOutcome.Transacted _ ->
          !(call.operation() instanceof ClientOperation.Transaction transaction)
              || transaction.writes();
      case OperationOutcome.Read _, OperationOutcome.Refused _, OperationOutcome.Leased _ -> false;
    };
  }

  private static long revision(HistoryCall call) {
    return ((OperationOutcome.Acknowledged) call.outcome()).revision();
  }
}
