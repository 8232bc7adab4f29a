package kontiki.chaos.kubernetes.checker;

import static kontiki.chaos.kubernetes.checker.RecoveryChecker.ROLLOUT;
import static kontiki.chaos.kubernetes.checker.RecoveryChecker.SCHEDULING;
import static kontiki.chaos.kubernetes.checker.RecoveryChecker.WRITES;

import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.HistoryEvent;
import kontiki.chaos.history.OperationOutcome;
import org.junit.jupiter.api.Test;

class RecoveryCheckerTest {
  private static final String FAULT = "exhaust-disk store-m1";

  private final RecoveryChecker checker = new RecoveryChecker();
  private final HistoryBuilder history = new HistoryBuilder();

  private void fault(double seconds, String text) {
    history.at(seconds).add(new HistoryEvent.Faulted(history.now(), text));
  }

  private void exhaust(double fromSeconds, double untilSeconds) {
    fault(fromSeconds, FAULT);
    fault(untilSeconds, "end of " + FAULT);
  }

  private void recover(double seconds, String... steps) {
    for (String step : steps) {
      int call = history.invoke(new ApiStep.Recover(step));
      history.at(seconds).respond(call, OperationOutcome.observed("recovered"));
    }
  }

  @Test
  void timeCountsFromWhenTheResourceIsBack() {
    exhaust(0, 100);
    recover(219, WRITES, SCHEDULING, ROLLOUT);
    history.isValidFor(checker);
  }

  @Test
  void stepsShareTheTwoMinutes() {
    exhaust(0, 10);
    recover(100, WRITES, SCHEDULING);
    recover(131, ROLLOUT);
    history.isInvalidFor(checker, "after the end of " + FAULT + ", recovery/rollout took 121.0 s");
  }

  @Test
  void failedStepIsReportedWithItsError() {
    exhaust(0, 10);
    history.call(new ApiStep.Recover(WRITES), new OperationOutcome.Failed("space exceeded"));
    history.isInvalidFor(checker, "space exceeded");
  }

  @Test
  void stepWithoutResponseIsInvalid() {
    exhaust(0, 10);
    recover(11, WRITES);
    var _ = history.invoke(new ApiStep.Recover(SCHEDULING));
    history.isInvalidFor(checker, "recovery/scheduling did not succeed");
  }

  @Test
  void recoveryFromAnEarlierFaultDoesNotCount() {
    exhaust(0, 10);
    recover(11, WRITES, SCHEDULING, ROLLOUT);
    exhaust(20, 30);
    history.isInvalidFor(checker, "recovery/writes was not tried");
  }

  @Test
  void recoveryFromLaterFaultDoesNotCount() {
    exhaust(0, 10);
    exhaust(20, 30);
    recover(31, WRITES, SCHEDULING, ROLLOUT);
    history.isInvalidFor(checker, "line 2: ");
  }

  @Test
  void isUndecidedIfNoResourceWasGivenBack() {
    fault(0, "end of api-away");
    fault(1, FAULT);
    history.isUndecidedFor(checker);
  }
}
