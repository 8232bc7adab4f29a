package kontiki.chaos.kubernetes.checker;

import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.KeyObservation;
import kontiki.chaos.history.OperationOutcome;
import org.junit.jupiter.api.Test;

/** Starts from a valid history and injects one violation per test. */
class ApiObjectCheckerTest {
  private static final String KEY = "configmaps/a";
  private static final ApiStep CREATE = new ApiStep.Create(KEY, "1");
  private static final ApiStep UPDATE = new ApiStep.Update(KEY, 5, "2");
  private static final ApiStep DELETE = new ApiStep.Delete(KEY, 6);
  private static final ApiStep GET = new ApiStep.Get(KEY);
  private static final ApiStep LIST = new ApiStep.List("configmaps");
  private static final OperationOutcome DELETED =
      new OperationOutcome.Deleted(6, new KeyObservation.Present("", 6));
  private static final OperationOutcome NOT_FOUND =
      new OperationOutcome.Read(0, KeyObservation.ABSENT);
  private static final OperationOutcome REFUSED = new OperationOutcome.Failed("409");
  private static final OperationOutcome UNKNOWN = new OperationOutcome.Unknown("503");

  private static OperationOutcome list(long revision, String objects) {
    return new OperationOutcome.Read(revision, new KeyObservation.Present(objects, revision));
  }

  /**
   * The object is created at revision 5, updated at 6 and deleted at 8; an unrelated object changes
   * at 7.
   */
  private static HistoryBuilder validHistory() {
    return new HistoryBuilder()
        .call(GET, NOT_FOUND)
        .call(CREATE, new OperationOutcome.Written(5))
        .call(GET, HistoryBuilder.read("1", 5))
        .call(CREATE, REFUSED)
        .call(UPDATE, new OperationOutcome.Written(6))
        .call(new ApiStep.Update(KEY, 5, "3"), REFUSED)
        .call(LIST, list(7, "a@6 other@7"))
        .call(DELETE, DELETED)
        .call(GET, NOT_FOUND);
  }

  private static HistoryBuilder logged(HistoryBuilder history) {
    return history
        .put(5, KEY, "1")
        .put(6, KEY, "2")
        .put(7, "configmaps/other", "")
        .deleted(8, KEY)
        .end(9);
  }

  @Test
  void acceptsConsistentHistory() {
    logged(validHistory()).isValidFor(new ApiObjectChecker());
    new HistoryBuilder()
        .call(CREATE, UNKNOWN)
        .call(GET, HistoryBuilder.read("1", 5))
        .call(UPDATE, new OperationOutcome.Written(6))
        .call(DELETE, UNKNOWN)
        .put(5, KEY, "1")
        .put(6, KEY, "2")
        .end(9)
        .isValidFor(new ApiObjectChecker());
  }

  @Test
  void detectsLostChange() {
    validHistory()
        .put(6, KEY, "2")
        .deleted(8, KEY)
        .end(9)
        .isInvalidFor(new ApiObjectChecker(), "lost");
    validHistory()
        .put(5, KEY, "1")
        .deleted(8, KEY)
        .end(9)
        .isInvalidFor(new ApiObjectChecker(), "lost");
    validHistory()
        .put(5, KEY, "1")
        .put(6, KEY, "2")
        .end(9)
        .isInvalidFor(new ApiObjectChecker(), "lost: Delete");
  }

  @Test
  void detectsUpdateOverWrongVersion() {
    var late = new ApiStep.Update(KEY, 5, "3");
    new HistoryBuilder()
        .call(CREATE, new OperationOutcome.Written(5))
        .call(UPDATE, new OperationOutcome.Written(6))
        .call(late, new OperationOutcome.Written(7))
        .put(5, KEY, "1")
        .put(6, KEY, "2")
        .put(7, KEY, "3")
        .end(9)
        .isInvalidFor(new ApiObjectChecker(), "was written over version 6");
  }

  @Test
  void detectsRejectedOrUnrequestedChange() {
    logged(validHistory().call(new ApiStep.Create("configmaps/b", "4"), REFUSED))
        .put(9, "configmaps/b", "4")
        .isInvalidFor(new ApiObjectChecker(), "never requested");
    validHistory()
        .put(5, KEY, "1")
        .put(6, KEY, "2")
        .put(7, "configmaps/other", "")
        .deleted(8, KEY)
        .put(9, KEY, "1")
        .end(9)
        .isInvalidFor(new ApiObjectChecker(), "applied twice");
  }

  @Test
  void detectsStaleRead() {
    new HistoryBuilder()
        .call(CREATE, new OperationOutcome.Written(5))
        .call(UPDATE, new OperationOutcome.Written(6))
        .call(GET, HistoryBuilder.read("1", 5))
        .put(5, KEY, "1")
        .put(6, KEY, "2")
        .end(9)
        .isInvalidFor(new ApiObjectChecker(), "read version 5, but revision 6 was returned");
    new HistoryBuilder()
        .call(CREATE, new OperationOutcome.Written(5))
        .call(GET, NOT_FOUND)
        .put(5, KEY, "1")
        .end(9)
        .isInvalidFor(new ApiObjectChecker(), "found no configmaps/a");
    logged(validHistory().call(GET, HistoryBuilder.read("9", 6)))
        .isInvalidFor(new ApiObjectChecker(), "never written");
  }

  @Test
  void detectsInconsistentList() {
    logged(validHistory().call(LIST, list(8, "a@6 other@7")))
        .isInvalidFor(new ApiObjectChecker(), "listed configmaps at 8, without [], with [a@6]");
    logged(validHistory().call(LIST, list(8, "")))
        .isInvalidFor(new ApiObjectChecker(), "without [other@7]");
    logged(validHistory().call(LIST, list(7, "a@6 other@7")))
        .isInvalidFor(new ApiObjectChecker(), "but revision 8 was returned");
  }

  @Test
  void isUndecidedWithoutChangeLogOrChanges() {
    validHistory().put(5, KEY, "1").isUndecidedFor(new ApiObjectChecker());
    new HistoryBuilder().call(CREATE, UNKNOWN).end(9).isUndecidedFor(new ApiObjectChecker());
  }
}
