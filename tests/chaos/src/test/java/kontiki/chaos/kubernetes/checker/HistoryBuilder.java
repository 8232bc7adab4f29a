package kontiki.chaos.kubernetes.checker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import kontiki.chaos.checker.CheckerVerdict;
import kontiki.chaos.checker.HistoryChecker;
import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.Change;
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.HistoryEvent;
import kontiki.chaos.history.KeyObservation;
import kontiki.chaos.history.OperationOutcome;
import kontiki.chaos.history.RunHistory;

/** Builds a small history in which every event takes one millisecond. */
final class HistoryBuilder {
  private final List<HistoryEvent> events = new ArrayList<>();
  private int process;
  private long nanos;

  long now() {
    return nanos;
  }

  HistoryBuilder at(double seconds) {
    nanos = (long) (seconds * 1e9);
    return this;
  }

  private long next() {
    nanos += 1_000_000;
    return nanos;
  }

  HistoryBuilder add(HistoryEvent event) {
    events.add(event);
    return this;
  }

  /** Records an invocation, to be completed with {@link #respond}. */
  int invoke(ApiStep step) {
    events.add(new HistoryEvent.Invoked(next(), ++process, new ClientOperation.Api(step)));
    return process;
  }

  HistoryBuilder respond(int asked, OperationOutcome outcome) {
    return add(new HistoryEvent.Returned(next(), asked, outcome));
  }

  HistoryBuilder call(ApiStep step, OperationOutcome outcome) {
    return respond(invoke(step), outcome);
  }

  HistoryBuilder put(long revision, String key, String value) {
    return add(new HistoryEvent.Logged(next(), new Change(revision, Change.Kind.PUT, key, value)));
  }

  HistoryBuilder deleted(long revision, String key) {
    return add(new HistoryEvent.Logged(next(), new Change(revision, Change.Kind.DELETE, key, "")));
  }

  HistoryBuilder end(long revision) {
    return add(new HistoryEvent.LogEnded(next(), revision));
  }

  static OperationOutcome.Read read(String value, long version) {
    return new OperationOutcome.Read(version, new KeyObservation.Present(value, version));
  }

  void isValidFor(HistoryChecker checker) {
    assertThat(checker.check(new RunHistory(events))).isInstanceOf(CheckerVerdict.Valid.class);
  }

  void isInvalidFor(HistoryChecker checker, String evidence) {
    var verdict = checker.check(new RunHistory(events));
    assertThat(verdict).isInstanceOf(CheckerVerdict.Invalid.class);
    assertThat(((CheckerVerdict.Invalid) verdict).evidence())
        .anyMatch(line -> line.contains(evidence));
  }

  void isUndecidedFor(HistoryChecker checker) {
    assertThat(checker.check(new RunHistory(events))).isInstanceOf(CheckerVerdict.Undecided.class);
  }
}
