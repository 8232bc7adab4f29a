package kontiki.chaos.checker;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.HistoryCall;
import kontiki.chaos.history.OperationOutcome;
import kontiki.chaos.history.RunHistory;
import kontiki.chaos.history.TransactionStep;

/**
 * Checks that every read of all accounts adds up to the initial deposit: transfers are atomic, and
 * none overwrites another.
 */
public final class BankChecker implements HistoryChecker {

  @Override
  public String name() {
    return "bank";
  }

  @Override
  public CheckerVerdict check(RunHistory history) {
    var calls =
        history.calls().stream()
            .filter(call -> call.outcome() instanceof OperationOutcome.Transacted)
            .filter(call ->
                call.operation() instanceof ClientOperation.Transaction each
                    && each.isBankTransaction())
            .toList();
    var deposit = calls.stream().filter(call -> netDeposit(call) != 0).findFirst();
    if (deposit.isEmpty()) {
      return new CheckerVerdict.Undecided(name(), "no deposit was acknowledged");
    }
    long total = netDeposit(deposit.get());
    var accounts = new HashSet<String>();
    calls.forEach(call -> accounts.addAll(keys(call, TransactionStep.Add.class)));
    var problems = new ArrayList<String>();
    int reads = 0;
    for (var call : calls) {
      if (deposit.get().precedes(call)
          && keys(call, TransactionStep.Balance.class).containsAll(accounts)) {
        reads++;
        long found =
            call.outcome().foundValues().stream()
                .mapToLong(balance -> Long.parseLong(balance.value()))
                .sum();
        if (found != total) {
          problems.add(
              "a total of %d, not %d: %s"
                  .formatted(found, total, SerializabilityChecker.describe(call)));
        }
      }
    }
    if (!problems.isEmpty()) {
      return new CheckerVerdict.Invalid(
          name(), problems.size() + " of " + reads + " totals", problems);
    }
    return reads == 0
        ? new CheckerVerdict.Undecided(name(), "no read covered all accounts")
        : new CheckerVerdict.Valid(name(), "a total of " + total + " in " + reads + " reads");
  }

  /** Returns how much a transaction changes the total; 0 for a transfer. */
  private static long netDeposit(HistoryCall call) {
    return ListAppendAnalysis.steps(call).stream()
        .mapToLong(step -> step instanceof TransactionStep.Add add ? add.amount() : 0)
        .sum();
  }

  private static Set<String> keys(HistoryCall call, Class<? extends TransactionStep> kind) {
    return ListAppendAnalysis.steps(call).stream()
        .filter(kind::isInstance)
        .map(TransactionStep::key)
        .collect(Collectors.toSet());
  }
}
