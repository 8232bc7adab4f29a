package kontiki.chaos.checker;

import java.util.ArrayList;
import java.util.List;
import kontiki.chaos.history.Call;
import kontiki.chaos.history.History;
import kontiki.chaos.history.Observation;
import kontiki.chaos.history.Operation;
import kontiki.chaos.history.Outcome;
import kontiki.chaos.history.Step;

/**
 * Checks that list-append transactions are strictly serializable: they have an order that explains
 * all responses and respects real time. Names the anomaly as Elle does (Kingsbury and Alvaro,
 * "Elle: Inferring Isolation Anomalies from Experimental Observations") and shows a smallest cycle.
 * Sound and complete, and runs in about linear time on a valid history.
 */
public final class Transactions implements Checker {
  private static final int LAST_ELEMENTS = 3;

  @Override
  public String name() {
    return "transactions";
  }

  @Override
  public Verdict check(History history) {
    var calls =
        history.calls().stream()
            .filter(
                call -> call.operation() instanceof Operation.Transaction each && !each.isOfBank())
            .toList();
    long answered = calls.stream().filter(c -> c.outcome() instanceof Outcome.Transacted).count();
    if (answered == 0) {
      return new Verdict.Undecided(name(), "no transaction was acknowledged");
    }
    var lists = new Lists(calls);
    var anomaly = lists.anomaly();
    if (anomaly.isPresent()) {
      return new Verdict.Invalid(name(), anomaly.get().name(), anomaly.get().evidence());
    }
    return lists
        .graph()
        .cycle()
        .<Verdict>map(cycle -> invalid(cycle, calls))
        .orElseGet(
            () -> new Verdict.Valid(name(), answered + " transactions, strictly serializable"));
  }

  private Verdict invalid(DependencyGraph.Cycle cycle, List<Call> calls) {
    var evidence = new ArrayList<String>();
    for (var edge : cycle.edges()) {
      evidence.add(show(calls.get(edge.from())));
      evidence.add(
          "  "
              + switch (edge.reason()) {
                case WRITE_WRITE -> "wrote before " + edge.detail() + " was appended by";
                case WRITE_READ -> "appended " + edge.detail() + ", which was seen by";
                case READ_WRITE -> "did not see " + edge.detail() + ", appended by";
                case TIME -> "had ended before the begin of";
              });
    }
    evidence.add("the first of these");
    String summary = cycle.name() + ": " + cycle.edges().size() + " transactions in a cycle";
    return new Verdict.Invalid(name(), summary, evidence);
  }

  /** Describes a call with its line numbers and the results of its reads. */
  static String show(Call call) {
    var text = new ArrayList<String>();
    var found = call.outcome() instanceof Outcome.Transacted t ? t.found() : List.<Observation>of();
    int next = 0;
    for (var step : Lists.steps(call)) {
      text.add(
          switch (step) {
            case Step.Read read ->
                "read " + read.key() + (next < found.size() ? " " + show(found.get(next++)) : "");
            case Step.Balance balance ->
                "balance of "
                    + balance.key()
                    + (next < found.size() ? " " + show(found.get(next++)) : "");
            case Step.Add add -> "add " + add.amount() + " to " + add.key();
            case Step.Append append -> "append " + append.element() + " to " + append.key();
          });
    }
    String end = call.returned() == Call.NEVER ? "open" : Long.toString(call.returned() + 1);
    return "lines %d-%s process %d: %s"
        .formatted(call.invoked() + 1, end, call.process(), String.join(", ", text));
  }

  private static String show(Observation observation) {
    if (observation instanceof Observation.Present present) {
      var list = List.of(present.value().split(" "));
      int hidden = Math.max(0, list.size() - LAST_ELEMENTS);
      return (hidden > 0 ? "[" + hidden + " more, " : "[")
          + String.join(" ", list.subList(hidden, list.size()))
          + "]";
    }
    return "[]";
  }
}
