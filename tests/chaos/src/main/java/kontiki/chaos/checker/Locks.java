package kontiki.chaos.checker;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import kontiki.chaos.history.Call;
import kontiki.chaos.history.History;
import kontiki.chaos.history.LockStep;
import kontiki.chaos.history.Observation;
import kontiki.chaos.history.Operation;
import kontiki.chaos.history.Outcome;

/**
 * Checks locks and their leases. A lock has one owner at a time: once a later owner is observed, no
 * earlier one holds the lock or writes the guarded key. Unless it is revoked, a lease lasts at
 * least its TTL, measured on the client's clock from when the last acknowledged grant or keep-alive
 * was sent. A lease that is not kept alive must eventually expire and release the lock.
 */
public final class Locks implements Checker {

  /**
   * The longest that a lease of a few seconds may last without keep-alives, even on a busy host.
   */
  public static final Duration LONGEST_LEFT = Duration.ofSeconds(60);

  /** Records that the owner with this fencing token held the lock at this revision. */
  private record Owned(long revision, long fence, Call by) {}

  /**
   * The earliest time, in nanoseconds of the run, at which a lease may expire, and the call that
   * established it.
   */
  private record Promise(long nanos, Call by) {}

  @Override
  public String name() {
    return "locks";
  }

  @Override
  public Verdict check(History history) {
    var calls =
        history.calls().stream()
            .filter(call -> call.operation() instanceof Operation.Lock)
            .toList();
    var problems = new ArrayList<String>();
    var owned = owned(calls);
    owned.values().forEach(each -> succession(each, problems));
    early(history, calls, problems);
    left(history, calls, problems);
    if (!problems.isEmpty()) {
      return new Verdict.Invalid(name(), problems.size() + " broken promises", problems);
    }
    long writes = calls.stream().filter(c -> c.outcome() instanceof Outcome.Transacted).count();
    if (writes == 0) {
      return new Verdict.Undecided(name(), "no owner of a lock wrote anything");
    }
    long owners =
        owned.values().stream().flatMap(List::stream).map(Owned::fence).distinct().count();
    return new Verdict.Valid(name(), writes + " writes of " + owners + " owners");
  }

  private static LockStep step(Call call) {
    return ((Operation.Lock) call.operation()).step();
  }

  private static Map<String, List<Owned>> owned(List<Call> calls) {
    var fences = new HashMap<String, Long>();
    for (var call : calls) {
      if (step(call) instanceof LockStep.Write write) {
        fences.put(write.value(), write.fence());
      }
    }
    var owned = new TreeMap<String, List<Owned>>();
    for (var call : calls) {
      var ofLock = owned.computeIfAbsent(step(call).lock(), _ -> new ArrayList<>());
      if (step(call) instanceof LockStep.Write write
          && call.outcome() instanceof Outcome.Transacted done) {
        ofLock.add(new Owned(done.revision(), write.fence(), call));
        for (var found : done.found()) {
          if (found instanceof Observation.Present before) {
            // A value that no client wrote has no fencing token and cannot be ordered: 0 is always
            // too low.
            long fence = fences.getOrDefault(before.value(), 0L);
            ofLock.add(new Owned(before.modRevision(), fence, call));
          }
        }
      } else if (call.outcome() instanceof Outcome.Read read
          && read.found() instanceof Observation.Present owner) {
        ofLock.add(new Owned(read.revision(), owner.modRevision(), call));
      }
    }
    return owned;
  }

  private static void succession(List<Owned> owned, List<String> problems) {
    owned.sort(Comparator.comparingLong(Owned::revision).thenComparingLong(Owned::fence));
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
                    show(before.by),
                    each.fence,
                    each.revision,
                    show(each.by)));
      }
    }
  }

  private static void early(History history, List<Call> calls, List<String> problems) {
    var promises = new HashMap<Long, Promise>();
    for (var call : calls) {
      if (call.outcome() instanceof Outcome.Leased leased && leased.ttlSeconds() > 0) {
        long sent = history.events().get((int) call.invoked()).nanos();
        long until = sent + TimeUnit.SECONDS.toNanos(leased.ttlSeconds());
        promises.merge(
            leased.lease(), new Promise(until, call), (a, b) -> a.nanos >= b.nanos ? a : b);
      }
    }
    var revoked = new HashMap<Long, Long>();
    for (var call : calls) {
      if (step(call) instanceof LockStep.Revoke revoke) {
        revoked.putIfAbsent(revoke.lease(), call.invoked());
      }
    }
    for (var call : calls) {
      long lease = gone(call);
      var promise = promises.get(lease);
      if (promise != null && revoked.getOrDefault(lease, Call.NEVER) > call.returned()) {
        long seen = history.events().get((int) call.returned()).nanos();
        if (seen < promise.nanos) {
          problems.add(
              "a lease ended %d ms early: %s, after %s"
                  .formatted(
                      TimeUnit.NANOSECONDS.toMillis(promise.nanos - seen),
                      show(call),
                      show(promise.by)));
        }
      }
    }
  }

  private static void left(History history, List<Call> calls, List<String> problems) {
    var first = new HashMap<Observation.Present, Long>();
    for (var call : calls) {
      if (step(call) instanceof LockStep.Look
          && call.outcome() instanceof Outcome.Read read
          && read.found() instanceof Observation.Present owner) {
        long nanos = history.events().get((int) call.invoked()).nanos();
        long lasted = nanos - first.computeIfAbsent(owner, _ -> nanos);
        if (lasted > LONGEST_LEFT.toNanos()) {
          problems.add(
              "a lease goes on %d s after the last client left: %s of %s"
                  .formatted(TimeUnit.NANOSECONDS.toSeconds(lasted), owner, show(call)));
          return;
        }
      }
    }
  }

  /** Returns the lease that this call's response showed to be expired, or 0. */
  private static long gone(Call call) {
    return switch (step(call)) {
      case LockStep.KeepAlive keepAlive ->
          call.outcome() instanceof Outcome.Leased leased && leased.ttlSeconds() <= 0
              ? keepAlive.lease()
              : 0;
      case LockStep.Write write -> call.outcome() instanceof Outcome.Refused ? write.lease() : 0;
      case LockStep.Grant _, LockStep.Ask _, LockStep.Revoke _, LockStep.Look _ -> 0;
    };
  }

  private static String show(Call call) {
    return "line " + (call.returned() + 1) + " " + step(call);
  }
}
