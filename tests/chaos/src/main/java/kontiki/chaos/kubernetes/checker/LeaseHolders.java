package kontiki.chaos.kubernetes.checker;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import kontiki.chaos.checker.Checker;
import kontiki.chaos.checker.Verdict;
import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.Call;
import kontiki.chaos.history.History;
import kontiki.chaos.history.Operation;
import kontiki.chaos.history.Outcome;

/**
 * Checks that a Lease never has two holders at once. A client that writes its name to a Lease holds
 * it from the response until the renew deadline, measured from when the request was sent, or until
 * it sends a release. The value of a Lease starts with the holder's name.
 */
public final class LeaseHolders implements Checker {
  /** The key prefix of Leases. */
  public static final String LEASES = "leases/";

  /** Replaces the holder's name after the Lease is released. */
  public static final String NOBODY = "nobody";

  private final long deadlineNanos;

  /**
   * @param renewDeadline the renew deadline of the clients that recorded the history
   */
  public LeaseHolders(Duration renewDeadline) {
    this.deadlineNanos = renewDeadline.toNanos();
  }

  @Override
  public String name() {
    return "leases";
  }

  /** The interval in which one acknowledged write allows its client to act as the holder. */
  private record Claim(String holder, long fromNanos, long untilNanos, long line) {}

  @Override
  public Verdict check(History history) {
    var claims = new TreeMap<String, List<Claim>>();
    for (var call : history.calls()) {
      if (call.operation() instanceof Operation.Api api && api.key().startsWith(LEASES)) {
        claims.computeIfAbsent(api.key(), _ -> new ArrayList<>());
        claim(history, call, api.step(), claims.get(api.key()));
      }
    }
    var problems = new ArrayList<String>();
    int holders = 0;
    int changes = 0;
    for (var lease : claims.entrySet()) {
      var sorted = new ArrayList<>(lease.getValue());
      sorted.sort(Comparator.comparingLong(Claim::fromNanos));
      overlaps(lease.getKey(), sorted, problems);
      holders += (int) sorted.stream().map(Claim::holder).distinct().count();
      changes += changes(sorted);
    }
    if (!problems.isEmpty()) {
      return new Verdict.Invalid(name(), problems.size() + " times two holders", problems);
    }
    if (changes == 0) {
      return new Verdict.Undecided(name(), "no lease went from one holder to another");
    }
    return new Verdict.Valid(
        name(),
        "%d leases, %d holders, %d changes of hands".formatted(claims.size(), holders, changes));
  }

  private void claim(History history, Call call, ApiStep step, List<Claim> claims) {
    String holder =
        switch (step) {
          case ApiStep.Create create -> holder(create.value());
          case ApiStep.Update update -> holder(update.value());
          case ApiStep.Get _, ApiStep.Delete _, ApiStep.List _, ApiStep.Settle _, ApiStep.Ask _ ->
              "";
        };
    if (holder.isEmpty()) {
      return;
    }
    long asked = history.events().get((int) call.invoked()).nanos();
    if (holder.equals(NOBODY)) {
      // The client stopped acting as holder before it sent the release, whatever the outcome.
      endWith(asked, giver(step), claims);
    } else if (call.outcome() instanceof Outcome.Written) {
      long answered = history.events().get((int) call.returned()).nanos();
      if (answered < asked + deadlineNanos) {
        claims.add(new Claim(holder, answered, asked + deadlineNanos, call.returned() + 1));
      }
    }
  }

  private static String holder(String value) {
    return value.split(" ", 2)[0];
  }

  /** Returns the releasing holder, whose name follows {@link #NOBODY} in the value. */
  private static String giver(ApiStep step) {
    return step instanceof ApiStep.Update update ? update.value().split(" ", 3)[1] : "";
  }

  private static void endWith(long nanos, String holder, List<Claim> claims) {
    claims.replaceAll(each ->
        each.holder.equals(holder) && each.untilNanos > nanos
            ? new Claim(holder, each.fromNanos, Math.max(each.fromNanos, nanos), each.line)
            : each);
  }

  private static void overlaps(String lease, List<Claim> sorted, List<String> problems) {
    Map<String, Claim> last = new HashMap<>();
    for (var claim : sorted) {
      for (var other : last.values()) {
        if (!other.holder.equals(claim.holder) && claim.fromNanos < other.untilNanos) {
          problems.add(
              "%s: %s holds it from line %d on, %s for %d ms more by line %d"
                  .formatted(
                      lease,
                      claim.holder,
                      claim.line,
                      other.holder,
                      (other.untilNanos - claim.fromNanos) / 1_000_000,
                      other.line));
        }
      }
      last.merge(claim.holder, claim, (old, now) -> old.untilNanos > now.untilNanos ? old : now);
    }
  }

  private static int changes(List<Claim> sorted) {
    int changes = 0;
    for (int i = 1; i < sorted.size(); i++) {
      changes += sorted.get(i).holder.equals(sorted.get(i - 1).holder) ? 0 : 1;
    }
    return changes;
  }
}
