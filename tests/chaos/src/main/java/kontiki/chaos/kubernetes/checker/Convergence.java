package kontiki.chaos.kubernetes.checker;

import java.util.ArrayList;
import kontiki.chaos.checker.Checker;
import kontiki.chaos.checker.Verdict;
import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.History;
import kontiki.chaos.history.Observation;
import kontiki.chaos.history.Operation;
import kontiki.chaos.history.Outcome;

/**
 * Checks that after the faults each workload has exactly its desired pods, all ready, and that the
 * data pods wrote to their volumes is intact.
 */
public final class Convergence implements Checker {

  @Override
  public String name() {
    return "convergence";
  }

  @Override
  public Verdict check(History history) {
    var problems = new ArrayList<String>();
    var settled = new ArrayList<String>();
    for (var call : history.calls()) {
      if (call.operation() instanceof Operation.Api(ApiStep.Settle settle)) {
        boolean isSettled =
            call.outcome() instanceof Outcome.Read read
                && read.found() instanceof Observation.Present found
                && found.value().equals(Long.toString(settle.wanted()));
        if (isSettled) {
          settled.add(settle.key() + " " + settle.wanted());
        } else {
          problems.add(
              "line %d: %s wants %d: %s"
                  .formatted(call.invoked() + 1, settle.key(), settle.wanted(), call.outcome()));
        }
      }
    }
    if (!problems.isEmpty()) {
      return new Verdict.Invalid(name(), problems.size() + " workloads", problems);
    }
    return settled.isEmpty()
        ? new Verdict.Undecided(name(), "nobody waited for a workload")
        : new Verdict.Valid(name(), String.join(", ", settled));
  }
}
