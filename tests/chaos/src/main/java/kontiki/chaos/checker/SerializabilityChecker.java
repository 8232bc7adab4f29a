package kontiki.chaos.checker;

import java.util.ArrayList;
import java.util.List;
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.HistoryCall;
import kontiki.chaos.history.KeyObservation;
import kontiki.chaos.history.OperationOutcome;
import kontiki.chaos.history.RunHistory;
import kontiki.chaos.history.TransactionStep;

/**
 * Checks that list-append transactions are strictly serializable: they have an order that explains
 * all responses and respects real time. Names the anomaly as Elle does (Kingsbury and Alvaro,
 * "Elle: Inferring Isolation Anomalies from Experimental Observations") and shows a smallest cycle.
 * Sound and complete, and runs in about linear time on a valid history.
 */
public final class SerializabilityChecker implements HistoryChecker {
  private static final int LAST_ELEMENTS = 3;

  @Override
  public String name() {
    return "transactions";
  }

  @Override
  public CheckerVerdict check(RunHistory history) {
    var calls =
        history.calls().stream()
            .filter(call ->
                call.operation() instanceof ClientOperation.Transaction each
                    && !each.isBankTransaction())
            .toList();
    long acknowledged =
        calls.stream().filter(c -> c.outcome() instanceof OperationOutcome.Transacted).count();
    if (acknowledged == 0) {
      return new CheckerVerdict.Undecided(name(), "no transaction was acknowledged");
    }
    var lists = new ListAppendAnalysis(calls);
    var anomaly = lists.anomaly();
    if (anomaly.isPresent()) {
      return new CheckerVerdict.Invalid(name(), anomaly.get().name(), anomaly.get().evidence());
    }
    return lists
        .graph()
        .cycle()
        .<CheckerVerdict>map(cycle -> invalid(cycle, calls))
        .orElseGet(() ->
            new CheckerVerdict.Valid(
                name(), acknowledged + " transactions, strictly serializable"));
  }

  private CheckerVerdict invalid(TransactionDependencyGraph.Cycle cycle, List<HistoryCall> calls) {
    var evidence = new ArrayList<String>();
    for (var edge : cycle.edges()) {
      evidence.add(describe(calls.get(edge.from())));
      evidence.add(
          "  "
              + switch (edge.reason()) {
                case WRITE_WRITE -> "wrote before " + edge.detail() + " was appended by";
                case WRITE_READ -> "appended " + edge.detail() + ", which was seen by";
                case READ_WRITE -> "did not see " + edge.detail() + ", appended by";
                case TIME -> "completed before the start of";
              });
    }
    evidence.add("the first of these");
    String summary = cycle.name() + ": " + cycle.edges().size() + " transactions in a cycle";
    return new CheckerVerdict.Invalid(name(), summary, evidence);
  }

  /** Describes a call with its line numbers and the results of its reads. */
  static String describe(HistoryCall call) {
    var text = new ArrayList<String>();
    var found =
        call.outcome() instanceof OperationOutcome.Transacted t
            ? t.found()
            : List.<KeyObservation>of();
    int next = 0;
    for (var step : ListAppendAnalysis.steps(call)) {
      text.add(
          switch (step) {
            case TransactionStep.Read read ->
                "read "
                    + read.key()
                    + (next < found.size() ? " " + describe(found.get(next++)) : "");
            case TransactionStep.Balance balance ->
                "balance of "
                    + balance.key()
                    + (next < found.size() ? " " + describe(found.get(next++)) : "");
            case TransactionStep.Add add -> "add " + add.amount() + " to " + add.key();
            case TransactionStep.Append append ->
                "append " + append.element() + " to " + append.key();
          });
    }
    return "lines %s process %d: %s"
        .formatted(call.lines(), call.process(), String.join(", ", text));
  }

  private static String describe(KeyObservation observation) {
    if (observation instanceof KeyObservation.Present present) {
      var list = List.of(present.value().split(" "));
      int hidden = Math.max(0, list.size() - LAST_ELEMENTS);
      return (hidden > 0 ? "[" + hidden + " more, " : "[")
          + String.join(" ", list.subList(hidden, list.size()))
          + "]";
    }
    return "[]";
  }
}
