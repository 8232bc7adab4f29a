package kontiki.chaos.kubernetes.checker;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import kontiki.chaos.checker.CheckerVerdict;
import kontiki.chaos.checker.HistoryChecker;
import kontiki.chaos.history.HistoryEvent;
import kontiki.chaos.history.RunHistory;

/**
 * Checks that two pods with the same name never run at the same time on any nodes, as a StatefulSet
 * guarantees. Uses the observed container processes rather than the API's status.
 */
public final class PodUniquenessChecker implements HistoryChecker {

  @Override
  public String name() {
    return "pod-names";
  }

  @Override
  public CheckerVerdict check(RunHistory history) {
    var byName = new TreeMap<String, List<PodRun>>();
    var events = history.events();
    for (int line = 0; line < events.size(); line++) {
      if (events.get(line) instanceof HistoryEvent.PodRan ran) {
        byName.computeIfAbsent(ran.pod(), _ -> new ArrayList<>()).add(new PodRun(ran, line + 1));
      }
    }
    var problems = new ArrayList<String>();
    long successors = 0;
    for (var runs : byName.values()) {
      checkOverlaps(runs, problems);
      successors += runs.stream().map(run -> run.ran.uid()).distinct().count() - 1;
    }
    if (!problems.isEmpty()) {
      return new CheckerVerdict.Invalid(name(), problems.size() + " pods ran twice", problems);
    }
    if (successors == 0) {
      return new CheckerVerdict.Undecided(name(), "no pod was followed by one of the same name");
    }
    return new CheckerVerdict.Valid(
        name(), "%d names, %d pods after the first".formatted(byName.size(), successors));
  }

  private record PodRun(HistoryEvent.PodRan ran, int line) {}

  private static void checkOverlaps(List<PodRun> runs, List<String> problems) {
    runs.sort(Comparator.comparingLong(run -> run.ran.fromNanos()));
    for (int i = 0; i < runs.size(); i++) {
      var first = runs.get(i);
      for (int j = i + 1; j < runs.size(); j++) {
        var second = runs.get(j);
        if (second.ran.fromNanos() < first.ran.nanos()
            && !second.ran.uid().equals(first.ran.uid())) {
          problems.add(
              "%s ran as %s until %.1f s (line %d), and as %s from %.1f s (line %d)"
                  .formatted(
                      first.ran.pod(),
                      first.ran.uid(),
                      first.ran.nanos() / 1e9,
                      first.line,
                      second.ran.uid(),
                      second.ran.fromNanos() / 1e9,
                      second.line));
        }
      }
    }
  }
}
