package kontiki.chaos.kubernetes.checker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import kontiki.chaos.checker.Checker;
import kontiki.chaos.checker.Verdict;
import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.Change;
import kontiki.chaos.history.Event;
import kontiki.chaos.history.History;
import kontiki.chaos.history.Observation;
import kontiki.chaos.history.Operation;
import kontiki.chaos.history.Outcome;

/** Builds a small history in which every event takes one millisecond. */
final class Recorded {
  private final List<Event> events = new ArrayList<>();
  private int process;
  private long nanos;

  long now() {
    return nanos;
  }

  Recorded at(double seconds) {
    nanos = (long) (seconds * 1e9);
    return this;
  }

  private long next() {
    nanos += 1_000_000;
    return nanos;
  }

  Recorded add(Event event) {
    events.add(event);
    return this;
  }

  /** Records an invocation, to be completed with {@link #answer}. */
  int ask(ApiStep step) {
    events.add(new Event.Invoked(next(), ++process, new Operation.Api(step)));
    return process;
  }

  Recorded answer(int asked, Outcome outcome) {
    return add(new Event.Returned(next(), asked, outcome));
  }

  Recorded call(ApiStep step, Outcome outcome) {
    return answer(ask(step), outcome);
  }

  Recorded put(long revision, String key, String value) {
    return add(new Event.Logged(next(), new Change(revision, Change.Kind.PUT, key, value)));
  }

  Recorded deleted(long revision, String key) {
    return add(new Event.Logged(next(), new Change(revision, Change.Kind.DELETE, key, "")));
  }

  Recorded end(long revision) {
    return add(new Event.LogEnded(next(), revision));
  }

  static Outcome.Read read(String value, long version) {
    return new Outcome.Read(version, new Observation.Present(value, version));
  }

  void isValidFor(Checker checker) {
    assertThat(checker.check(new History(events))).isInstanceOf(Verdict.Valid.class);
  }

  void isInvalidFor(Checker checker, String evidence) {
    var verdict = checker.check(new History(events));
    assertThat(verdict).isInstanceOf(Verdict.Invalid.class);
    assertThat(((Verdict.Invalid) verdict).evidence()).anyMatch(line -> line.contains(evidence));
  }

  void isUndecidedFor(Checker checker) {
    assertThat(checker.check(new History(events))).isInstanceOf(Verdict.Undecided.class);
  }
}
