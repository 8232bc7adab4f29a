package kontiki.chaos.checker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import kontiki.chaos.history.Event;
import kontiki.chaos.history.History;
import kontiki.chaos.history.LockStep;
import kontiki.chaos.history.Observation;
import kontiki.chaos.history.Operation;
import kontiki.chaos.history.Outcome;
import org.junit.jupiter.api.Test;

/**
 * Uses two clients, with leases 1 and 2 and fencing tokens 10 and 11, and one injected violation
 * per test.
 */
class LocksTest {
  private static final long SECOND = 1_000_000_000;

  private final List<Event> events = new ArrayList<>();
  private int process;

  @Test
  void acceptsOneOwnerAfterTheOther() {
    granted(0, 1);
    ask(10, 1, 10);
    write(1, 10, "a", 12, Observation.ABSENT);
    ask(13, 1, 10);
    call(5 * SECOND, 5 * SECOND, new LockStep.KeepAlive("l", 1), new Outcome.Leased(13, 1, 0));
    write(2, 11, "b", 14, new Observation.Present("a", 12));
    assertThat(check()).isEqualTo(new Verdict.Valid("locks", "2 writes of 2 owners"));
  }

  @Test
  void rejectsAnEarlierOwnerThatWritesOn() {
    write(1, 10, "a", 12, Observation.ABSENT);
    write(2, 11, "b", 14, new Observation.Present("a", 12));
    write(1, 10, "c", 15, new Observation.Present("b", 14));
    assertFound("two owners at once: fence 11 at revision 14");
  }

  @Test
  void rejectsAnUnansweredWriteOfAnEarlierOwnerThatIsSeen() {
    write(2, 11, "b", 14, Observation.ABSENT);
    call(0, 0, new LockStep.Write("l", 1, 10, "late"), new Outcome.Unknown("timeout"));
    assertThat(check()).isInstanceOf(Verdict.Valid.class);
    write(2, 11, "d", 16, new Observation.Present("late", 15));
    assertFound("two owners at once: fence 11 at revision 14");
  }

  @Test
  void rejectsTwoOwnersAtOneRevision() {
    write(1, 10, "a", 12, Observation.ABSENT);
    ask(14, 1, 10);
    ask(14, 2, 11);
    assertFound("two owners at once");
  }

  @Test
  void rejectsALeaseThatEndsEarly() {
    write(1, 10, "a", 12, Observation.ABSENT);
    granted(0, 1);
    call(SECOND, 3 * SECOND / 2, new LockStep.KeepAlive("l", 1), new Outcome.Leased(12, 1, 2));
    var late = new Outcome.Refused(13, Observation.ABSENT);
    call(2 * SECOND, 3 * SECOND, new LockStep.Write("l", 1, 10, "b"), late);
    assertThat(check())
        .as("two seconds after the keep-alive was sent")
        .isInstanceOf(Verdict.Valid.class);
    call(2 * SECOND, 3 * SECOND - 5_000_000, new LockStep.Write("l", 1, 10, "c"), late);
    assertFound("a lease ended 5 ms early");
  }

  @Test
  void aRevokedLeaseMayEndAtOnce() {
    write(1, 10, "a", 12, Observation.ABSENT);
    granted(0, 1);
    call(1, 2, new LockStep.Revoke("l", 1), new Outcome.Unknown("timeout"));
    call(3, 4, new LockStep.KeepAlive("l", 1), new Outcome.Leased(13, 1, 0));
    assertThat(check()).isInstanceOf(Verdict.Valid.class);
    events.addAll(2, List.of(events.removeLast(), events.removeLast()).reversed());
    assertFound("a lease ended");
  }

  @Test
  void rejectsAnOwnerThatNobodyKeepsAlive() {
    write(1, 10, "a", 12, Observation.ABSENT);
    var owner = new Outcome.Read(13, new Observation.Present("1", 10));
    call(0, 1, new LockStep.Look("l"), owner);
    call(60 * SECOND, 60 * SECOND, new LockStep.Look("l"), owner);
    assertThat(check()).isInstanceOf(Verdict.Valid.class);
    call(61 * SECOND, 61 * SECOND, new LockStep.Look("l"), owner);
    assertFound("a lease goes on 61 s after the last client left");
  }

  @Test
  void withoutAWriteNothingIsDecided() {
    granted(0, 1);
    assertThat(check()).isInstanceOf(Verdict.Undecided.class);
  }

  private Verdict check() {
    return new Locks().check(new History(events));
  }

  private void assertFound(String problem) {
    assertThat(check()).isInstanceOf(Verdict.Invalid.class);
    assertThat(((Verdict.Invalid) check()).evidence())
        .anySatisfy(line -> assertThat(line).startsWith(problem));
  }

  private void granted(long nanos, long lease) {
    call(nanos, nanos + 1, new LockStep.Grant("l", 2), new Outcome.Leased(9, lease, 2));
  }

  private void ask(long revision, long owner, long fence) {
    var found = new Observation.Present(Long.toString(owner), fence);
    call(0, 0, new LockStep.Ask("l", 2), new Outcome.Read(revision, found));
  }

  private void write(long lease, long fence, String value, long revision, Observation before) {
    call(
        0,
        0,
        new LockStep.Write("l", lease, fence, value),
        new Outcome.Transacted(revision, List.of(before)));
  }

  private void call(long sent, long answered, LockStep step, Outcome outcome) {
    events.add(new Event.Invoked(sent, ++process, new Operation.Lock(step)));
    events.add(new Event.Returned(answered, process, outcome));
  }
}
