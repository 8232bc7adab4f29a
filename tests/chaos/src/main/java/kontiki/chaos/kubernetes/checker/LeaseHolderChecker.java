package kontiki.chaos.kubernetes.checker;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import kontiki.chaos.checker.CheckerVerdict;
import kontiki.chaos.checker.HistoryChecker;
import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.HistoryCall;
import kontiki.chaos.history.OperationOutcome;
import kontiki.chaos.history.RunHistory;

/**
 * Checks that a Lease never has two holders at once. A client that writes its name to a Lease holds
 * it from the response until the renew deadline, measured from when the request was sent, or until
 * it sends a release. The value of a Lease starts with the holder's name.
 */
public final class LeaseHolderChecker implements HistoryChecker {
  /** The key prefix of Leases. */
  public static final String LEASES = "leases/";

  /** Replaces the holder's name after the Lease is released. */
  public static final String NO_HOLDER = "nobody";

  private final long deadlineNanos;

  /** The renew deadline is that of the clients that recorded the history. */
  public LeaseHolderChecker(Duration renewDeadline) {
    this.deadlineNanos = renewDeadline.toNanos();
  }

  @Override
  public String name() {
    return "leases";
  }

  /** The interval in which one acknowledged write allows its client to act as the holder. */
  private record Tenure(String holder, long fromNanos, long untilNanos, long line) {}

  @Override
  public CheckerVerdict check(RunHistory history) {
    var tenures = new TreeMap<String, List<Tenure>>();
    for (var call : history.calls()) {
      if (call.operation() instanceof ClientOperation.Api api && api.key().startsWith(LEASES)) {
        tenures.computeIfAbsent(api.key(), _ -> new ArrayList<>());
        addTenure(history, call, api.step(), tenures.get(api.key()));
      }
    }
    var problems = new ArrayList<String>();
    int holders = 0;
    int changes = 0;
    for (var lease : tenures.entrySet()) {
      var sorted = new ArrayList<>(lease.getValue());
      sorted.sort(Comparator.comparingLong(Tenure::fromNanos));
      checkOverlaps(lease.getKey(), sorted, problems);
      holders += (int) sorted.stream().map(Tenure::holder).distinct().count();
      changes += changes(sorted);
    }
    if (!problems.isEmpty()) {
      return new CheckerVerdict.Invalid(name(), problems.size() + " times two holders", problems);
    }
    if (changes == 0) {
      return new CheckerVerdict.Undecided(name(), "no lease changed its holder");
    }
    return new CheckerVerdict.Valid(
        name(),
        "%d leases, %d holders, %d holder changes".formatted(tenures.size(), holders, changes));
  }

  private void addTenure(RunHistory history, HistoryCall call, ApiStep step, List<Tenure> tenures) {
    String holder =
        switch (step) {
          case ApiStep.Create create -> holder(create.value());
          case ApiStep.Update update -> holder(update.value());
          case ApiStep.Get _,
              ApiStep.Delete _,
              ApiStep.List _,
              ApiStep.Settle _,
              ApiStep.Ask _,
              ApiStep.Recover _ ->
              "";
        };
    if (holder.isEmpty()) {
      return;
    }
    long sent = history.events().get((int) call.invoked()).nanos();
    if (holder.equals(NO_HOLDER)) {
      // The client stopped acting as holder before it sent the release, whatever the outcome.
      endTenures(sent, releasingHolder(step), tenures);
    } else if (call.outcome() instanceof OperationOutcome.Written) {
      long acknowledged = history.events().get((int) call.returned()).nanos();
      if (acknowledged < sent + deadlineNanos) {
        tenures.add(new Tenure(holder, acknowledged, sent + deadlineNanos, call.returned() + 1));
      }
    }
  }

  private static String holder(String value) {
    return value.split(" ", 2)[0];
  }

  /** Returns the releasing holder, whose name follows {@link #NO_HOLDER} in the value. */
  private static String releasingHolder(ApiStep step) {
    return step instanceof ApiStep.Update update ? update.value().split(" ", 3)[1] : "";
  }

  private static void endTenures(long nanos, String holder, List<Tenure> tenures) {
    tenures.replaceAll(each ->
        each.holder.equals(holder) && each.untilNanos > nanos
            ? new Tenure(holder, each.fromNanos, Math.max(each.fromNanos, nanos), each.line)
            : each);
  }

  private static void checkOverlaps(String lease, List<Tenure> sorted, List<String> problems) {
    Map<String, Tenure> last = new HashMap<>();
    for (var tenure : sorted) {
      for (var other : last.values()) {
        if (!other.holder.equals(tenure.holder) && tenure.fromNanos < other.untilNanos) {
          problems.add(
              "%s: %s holds it from line %d on, %s for %d ms more by line %d"
                  .formatted(
                      lease,
                      tenure.holder,
                      tenure.line,
                      other.holder,
                      (other.untilNanos - tenure.fromNanos) / 1_000_000,
                      other.line));
        }
      }
      last.merge(tenure.holder, tenure, (old, now) -> old.untilNanos > now.untilNanos ? old : now);
    }
  }

  private static int changes(List<Tenure> sorted) {
    int changes = 0;
    for (int i = 1; i < sorted.size(); i++) {
      changes += sorted.get(i).holder.equals(sorted.get(i - 1).holder) ? 0 : 1;
    }
    return changes;
  }
}
