package kontiki.chaos.kubernetes.checker;

import java.time.Duration;
import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.Outcome;
import org.junit.jupiter.api.Test;

/** Uses holders with a renew deadline of two seconds after their last acknowledged request. */
class LeaseHoldersTest {
  private static final LeaseHolders CHECKER = new LeaseHolders(Duration.ofSeconds(2));
  private static final String KEY = "leases/l";

  private static Recorded taken() {
    return new Recorded()
        .call(new ApiStep.Create(KEY, "a 0"), new Outcome.Written(5))
        .at(1)
        .call(new ApiStep.Update(KEY, 5, "a 1"), new Outcome.Written(6));
  }

  private static Recorded then(Recorded history, double seconds, String value, long revision) {
    return history
        .at(seconds)
        .call(new ApiStep.Update(KEY, revision - 1, value), new Outcome.Written(revision));
  }

  @Test
  void acceptsAHolderAfterTheOther() {
    then(taken(), 3.1, "b 0", 7).isValidFor(CHECKER);
  }

  @Test
  void findsTwoHoldersAtOnce() {
    then(taken(), 2.9, "b 0", 7).isInvalidFor(CHECKER, "b holds it from line 6 on, a for 9");
    // The first holder renews a Lease that it no longer holds.
    then(then(taken(), 3.1, "b 0", 7), 3.2, "a 2", 8).isInvalidFor(CHECKER, "a holds it");
  }

  @Test
  void aHolderMayLeaveEarly() {
    var left = then(taken(), 1.5, "nobody a 2", 7);
    then(left, 1.6, "b 0", 8).isValidFor(CHECKER);
    // A release by another client does not end this holder's tenure.
    var other = then(taken(), 1.5, "nobody c 0", 7);
    then(other, 1.6, "b 0", 8).isInvalidFor(CHECKER, "b holds it");
  }

  @Test
  void anAnswerThatComesTooLateMakesNoHolder() {
    var history = taken();
    int asked = history.at(4).ask(new ApiStep.Update(KEY, 6, "a 2"));
    history.at(6.5).answer(asked, new Outcome.Written(7));
    then(history, 6.6, "b 0", 8).isValidFor(CHECKER);
  }

  @Test
  void whatHasNoGoodAnswerMakesNoHolder() {
    taken()
        .call(new ApiStep.Update(KEY, 6, "b 0"), new Outcome.Failed("409"))
        .call(new ApiStep.Update(KEY, 6, "b 1"), new Outcome.Unknown("503"))
        .isUndecidedFor(CHECKER);
  }
}
