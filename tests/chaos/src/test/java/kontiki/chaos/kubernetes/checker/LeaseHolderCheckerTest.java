package kontiki.chaos.kubernetes.checker;

import java.time.Duration;
import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.OperationOutcome;
import org.junit.jupiter.api.Test;

/** Uses holders with a renew deadline of two seconds after their last acknowledged request. */
class LeaseHolderCheckerTest {
  private static final LeaseHolderChecker CHECKER = new LeaseHolderChecker(Duration.ofSeconds(2));
  private static final String KEY = "leases/l";

  private static HistoryBuilder acquired() {
    return new HistoryBuilder()
        .call(new ApiStep.Create(KEY, "a 0"), new OperationOutcome.Written(5))
        .at(1)
        .call(new ApiStep.Update(KEY, 5, "a 1"), new OperationOutcome.Written(6));
  }

  private static HistoryBuilder then(
      HistoryBuilder history, double seconds, String value, long revision) {
    return history
        .at(seconds)
        .call(new ApiStep.Update(KEY, revision - 1, value), new OperationOutcome.Written(revision));
  }

  @Test
  void acceptsSuccessiveHolders() {
    then(acquired(), 3.1, "b 0", 7).isValidFor(CHECKER);
  }

  @Test
  void detectsConcurrentHolders() {
    then(acquired(), 2.9, "b 0", 7).isInvalidFor(CHECKER, "b holds it from line 6 on, a for 9");
    // The first holder renews a Lease that it no longer holds.
    then(then(acquired(), 3.1, "b 0", 7), 3.2, "a 2", 8).isInvalidFor(CHECKER, "a holds it");
  }

  @Test
  void acceptsEarlyRelease() {
    var left = then(acquired(), 1.5, "nobody a 2", 7);
    then(left, 1.6, "b 0", 8).isValidFor(CHECKER);
    // A release by another client does not end this holder's tenure.
    var other = then(acquired(), 1.5, "nobody c 0", 7);
    then(other, 1.6, "b 0", 8).isInvalidFor(CHECKER, "b holds it");
  }

  @Test
  void lateResponseDoesNotGrantLease() {
    var history = acquired();
    int asked = history.at(4).invoke(new ApiStep.Update(KEY, 6, "a 2"));
    history.at(6.5).respond(asked, new OperationOutcome.Written(7));
    then(history, 6.6, "b 0", 8).isValidFor(CHECKER);
  }

  @Test
  void unacknowledgedWriteDoesNotGrantLease() {
    acquired()
        .call(new ApiStep.Update(KEY, 6, "b 0"), new OperationOutcome.Failed("409"))
        .call(new ApiStep.Update(KEY, 6, "b 1"), new OperationOutcome.Unknown("503"))
        .isUndecidedFor(CHECKER);
  }
}
