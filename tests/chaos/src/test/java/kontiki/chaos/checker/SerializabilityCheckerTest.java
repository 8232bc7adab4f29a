package kontiki.chaos.checker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.HistoryEvent;
import kontiki.chaos.history.KeyObservation;
import kontiki.chaos.history.OperationOutcome;
import kontiki.chaos.history.RunHistory;
import kontiki.chaos.history.TransactionStep;
import org.junit.jupiter.api.Test;

/**
 * Tests one hand-built history per anomaly, and compares thousands of random ones with a
 * brute-force reference.
 */
class SerializabilityCheckerTest {
  private static final int HISTORIES = 10_000;

  private final List<HistoryEvent> events = new ArrayList<>();

  @Test
  void agreesWithBruteForceOnRandomHistories() {
    int valid = 0;
    var names = new TreeSet<String>();
    var faults = RandomTransactionHistory.Fault.values();
    for (int seed = 0; seed < HISTORIES; seed++) {
      var random = new SplittableRandom(seed);
      var fault = faults[seed % faults.length];
      var history = RandomTransactionHistory.of(random, 2 + random.nextInt(5), fault);
      boolean expected = BruteForceSerializability.isSerializable(history.calls());
      if (fault == RandomTransactionHistory.Fault.NONE) {
        assertThat(expected).as("seed %d: the history of a correct store", seed).isTrue();
      }
      var verdict = new SerializabilityChecker().check(history);
      assertThat(verdict instanceof CheckerVerdict.Invalid)
          .as("seed %d %s: %s %s", seed, fault, verdict, history)
          .isEqualTo(!expected);
      if (verdict instanceof CheckerVerdict.Invalid invalid) {
        names.add(invalid.summary().split(":")[0]);
      }
      valid += expected ? 1 : 0;
    }
    assertThat(valid).as("both verdicts must occur").isBetween(HISTORIES / 4, HISTORIES * 9 / 10);
    assertThat(names)
        .contains(
            "G-single",
            "G-single-realtime",
            "G1a aborted read",
            "G1b intermediate read",
            "G1c",
            "G2",
            "incompatible order",
            "internal",
            "lost update");
  }

  @Test
  void acceptsLongHistoryOfCorrectStore() {
    var history =
        RandomTransactionHistory.of(
            new SplittableRandom(1), 3_000, RandomTransactionHistory.Fault.NONE);
    assertThat(new SerializabilityChecker().check(history))
        .isInstanceOf(CheckerVerdict.Valid.class);
  }

  @Test
  void detectsG0WriteCycle() {
    open(1, "append x 1", "append y 1");
    open(2, "append x 2", "append y 2");
    ok(1);
    ok(2);
    done(3, "read x", "1 2");
    done(4, "read y", "2 1");
    assertFound("G0: 2 transactions", "wrote before 2 in x was appended by", "the first of these");
  }

  @Test
  void detectsG1aAbortedRead() {
    open(1, "append x 1");
    events.add(new HistoryEvent.Returned(0, 1, new OperationOutcome.Failed("refused")));
    done(2, "read x", "1");
    assertFound("G1a", "append 1 to x", "read x [1]");
  }

  @Test
  void detectsG1bIntermediateRead() {
    open(1, "append x 1", "append x 2");
    open(2, "read x");
    ok(2, "1");
    ok(1);
    assertFound("G1b", "saw x before 2 in the middle of");
  }

  @Test
  void detectsG1cCircularInformationFlow() {
    open(1, "append x 1", "read y");
    open(2, "append y 1", "read x");
    ok(1, "1");
    ok(2, "1");
    assertFound("G1c: 2 transactions", "appended 1 in x, which was seen by");
  }

  @Test
  void detectsGSingleAntiDependency() {
    open(1, "read x", "read y");
    open(2, "append x 1", "append y 1");
    ok(1, "", "1");
    ok(2);
    assertFound("G-single: 2 transactions", "did not see 1 in x, appended by");
  }

  @Test
  void detectsG2WriteSkew() {
    open(1, "read x", "append y 1");
    open(2, "read y", "append x 1");
    ok(1, "");
    ok(2, "");
    assertFound("G2: 2 transactions");
  }

