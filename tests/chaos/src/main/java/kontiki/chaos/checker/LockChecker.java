package kontiki.chaos.checker;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.HistoryCall;
import kontiki.chaos.history.KeyObservation;
import kontiki.chaos.history.LockStep;
import kontiki.chaos.history.OperationOutcome;
import kontiki.chaos.history.RunHistory;

/**
 * Checks locks and their leases. A lock has one owner at a time: once a later owner is observed, no
 * earlier one holds the lock or writes the guarded key. Unless it is revoked, a lease lasts at
 * least its TTL, measured on the client's clock from when the last acknowledged grant or keep-alive
 * was sent. A lease that is not kept alive must eventually expire and release the lock.
 */
public final class LockChecker implements HistoryChecker {

  /** The longest a lease of a few seconds may last without keep-alives, even on a busy host. */
  public static final Duration MAX_ABANDONED_LEASE_AGE = Duration.ofSeconds(60);

  /** Records that the owner with this fencing token held the lock at this revision. */
  private record Ownership(long revision, long fence, HistoryCall by) {}

  /** A lease's earliest expiry, in nanoseconds of the run, and the call that established it. */
  private record LeaseDeadline(long nanos, HistoryCall by) {}

  @Override
  public String name() {
    return "locks";
  }

  @Override
  public CheckerVerdict check(RunHistory history) {
    var calls =
        history.calls().stream()
            .filter(call -> call.operation() instanceof ClientOperation.Lock)
            .toList();
    var problems = new ArrayList<String>();
    var owned = ownerships(calls);
    owned.values().forEach(each -> checkMutualExclusion(each, problems));
    checkEarlyExpiry(history, calls, problems);
    checkAbandonedLeases(history, calls, problems);
    if (!problems.isEmpty()) {
      return new CheckerVerdict.Invalid(name(), problems.size() + " violations", problems);
    }
    long writes =
        calls.stream().filter(c -> c.outcome() instanceof OperationOutcome.Transacted).count();
    if (writes == 0) {
      return new CheckerVerdict.Undecided(name(), "no owner of a lock wrote anything");
    }
    long owners =
        owned.values().stream().flatMap(List::stream).map(Ownership::fence).distinct().count();
    return new CheckerVerdict.Valid(name(), writes + " writes of " + owners + " owners");
  }

  private static LockStep step(HistoryCall call) {
    return ((ClientOperation.Lock) call.operation()).step();
  }

  private static Map<String, List<Ownership>> ownerships(List<HistoryCall> calls) {
    var fences = new HashMap<String, Long>();
    for (var call : calls) {
      if (step(call) instanceof LockStep.Write write) {
        fences.put(write.value(), write.fence());
      }
    }
    var owned = new TreeMap<String, List<Ownership>>();
    for (var call : calls) {
      var ofLock = owned.computeIfAbsent(step(call).lock(), _ -> new ArrayList<>());
      if (step(call) instanceof LockStep.Write write
          && call.outcome() instanceof OperationOutcome.Transacted done) {
        ofLock.add(new Ownership(done.revision(), write.fence(), call));
        for (var before : done.foundValues()) {
          // A value that no client wrote has no fencing token and cannot be ordered: 0 is always
          // too low.
          long fence = fences.getOrDefault(before.value(), 0L);
          ofLock.add(new Ownership(before.modRevision(), fence, call));
        }
      } else if (call.outcome() instanceof OperationOutcome.Read read
          && read.found() instanceof KeyObservation.Present owner) {
        ofLock.add(new Ownership(read.revision(), owner.modRevision(), call));
      }
    }
    return owned;
  }

  private static void checkMutualExclusion(List<Ownership> owned, List<String> problems) {
    owned.sort(Comparator.comparingLong(Ownership::revision).thenComparingLong(Ownership::fence));
    for (int i = 1; i < owned.size(); i++) {
      var before = owned.get(i - 1);
      var each = owned.get(i);
      if (each.fence < before.fence
          || each.revision == before.revision && each.fence != before.fence) {
        problems.add(
            "two owners at once: fence %d at revision %d (%s), but %d at revision %d (%s)"
                .formatted(
                    before.fence,
                    before.revision,
                    describe(before.by),
                    each.fence,
                    each.revision,
                    describe(each.by)));
      }
    }
  }

  private static void checkEarlyExpiry(
      RunHistory history, List<HistoryCall> calls, List<String> problems) {
    var deadlines = new HashMap<Long, LeaseDeadline>();
    for (var call : calls) {
      if (call.outcome() instanceof OperationOutcome.Leased leased && leased.ttlSeconds() > 0) {
        long sent = history.events().get((int) call.invoked()).nanos();
        long until = sent + TimeUnit.SECONDS.toNanos(leased.ttlSeconds());
        deadlines.merge(
            leased.lease(), new LeaseDeadline(until, call), (a, b) -> a.nanos >= b.nanos ? a : b);
      }
    }
    var revoked = new HashMap<Long, Long>();
    for (var call : calls) {
      if (step(call) instanceof LockStep.Revoke revoke) {
        revoked.putIfAbsent(revoke.lease(), call.invoked());
      }
    }
    for (var call : calls) {
      long lease = expiredLease(call);
      var deadline = deadlines.get(lease);
      if (deadline != null && revoked.getOrDefault(lease, HistoryCall.NEVER) > call.returned()) {
        long seen = history.events().get((int) call.returned()).nanos();
        if (seen < deadline.nanos) {
          problems.add(
              "a lease expired %d ms early: %s, after %s"
                  .formatted(
                      TimeUnit.NANOSECONDS.toMillis(deadline.nanos - seen),
                      describe(call),
                      describe(deadline.by)));
        }
      }
    }
  }

  private static void checkAbandonedLeases(
      RunHistory history, List<HistoryCall> calls, List<String> problems) {
    var first = new HashMap<KeyObservation.Present, Long>();
    for (var call : calls) {
      if (step(call) instanceof LockStep.Look
          && call.outcome() instanceof OperationOutcome.Read read
          && read.found() instanceof KeyObservation.Present owner) {
        long nanos = history.events().get((int) call.invoked()).nanos();
        long lasted = nanos - first.computeIfAbsent(owner, _ -> nanos);
        if (lasted > MAX_ABANDONED_LEASE_AGE.toNanos()) {
          problems.add(
              "a lease still exists %d s after the last client left: %s of %s"
                  .formatted(TimeUnit.NANOSECONDS.toSeconds(lasted), owner, describe(call)));
          return;
        }
      }
    }
  }

  /** Returns the lease that this call's response showed to be expired, or 0. */
  private static long expiredLease(HistoryCall call) {
    return switch (step(call)) {
      case LockStep.KeepAlive keepAlive ->
          call.outcome() instanceof OperationOutcome.Leased leased && leased.ttlSeconds() <= 0
              ? keepAlive.lease()
              : 0;
      case LockStep.Write write ->
          call.outcome() instanceof OperationOutcome.Refused ? write.lease() : 0;
      case LockStep.Grant _, LockStep.Ask _, LockStep.Revoke _, LockStep.Look _ -> 0;
    };
  }

  private static String describe(HistoryCall call) {
    return "line " + (call.returned() + 1) + " " + step(call);
  }
}
