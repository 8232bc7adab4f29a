package kontiki.chaos;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import kontiki.chaos.checker.Bank;
import kontiki.chaos.checker.Checker;
import kontiki.chaos.checker.EnoughWork;
import kontiki.chaos.checker.Linearizability;
import kontiki.chaos.checker.Locks;
import kontiki.chaos.checker.LostWrites;
import kontiki.chaos.checker.RevisionModel;
import kontiki.chaos.checker.RevisionOrder;
import kontiki.chaos.checker.Transactions;
import kontiki.chaos.checker.Verdict;
import kontiki.chaos.checker.WatchOrder;
import kontiki.chaos.history.Call;
import kontiki.chaos.history.History;
import kontiki.chaos.history.Operation;
import kontiki.chaos.kubernetes.ClusterPromises;
import kontiki.chaos.kubernetes.checker.ApiObjects;

/** Runs every checker that applies to the operations in a history. */
final class Judgement {
  private Judgement() {}

  static List<Verdict> of(History history, InstantSource clock) {
    List<Checker> checkers = new ArrayList<>();
    var operations = history.calls().stream().map(Call::operation).toList();
    if (operations.stream().anyMatch(Operation::isOfRegister)) {
      checkers.add(
          new Linearizability<>(new RevisionModel(), clock, Linearizability.Limits.DEFAULT));
      checkers.add(new LostWrites());
      checkers.add(new WatchOrder());
    }
    if (operations.stream()
        .anyMatch(each -> each instanceof Operation.Transaction t && !t.isOfBank())) {
      checkers.add(new Transactions());
    }
    if (operations.stream()
        .anyMatch(each -> each instanceof Operation.Transaction t && t.isOfBank())) {
      checkers.add(new Bank());
    }
    if (operations.stream().anyMatch(Operation.Lock.class::isInstance)) {
      checkers.add(new Locks());
    }
    if (ClusterPromises.areOf(history)) {
      checkers.addAll(ClusterPromises.checkers(history));
    } else {
      if (operations.stream().anyMatch(Operation.Api.class::isInstance)) {
        checkers.add(new ApiObjects());
        checkers.add(new WatchOrder());
      }
      checkers.add(new RevisionOrder());
    }
    checkers.add(new EnoughWork());
    return checkers.stream().map(checker -> checker.check(history)).toList();
  }

  static boolean isValid(List<Verdict> verdicts) {
    return verdicts.stream().allMatch(Verdict.Valid.class::isInstance);
  }

  /**
   * Returns one line that lists the checkers that did not find the history valid, with their
   * reasons.
   */
  static String problems(List<Verdict> verdicts) {
    return verdicts.stream()
        .filter(verdict -> !(verdict instanceof Verdict.Valid))
        .map(verdict -> verdict.checker() + ": " + verdict.summary())
        .collect(Collectors.joining("; "));
  }
}
