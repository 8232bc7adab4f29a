package kontiki.ci;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** Hands out the suites of one run in order, as long as they fit its time. Not thread-safe. */
final class Plan {
  /** Two minutes less than a run may take, because the times of suites are estimates. */
  static final Duration LIMIT = Duration.ofMinutes(38);

  enum Reason {
    ALWAYS,
    CHANGE,
    ROTATION
  }

  record Step(Suite suite, Reason reason) {}

  private final List<Step> steps = new ArrayList<>();
  private final List<Suite> leftOut = new ArrayList<>();

  /**
   * @param selected the suites of the change, the most relevant first
   * @param seed decides the order of all other suites
   */
  Plan(List<Suite> all, List<Suite> selected, long seed) {
    List<Suite> others = new ArrayList<>();
    for (Suite suite : all) {
      if (suite.kind() == Suite.Kind.ALWAYS) {
        steps.add(new Step(suite, Reason.ALWAYS));
      } else if (!selected.contains(suite)) {
        others.add(suite);
      }
    }
    selected.forEach(suite -> steps.add(new Step(suite, Reason.CHANGE)));
    Collections.shuffle(others, new Random(seed));
    others.forEach(suite -> steps.add(new Step(suite, Reason.ROTATION)));
  }

  /** Returns the next step that can finish in time, given how long the run has taken. */
  Optional<Step> next(Duration elapsed) {
    while (!steps.isEmpty()) {
      Step step = steps.removeFirst();
      if (step.reason() == Reason.ALWAYS
          || elapsed.plus(step.suite().time()).compareTo(LIMIT) <= 0) {
        return Optional.of(step);
      }
      if (step.reason() == Reason.CHANGE) {
        leftOut.add(step.suite());
      }
    }
    return Optional.empty();
  }

  /** Returns the suites of the change that did not fit so far. */
  List<Suite> leftOut() {
    return List.copyOf(leftOut);
  }
}
