package kontiki.chaos.kubernetes.checker;

import java.util.ArrayList;
import java.util.TreeSet;
import kontiki.chaos.checker.CheckerVerdict;
import kontiki.chaos.checker.HistoryChecker;
import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.KeyObservation;
import kontiki.chaos.history.OperationOutcome;
import kontiki.chaos.history.RunHistory;

/**
 * Checks that every request from the pod network succeeded, whatever happened to the cluster's
 * components.
 *
 * @param prefix selects the history keys to check
 * @param minRequests with fewer requests the verdict is undecided
 */
public record PodConnectivityChecker(String name, String prefix, int minRequests)
    implements HistoryChecker {
  /** Checks a Service whose pods are undisturbed. A run probes it several times a second. */
  public static final PodConnectivityChecker SERVICE =
      new PodConnectivityChecker("service", "services/", 20);

  /** Checks cluster DNS, queried at the end of every run and throughout an upstream outage. */
  public static final PodConnectivityChecker DNS = new PodConnectivityChecker("names", "names/", 2);

  @Override
  public CheckerVerdict check(RunHistory history) {
    var problems = new ArrayList<String>();
    var values = new TreeSet<String>();
    int succeeded = 0;
    for (var call : history.calls()) {
      if (call.operation() instanceof ClientOperation.Api(ApiStep.Ask ask)
          && ask.key().startsWith(prefix)) {
        if (call.outcome() instanceof OperationOutcome.Read read
            && read.found() instanceof KeyObservation.Present found) {
          succeeded++;
          values.add(found.value());
        } else {
          problems.add(
              "line %d: %s did not respond: %s"
                  .formatted(call.invoked() + 1, ask.key(), call.outcome()));
        }
      }
    }
    if (!problems.isEmpty()) {
      return new CheckerVerdict.Invalid(
          name, problems.size() + " of " + (problems.size() + succeeded) + " requests", problems);
    }
    return succeeded < minRequests
        ? new CheckerVerdict.Undecided(
            name, "only " + succeeded + " requests, it needs " + minRequests)
        : new CheckerVerdict.Valid(name, succeeded + " responses, " + values.size() + " different");
  }
}
