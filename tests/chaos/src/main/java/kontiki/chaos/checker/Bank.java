package kontiki.chaos.checker;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import kontiki.chaos.history.Call;
import kontiki.chaos.history.History;
import kontiki.chaos.history.Observation;
import kontiki.chaos.history.Operation;
import kontiki.chaos.history.Outcome;
import kontiki.chaos.history.Step;

/**
 * Checks that every read of all accounts adds up to the initial deposit: transfers are atomic, and
 * none overwrites another.
 */
public final class Bank implements Checker {

  @Override
  public String name() {
    return "bank";
  }

  @Override
  public Verdict check(History history) {
    var calls =
        history.calls().stream()
            .filter(call -> call.outcome() instanceof Outcome.Transacted)
            .filter(
                call -> call.operation() instanceof Operation.Transaction each && each.isOfBank())
            .toList();
    var deposit = calls.stream().filter(call -> paidIn(call) != 0).findFirst();
    if (deposit.isEmpty()) {
      return new Verdict.Undecided(name(), "nobody paid anything in");
    }
    long total = paidIn(deposit.get());
    var accounts = accounts(calls);
    var problems = new ArrayList<String>();
    int reads = 0;
    for (var call : calls) {
      if (deposit.get().precedes(call) && balances(call).containsAll(accounts)) {
        reads++;
        long found =
            ((Outcome.Transacted) call.outcome()).found().stream().mapToLong(Bank::balance).sum();
        if (found != total) {
          problems.add(
              "a total of %d, not %d: %s".formatted(found, total, Transactions.show(call)));
        }
      }
    }
    if (!problems.isEmpty()) {
      return new Verdict.Invalid(name(), problems.size() + " of " + reads + " totals", problems);
    }
    return reads == 0
        ? new Verdict.Undecided(name(), "nobody read all accounts")
        : new Verdict.Valid(name(), "a total of " + total + " in " + reads + " reads");
  }

  /** Returns how much a transaction changes the total; 0 for a transfer. */
  private static long paidIn(Call call) {
    return Lists.steps(call).stream()
        .mapToLong(step -> step instanceof Step.Add add ? add.amount() : 0)
        .sum();
  }

  private static Set<String> accounts(List<Call> calls) {
    var accounts = new HashSet<String>();
    for (var call : calls) {
      for (var step : Lists.steps(call)) {
        if (step instanceof Step.Add) {
          accounts.add(step.key());
        }
      }
    }
    return accounts;
  }

  private static Set<String> balances(Call call) {
    var keys = new HashSet<String>();
    for (var step : Lists.steps(call)) {
      if (step instanceof Step.Balance) {
        keys.add(step.key());
      }
    }
    return keys;
  }

  private static long balance(Observation found) {
    return found instanceof Observation.Present present ? Long.parseLong(present.value()) : 0;
  }
}
