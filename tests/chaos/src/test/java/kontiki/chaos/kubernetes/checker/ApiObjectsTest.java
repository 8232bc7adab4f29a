package kontiki.chaos.kubernetes.checker;

import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.Observation;
import kontiki.chaos.history.Outcome;
import org.junit.jupiter.api.Test;

/** Starts from a valid history and injects one violation per test. */
class ApiObjectsTest {
  private static final String KEY = "configmaps/a";
  private static final ApiStep CREATE = new ApiStep.Create(KEY, "1");
  private static final ApiStep UPDATE = new ApiStep.Update(KEY, 5, "2");
  private static final ApiStep DELETE = new ApiStep.Delete(KEY, 6);
  private static final ApiStep GET = new ApiStep.Get(KEY);
  private static final ApiStep LIST = new ApiStep.List("configmaps");
  private static final Outcome DELETED = new Outcome.Deleted(6, new Observation.Present("", 6));
  private static final Outcome NOT_FOUND = new Outcome.Read(0, Observation.ABSENT);
  private static final Outcome REFUSED = new Outcome.Failed("409");
  private static final Outcome UNKNOWN = new Outcome.Unknown("503");

  private static Outcome list(long revision, String objects) {
    return new Outcome.Read(revision, new Observation.Present(objects, revision));
  }

  /**
   * The object is created at revision 5, updated at 6 and deleted at 8; an unrelated object changes
   * at 7.
   */
  private static Recorded good() {
    return new Recorded()
        .call(GET, NOT_FOUND)
        .call(CREATE, new Outcome.Written(5))
        .call(GET, Recorded.read("1", 5))
        .call(CREATE, REFUSED)
        .call(UPDATE, new Outcome.Written(6))
        .call(new ApiStep.Update(KEY, 5, "3"), REFUSED)
        .call(LIST, list(7, "a@6 other@7"))
        .call(DELETE, DELETED)
        .call(GET, NOT_FOUND);
  }

  private static Recorded logged(Recorded history) {
    return history
        .put(5, KEY, "1")
        .put(6, KEY, "2")
        .put(7, "configmaps/other", "")
        .deleted(8, KEY)
        .end(9);
  }

  @Test
  void acceptsWhatCanBeExplained() {
    logged(good()).isValidFor(new ApiObjects());
    new Recorded()
        .call(CREATE, UNKNOWN)
        .call(GET, Recorded.read("1", 5))
        .call(UPDATE, new Outcome.Written(6))
        .call(DELETE, UNKNOWN)
        .put(5, KEY, "1")
        .put(6, KEY, "2")
        .end(9)
        .isValidFor(new ApiObjects());
  }

  @Test
  void findsALostChange() {
    good().put(6, KEY, "2").deleted(8, KEY).end(9).isInvalidFor(new ApiObjects(), "lost");
    good().put(5, KEY, "1").deleted(8, KEY).end(9).isInvalidFor(new ApiObjects(), "lost");
    good().put(5, KEY, "1").put(6, KEY, "2").end(9).isInvalidFor(new ApiObjects(), "lost: Delete");
  }

  @Test
  void findsAChangeOfAnotherVersionThanWasNamed() {
    var late = new ApiStep.Update(KEY, 5, "3");
    new Recorded()
        .call(CREATE, new Outcome.Written(5))
        .call(UPDATE, new Outcome.Written(6))
        .call(late, new Outcome.Written(7))
        .put(5, KEY, "1")
        .put(6, KEY, "2")
        .put(7, KEY, "3")
        .end(9)
        .isInvalidFor(new ApiObjects(), "was written over version 6");
  }

  @Test
  void findsWhatWasRefusedOrNeverAskedFor() {
    logged(good().call(new ApiStep.Create("configmaps/b", "4"), REFUSED))
        .put(9, "configmaps/b", "4")
        .isInvalidFor(new ApiObjects(), "never asked for");
    good()
        .put(5, KEY, "1")
        .put(6, KEY, "2")
        .put(7, "configmaps/other", "")
        .deleted(8, KEY)
        .put(9, KEY, "1")
        .end(9)
        .isInvalidFor(new ApiObjects(), "done twice");
  }

  @Test
  void findsAStaleRead() {
    new Recorded()
        .call(CREATE, new Outcome.Written(5))
        .call(UPDATE, new Outcome.Written(6))
        .call(GET, Recorded.read("1", 5))
        .put(5, KEY, "1")
        .put(6, KEY, "2")
        .end(9)
        .isInvalidFor(new ApiObjects(), "read version 5, but revision 6 was answered");
    new Recorded()
        .call(CREATE, new Outcome.Written(5))
        .call(GET, NOT_FOUND)
        .put(5, KEY, "1")
        .end(9)
        .isInvalidFor(new ApiObjects(), "found no configmaps/a");
    logged(good().call(GET, Recorded.read("9", 6))).isInvalidFor(new ApiObjects(), "never was");
  }

  @Test
  void findsAListOfNoMoment() {
    logged(good().call(LIST, list(8, "a@6 other@7")))
        .isInvalidFor(new ApiObjects(), "listed configmaps at 8, without [], with [a@6]");
    logged(good().call(LIST, list(8, ""))).isInvalidFor(new ApiObjects(), "without [other@7]");
    logged(good().call(LIST, list(7, "a@6 other@7")))
        .isInvalidFor(new ApiObjects(), "but revision 8 was answered");
  }

  @Test
  void saysNothingWithoutTheStoresRecordOrChanges() {
    good().put(5, KEY, "1").isUndecidedFor(new ApiObjects());
    new Recorded().call(CREATE, UNKNOWN).end(9).isUndecidedFor(new ApiObjects());
  }
}