  @Test
  void detectsLostUpdate() {
    open(1, "read x", "append x 1");
    open(2, "read x", "append x 2");
    ok(1, "");
    ok(2, "");
    assertFound("lost update", "appended to the same state of x as");
  }

  @Test
  void detectsIncompatibleOrder() {
    open(1, "append x 1");
    open(2, "append x 2");
    ok(1);
    ok(2);
    done(3, "read x", "1 2");
    done(4, "read x", "2");
    assertFound("incompatible order");
  }

  @Test
  void detectsStaleReadAsRealTimeViolation() {
    done(1, "append x 1");
    for (int n = 2; n < 40; n++) {
      done(n, "append x " + n);
    }
    done(100, "read x", "1");
    assertFound("G-single-realtime: 2 transactions", "completed before the start of");
  }

  @Test
  void detectsLostAcknowledgedAppend() {
    done(1, "append x 1", "append y 1");
    done(2, "read x", "");
    assertFound("G-single-realtime: 2 transactions");
  }

  @Test
  void indeterminateAppendMustBeAtomic() {
    open(1, "append x 1", "append y 1");
    events.add(new HistoryEvent.Returned(0, 1, new OperationOutcome.Unknown("timeout")));
    done(2, "read x", "read y", "", "");
    assertThat(check()).isInstanceOf(CheckerVerdict.Valid.class);
    done(3, "read x", "read y", "1", "1");
    assertThat(check()).isInstanceOf(CheckerVerdict.Valid.class);
    done(4, "read x", "read y", "1", "");
    assertFound("G-single: 2 transactions");
  }

  @Test
  void detectsGarbageDuplicatesAndMalformedResponses() {
    done(1, "read x", "7");
    assertFound("garbage read");
    events.clear();
    done(1, "append x 1");
    done(2, "read x", "1 1");
    assertFound("duplicate element");
    events.clear();
    done(1, "read x");
    assertThatThrownBy(this::check).hasMessageContaining("line 2: a read has no result");
  }

  @Test
  void isUndecidedWithoutAcknowledgedTransactions() {
    open(1, "append x 1");
    assertThat(check()).isInstanceOf(CheckerVerdict.Undecided.class);
  }

  private CheckerVerdict check() {
    return new SerializabilityChecker().check(new RunHistory(events));
  }

  private void assertFound(String summary, String... evidence) {
    var verdict = check();
    assertThat(verdict).isInstanceOf(CheckerVerdict.Invalid.class);
    assertThat(verdict.summary()).startsWith(summary);
    String shown = String.join("\n", ((CheckerVerdict.Invalid) verdict).evidence());
    assertThat(List.of(evidence)).allSatisfy(text -> assertThat(shown).contains(text));
  }

  /** Takes the steps first, followed by the results of their reads. */
  private void done(int process, String... stepsAndLists) {
    var steps = Arrays.stream(stepsAndLists).filter(SerializabilityCheckerTest::isStep);
    open(process, steps.toArray(String[]::new));
    ok(process, Arrays.stream(stepsAndLists).filter(text -> !isStep(text)).toArray(String[]::new));
  }

  private static boolean isStep(String text) {
    return text.startsWith("read") || text.startsWith("append");
  }

  private void open(int process, String... steps) {
    var parsed =
        Arrays.stream(steps)
            .map(step -> step.split(" "))
            .<TransactionStep>map(words ->
                words.length == 2
                    ? new TransactionStep.Read(words[1])
                    : new TransactionStep.Append(words[1], words[2]))
            .toList();
    events.add(new HistoryEvent.Invoked(0, process, new ClientOperation.Transaction(parsed)));
  }

  private void ok(int process, String... lists) {
    var found =
        Arrays.stream(lists)
            .map(list ->
                list.isEmpty() ? KeyObservation.ABSENT : new KeyObservation.Present(list, 2))
            .toList();
    events.add(new HistoryEvent.Returned(0, process, new OperationOutcome.Transacted(2, found)));
  }
}
