package kontiki.chaos.kubernetes.checker;

import java.util.ArrayList;
import java.util.TreeSet;
import kontiki.chaos.checker.Checker;
import kontiki.chaos.checker.Verdict;
import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.History;
import kontiki.chaos.history.Observation;
import kontiki.chaos.history.Operation;
import kontiki.chaos.history.Outcome;

/**
 * Checks that every request from the pod network succeeded, whatever happened to the cluster's
 * components.
 *
 * @param prefix selects the history keys to check
 * @param leastAsked with fewer requests the verdict is undecided
 */
public record Answers(String name, String prefix, int leastAsked) implements Checker {
  /** Checks a Service whose pods are undisturbed. A run probes it several times a second. */
  public static final Answers OF_SERVICES = new Answers("service", "services/", 20);

  /**
   * Checks cluster DNS. Every run queries it at the end, and continuously while its upstream is
   * down.
   */
  public static final Answers OF_NAMES = new Answers("names", "names/", 2);

  @Override
  public Verdict check(History history) {
    var problems = new ArrayList<String>();
    var values = new TreeSet<String>();
    int answered = 0;
    for (var call : history.calls()) {
      if (call.operation() instanceof Operation.Api(ApiStep.Ask ask)
          && ask.key().startsWith(prefix)) {
        if (call.outcome() instanceof Outcome.Read read
            && read.found() instanceof Observation.Present found) {
          answered++;
          values.add(found.value());
        } else {
          problems.add(
              "line %d: %s did not answer: %s"
                  .formatted(call.invoked() + 1, ask.key(), call.outcome()));
        }
      }
    }
    if (!problems.isEmpty()) {
      return new Verdict.Invalid(
          name, problems.size() + " of " + (problems.size() + answered) + " requests", problems);
    }
    return answered < leastAsked
        ? new Verdict.Undecided(name, "only " + answered + " requests, it takes " + leastAsked)
        : new Verdict.Valid(name, answered + " answers, " + values.size() + " different");
  }
}
