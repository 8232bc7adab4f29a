package kontiki.chaos.checker;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.chaos.history.Call;
import kontiki.chaos.history.Observation;
import kontiki.chaos.history.Outcome;
import kontiki.chaos.history.Step;

/**
 * A brute-force reference for {@link Transactions}: tries every order that respects real time, with
 * and without each indeterminate transaction. Only for small histories.
 */
final class TransactionTwin {

  private TransactionTwin() {}

  static boolean isSerializable(List<Call> calls) {
    var possible =
        calls.stream().filter(call -> !(call.outcome() instanceof Outcome.Failed)).toList();
    return extend(Map.of(), possible);
  }

  private static boolean extend(Map<String, String> state, List<Call> left) {
    if (left.stream().allMatch(call -> call.outcome() instanceof Outcome.Unknown)) {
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

  private static Optional<Map<String, String>> apply(Map<String, String> before, Call call) {
    var state = new HashMap<>(before);
    var found = new ArrayList<String>();
    for (var step : Lists.steps(call)) {
      switch (step) {
        case Step.Balance _, Step.Add _ -> throw new IllegalStateException("no list: " + step);
        case Step.Read read -> found.add(state.getOrDefault(read.key(), ""));
        case Step.Append append ->
            state.merge(append.key(), append.element(), (list, element) -> list + " " + element);
      }
    }
    boolean explains =
        !(call.outcome() instanceof Outcome.Transacted transacted)
            || transacted.found().stream().map(TransactionTwin::text).toList().equals(found);
    return explains ? Optional.of(state) : Optional.empty();
  }

  private static String text(Observation observation) {
    return observation instanceof Observation.Present present ? present.value() : "";
  }
}
