package kontiki.chaos.checker;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.HistoryEvent;
import kontiki.chaos.history.KeyObservation;
import kontiki.chaos.history.OperationOutcome;
import kontiki.chaos.history.RunHistory;
import org.junit.jupiter.api.Test;

class LinearizabilityCheckerTest {

  private static final InstantSource CLOCK = InstantSource.system();

  private final List<HistoryEvent> events = new ArrayList<>();

  @Test
  void agreesWithBruteForceOnRandomHistories() {
    int valid =
        compareWithBruteForce(new RegisterModel()) + compareWithBruteForce(new RevisionModel());
    assertThat(valid).as("both verdicts must occur").isBetween(2_000, 10_000);
  }

  private static <S> int compareWithBruteForce(SequentialModel<S> model) {
    int valid = 0;
    for (long seed = 0; seed < 6_000; seed++) {
      var random = new SplittableRandom(seed);
      var history = RandomRegisterHistory.of(random, 3 + random.nextInt(7), seed % 3 != 0);
      boolean expected = BruteForceLinearizability.isLinearizable(model, history.calls());
      var verdict = check(model, history);
      assertThat(verdict instanceof CheckerVerdict.Invalid)
          .as("seed %d %s: %s", seed, model.getClass().getSimpleName(), verdict)
          .isEqualTo(!expected);
      if (seed % 3 == 0) {
        assertThat(expected).as("seed %d: the history of a correct store", seed).isTrue();
      }
      valid += expected ? 1 : 0;
    }
    return valid;
  }

  @Test
  void acceptsLongHistoryOfCorrectStore() {
    for (long seed = 0; seed < 20; seed++) {
      var history = RandomRegisterHistory.of(new SplittableRandom(seed), 1_000, false);
      assertThat(check(new RevisionModel(), history)).isInstanceOf(CheckerVerdict.Valid.class);
    }
  }

  @Test
  void rejectsAStaleRead() {
    put(1, "a", 2);
    put(1, "b", 3);
    get(2, 3, new KeyObservation.Present("b", 3));
    get(3, 2, new KeyObservation.Present("a", 2));
    assertRejected(new RegisterModel(), new RevisionModel());
  }

  @Test
  void rejectsALostUpdate() {
    put(1, "a", 2);
    cas(1, "a", "b", 3);
    cas(2, "a", "c", 4);
    assertRejected(new RegisterModel(), new RevisionModel());
  }

  @Test
  void rejectsReadOfFailedWrite() {
    invoke(1, new ClientOperation.Put("k", "a"));
    respond(1, new OperationOutcome.Failed("no"));
    get(2, 2, new KeyObservation.Present("a", 2));
    assertRejected(new RegisterModel(), new RevisionModel());
  }

  @Test
  void rejectsIndeterminateWriteThatAppearsAndDisappears() {
    put(1, "a", 2);
    invoke(1, new ClientOperation.Put("k", "b"));
    respond(1, new OperationOutcome.Unknown("timeout"));
    get(2, 3, new KeyObservation.Present("b", 3));
    get(2, 3, new KeyObservation.Present("a", 2));
    assertRejected(new RegisterModel(), new RevisionModel());
  }

  @Test
  void acceptsIndeterminateWriteSeenLate() {
    put(1, "a", 2);
    invoke(1, new ClientOperation.Put("k", "b"));
    respond(1, new OperationOutcome.Unknown("timeout"));
    get(2, 2, new KeyObservation.Present("a", 2));
    get(2, 3, new KeyObservation.Present("b", 3));
    assertThat(check(new RegisterModel(), new RunHistory(events)))
        .isInstanceOf(CheckerVerdict.Valid.class);
    assertThat(check(new RevisionModel(), new RunHistory(events)))
        .isInstanceOf(CheckerVerdict.Valid.class);
  }

  @Test
  void onlyRevisionModelDetectsHeaderAheadOfData() {
    put(1, "a", 2);
    invoke(2, new ClientOperation.Put("k", "b"));
    get(1, 3, new KeyObservation.Present("a", 2));
    respond(2, new OperationOutcome.Written(3));
    assertThat(check(new RegisterModel(), new RunHistory(events)))
        .isInstanceOf(CheckerVerdict.Valid.class);
    assertRejected(new RevisionModel());
  }

  @Test
  void isUndecidedWhenLimitsAreExceeded() {
    var history = RandomRegisterHistory.of(new SplittableRandom(7), 3_000, false);
    var few = new LinearizabilityChecker.Limits(Duration.ofMinutes(1), 50);
    assertThat(new LinearizabilityChecker<>(new RegisterModel(), CLOCK, few).check(history))
        .isInstanceOf(CheckerVerdict.Undecided.class);
    var late = new ArrayList<>(List.of(Instant.EPOCH));
    InstantSource jumping = () -> late.size() > 1 ? Instant.MAX : late.set(0, Instant.MAX);
    var limits = new LinearizabilityChecker.Limits(Duration.ofSeconds(1), Integer.MAX_VALUE);
    assertThat(new LinearizabilityChecker<>(new RegisterModel(), jumping, limits).check(history))
        .isInstanceOf(CheckerVerdict.Undecided.class);
    assertThat(check(new RegisterModel(), new RunHistory(List.of())))
        .isInstanceOf(CheckerVerdict.Undecided.class);
  }

  @Test
  void evidenceNamesNonLinearizableResponse() {
    rejectsAStaleRead();
    var verdict = (CheckerVerdict.Invalid) check(new RevisionModel(), new RunHistory(events));
    assertThat(String.join("\n", verdict.evidence()))
        .contains("Read[revision=2, found=Present[value=a, modRevision=2]]");
  }

  private void assertRejected(SequentialModel<?>... models) {
    for (var model : models) {
      assertThat(check(model, new RunHistory(events))).isInstanceOf(CheckerVerdict.Invalid.class);
    }
  }

  private static <S> CheckerVerdict check(SequentialModel<S> model, RunHistory history) {
    return new LinearizabilityChecker<>(model, CLOCK, LinearizabilityChecker.Limits.DEFAULT)
        .check(history);
  }

  private void put(int process, String value, long revision) {
    invoke(process, new ClientOperation.Put("k", value));
    respond(process, new OperationOutcome.Written(revision));
  }

  private void cas(int process, String expected, String value, long revision) {
    invoke(process, new ClientOperation.CompareAndSet("k", expected, value));
    respond(process, new OperationOutcome.Written(revision));
  }

  private void get(int process, long revision, KeyObservation found) {
    invoke(process, new ClientOperation.Get("k"));
    respond(process, new OperationOutcome.Read(revision, found));
  }

  private void invoke(int process, ClientOperation operation) {
    events.add(new HistoryEvent.Invoked(0, process, operation));
  }

  private void respond(int process, OperationOutcome outcome) {
    events.add(new HistoryEvent.Returned(0, process, outcome));
  }
}
