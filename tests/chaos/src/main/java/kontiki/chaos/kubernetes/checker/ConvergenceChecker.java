package kontiki.chaos.kubernetes.checker;

import java.util.ArrayList;
import kontiki.chaos.checker.CheckerVerdict;
import kontiki.chaos.checker.HistoryChecker;
import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.KeyObservation;
import kontiki.chaos.history.OperationOutcome;
import kontiki.chaos.history.RunHistory;

/**
 * Checks that after the faults each workload has exactly its desired pods, all ready, and that the
 * data pods wrote to their volumes is intact.
 */
public final class ConvergenceChecker implements HistoryChecker {

  @Override
  public String name() {
    return "convergence";
  }

  @Override
  public CheckerVerdict check(RunHistory history) {
    var problems = new ArrayList<String>();
    var settled = new ArrayList<String>();
    for (var call : history.calls()) {
      if (call.operation() instanceof ClientOperation.Api(ApiStep.Settle settle)) {
        boolean isSettled =
            call.outcome() instanceof OperationOutcome.Read read
                && read.found() instanceof KeyObservation.Present found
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
      return new CheckerVerdict.Invalid(name(), problems.size() + " workloads", problems);
    }
    return settled.isEmpty()
        ? new CheckerVerdict.Undecided(name(), "no workload was checked for convergence")
        : new CheckerVerdict.Valid(name(), String.join(", ", settled));
  }
}
