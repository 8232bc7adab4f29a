package kontiki.chaos.checker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.HistoryEvent;
import kontiki.chaos.history.KeyObservation;
import kontiki.chaos.history.LockStep;
import kontiki.chaos.history.OperationOutcome;
import kontiki.chaos.history.RunHistory;
import org.junit.jupiter.api.Test;

/**
 * Uses two clients, with leases 1 and 2 and fencing tokens 10 and 11, and one injected violation
 * per test.
 */
class LockCheckerTest {
  private static final long SECOND = 1_000_000_000;

  private final List<HistoryEvent> events = new ArrayList<>();
  private int process;

  @Test
  void acceptsSuccessiveOwners() {
    granted(0, 1);
    tryLock(10, 1, 10);
    write(1, 10, "a", 12, KeyObservation.ABSENT);
    tryLock(13, 1, 10);
    call(
        5 * SECOND,
        5 * SECOND,
        new LockStep.KeepAlive("l", 1),
        new OperationOutcome.Leased(13, 1, 0));
    write(2, 11, "b", 14, new KeyObservation.Present("a", 12));
    assertThat(check()).isEqualTo(new CheckerVerdict.Valid("locks", "2 writes of 2 owners"));
  }

  @Test
  void rejectsWriteByFormerOwner() {
    write(1, 10, "a", 12, KeyObservation.ABSENT);
    write(2, 11, "b", 14, new KeyObservation.Present("a", 12));
    write(1, 10, "c", 15, new KeyObservation.Present("b", 14));
    assertFound("two owners at once: fence 11 at revision 14");
  }

  @Test
  void rejectsObservedIndeterminateWriteByFormerOwner() {
    write(2, 11, "b", 14, KeyObservation.ABSENT);
    call(0, 0, new LockStep.Write("l", 1, 10, "late"), new OperationOutcome.Unknown("timeout"));
    assertThat(check()).isInstanceOf(CheckerVerdict.Valid.class);
    write(2, 11, "d", 16, new KeyObservation.Present("late", 15));
    assertFound("two owners at once: fence 11 at revision 14");
  }

  @Test
  void rejectsTwoOwnersAtOneRevision() {
    write(1, 10, "a", 12, KeyObservation.ABSENT);
    tryLock(14, 1, 10);
    tryLock(14, 2, 11);
    assertFound("two owners at once");
  }

  @Test
  void rejectsLeaseThatExpiresEarly() {
    write(1, 10, "a", 12, KeyObservation.ABSENT);
    granted(0, 1);
    call(
        SECOND,
        3 * SECOND / 2,
        new LockStep.KeepAlive("l", 1),
        new OperationOutcome.Leased(12, 1, 2));
    var late = new OperationOutcome.Refused(13, KeyObservation.ABSENT);
    call(2 * SECOND, 3 * SECOND, new LockStep.Write("l", 1, 10, "b"), late);
    assertThat(check())
        .as("two seconds after the keep-alive was sent")
        .isInstanceOf(CheckerVerdict.Valid.class);
    call(2 * SECOND, 3 * SECOND - 5_000_000, new LockStep.Write("l", 1, 10, "c"), late);
    assertFound("a lease expired 5 ms early");
  }

  @Test
  void acceptsImmediateExpiryOfRevokedLease() {
    write(1, 10, "a", 12, KeyObservation.ABSENT);
    granted(0, 1);
    call(1, 2, new LockStep.Revoke("l", 1), new OperationOutcome.Unknown("timeout"));
    call(3, 4, new LockStep.KeepAlive("l", 1), new OperationOutcome.Leased(13, 1, 0));
    assertThat(check()).isInstanceOf(CheckerVerdict.Valid.class);
    events.addAll(2, List.of(events.removeLast(), events.removeLast()).reversed());
    assertFound("a lease expired");
  }

  @Test
  void rejectsAbandonedLeaseThatNeverExpires() {
    write(1, 10, "a", 12, KeyObservation.ABSENT);
    var owner = new OperationOutcome.Read(13, new KeyObservation.Present("1", 10));
    call(0, 1, new LockStep.Look("l"), owner);
    call(60 * SECOND, 60 * SECOND, new LockStep.Look("l"), owner);
    assertThat(check()).isInstanceOf(CheckerVerdict.Valid.class);
    call(61 * SECOND, 61 * SECOND, new LockStep.Look("l"), owner);
    assertFound("a lease still exists 61 s after the last client left");
  }

  @Test
  void isUndecidedWithoutWrites() {
    granted(0, 1);
    assertThat(check()).isInstanceOf(CheckerVerdict.Undecided.class);
  }

  private CheckerVerdict check() {
    return new LockChecker().check(new RunHistory(events));
  }

  private void assertFound(String problem) {
    assertThat(check()).isInstanceOf(CheckerVerdict.Invalid.class);
    assertThat(((CheckerVerdict.Invalid) check()).evidence())
        .anySatisfy(line -> assertThat(line).startsWith(problem));
  }

  private void granted(long nanos, long lease) {
    call(nanos, nanos + 1, new LockStep.Grant("l", 2), new OperationOutcome.Leased(9, lease, 2));
  }

  private void tryLock(long revision, long owner, long fence) {
    var found = new KeyObservation.Present(Long.toString(owner), fence);
    call(0, 0, new LockStep.Ask("l", 2), new OperationOutcome.Read(revision, found));
  }

  private void write(long lease, long fence, String value, long revision, KeyObservation before) {
    call(
        0,
        0,
        new LockStep.Write("l", lease, fence, value),
        new OperationOutcome.Transacted(revision, List.of(before)));
  }

  private void call(long sent, long responded, LockStep step, OperationOutcome outcome) {
    events.add(new HistoryEvent.Invoked(sent, ++process, new ClientOperation.Lock(step)));
    events.add(new HistoryEvent.Returned(responded, process, outcome));
  }
}
