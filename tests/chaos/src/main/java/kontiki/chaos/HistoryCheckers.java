package kontiki.chaos;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import kontiki.chaos.checker.BankChecker;
import kontiki.chaos.checker.CheckerVerdict;
import kontiki.chaos.checker.HistoryChecker;
import kontiki.chaos.checker.LinearizabilityChecker;
import kontiki.chaos.checker.LockChecker;
import kontiki.chaos.checker.LostWriteChecker;
import kontiki.chaos.checker.MinimumWorkChecker;
import kontiki.chaos.checker.RevisionModel;
import kontiki.chaos.checker.RevisionOrderChecker;
import kontiki.chaos.checker.SerializabilityChecker;
import kontiki.chaos.checker.WatchDeliveryChecker;
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.HistoryCall;
import kontiki.chaos.history.RunHistory;
import kontiki.chaos.kubernetes.ClusterCheckers;
import kontiki.chaos.kubernetes.checker.ApiObjectChecker;

/** Runs every checker that applies to the operations in a history. */
final class HistoryCheckers {
  private HistoryCheckers() {}

  static List<CheckerVerdict> check(RunHistory history) {
    List<HistoryChecker> checkers = new ArrayList<>();
    var operations = history.calls().stream().map(HistoryCall::operation).toList();
    if (operations.stream().anyMatch(ClientOperation::isRegisterOperation)) {
      checkers.add(
          new LinearizabilityChecker<>(
              new RevisionModel(), InstantSource.system(), LinearizabilityChecker.Limits.DEFAULT));
      checkers.add(new LostWriteChecker());
      checkers.add(new WatchDeliveryChecker());
    }
    if (operations.stream()
        .anyMatch(
            each -> each instanceof ClientOperation.Transaction t && !t.isBankTransaction())) {
      checkers.add(new SerializabilityChecker());
    }
    if (operations.stream()
        .anyMatch(each -> each instanceof ClientOperation.Transaction t && t.isBankTransaction())) {
      checkers.add(new BankChecker());
    }
    if (operations.stream().anyMatch(ClientOperation.Lock.class::isInstance)) {
      checkers.add(new LockChecker());
    }
    if (ClusterCheckers.appliesTo(history)) {
      checkers.addAll(ClusterCheckers.checkers(history));
    } else {
      if (operations.stream().anyMatch(ClientOperation.Api.class::isInstance)) {
        checkers.add(new ApiObjectChecker());
        checkers.add(new WatchDeliveryChecker());
      }
      checkers.add(new RevisionOrderChecker());
    }
    checkers.add(new MinimumWorkChecker());
    return checkers.stream().map(checker -> checker.check(history)).toList();
  }

  static boolean isValid(List<CheckerVerdict> verdicts) {
    return verdicts.stream().allMatch(CheckerVerdict.Valid.class::isInstance);
  }

  /** Lists on one line the checkers that did not find the history valid, with their reasons. */
  static String problems(List<CheckerVerdict> verdicts) {
    return verdicts.stream()
        .filter(verdict -> !(verdict instanceof CheckerVerdict.Valid))
        .map(verdict -> verdict.checker() + ": " + verdict.summary())
        .collect(Collectors.joining("; "));
  }
}
