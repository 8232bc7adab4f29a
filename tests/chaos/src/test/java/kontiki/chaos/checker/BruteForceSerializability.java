package kontiki.chaos.checker;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.chaos.history.HistoryCall;
import kontiki.chaos.history.KeyObservation;
import kontiki.chaos.history.OperationOutcome;
import kontiki.chaos.history.TransactionStep;

/**
 * A brute-force reference for {@link SerializabilityChecker}: tries every order that respects real
 * time, with and without each indeterminate transaction. Only for small histories.
 */
final class BruteForceSerializability {

  private BruteForceSerializability() {}

  static boolean isSerializable(List<HistoryCall> calls) {
    var possible =
        calls.stream()
            .filter(call -> !(call.outcome() instanceof OperationOutcome.Failed))
            .toList();
    return extend(Map.of(), possible);
  }

  private static boolean extend(Map<String, String> state, List<HistoryCall> left) {
    if (left.stream().allMatch(call -> call.outcome() instanceof OperationOutcome.Unknown)) {
      return true;
    }
    for (var call : left) {
      if (left.stream().noneMatch(other -> other.precedes(call))) {
        var next = apply(state, call);
        var rest = left.stream().filter(other -> other != call).toList();
        if (next.isPresent() && extend(next.get(), rest)) {
          return true;
        }
      }
    }
    return false;
  }

  private static Optional<Map<String, String>> apply(Map<String, String> before, HistoryCall call) {
    var state = new HashMap<>(before);
    var found = new ArrayList<String>();
    for (var step : ListAppendAnalysis.steps(call)) {
      switch (step) {
        case TransactionStep.Balance _, TransactionStep.Add _ ->
            throw new IllegalStateException("no list: " + step);
        case TransactionStep.Read read -> found.add(state.getOrDefault(read.key(), ""));
        case TransactionStep.Append append ->
            state.merge(append.key(), append.element(), (list, element) -> list + " " + element);
      }
    }
    boolean explains =
        !(call.outcome() instanceof OperationOutcome.Transacted transacted)
            || transacted.found().stream()
                .map(BruteForceSerializability::text)
                .toList()
                .equals(found);
    return explains ? Optional.of(state) : Optional.empty();
  }

  private static String text(KeyObservation observation) {
    return observation instanceof KeyObservation.Present present ? present.value() : "";
  }
}
