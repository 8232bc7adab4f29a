package kontiki.chaos.checker;

import java.util.List;
import kontiki.chaos.history.HistoryCall;
import kontiki.chaos.history.OperationOutcome;

/**
 * A brute-force reference for {@link LinearizabilityChecker}: tries every order of every subset
 * that omits only indeterminate calls. Only for small, single-key histories.
 */
final class BruteForceLinearizability {

  private BruteForceLinearizability() {}

  static <S> boolean isLinearizable(SequentialModel<S> model, List<HistoryCall> calls) {
    var certain =
        calls.stream()
            .filter(call -> !(call.outcome() instanceof OperationOutcome.Failed))
            .toList();
    return extend(model, model.initial(), certain);
  }

  private static <S> boolean extend(SequentialModel<S> model, S state, List<HistoryCall> left) {
    if (left.stream().allMatch(call -> call.outcome() instanceof OperationOutcome.Unknown)) {
      return true;
    }
    for (var call : left) {
      boolean mayBeNext = left.stream().noneMatch(other -> other.precedes(call));
      if (mayBeNext) {
        var rest = left.stream().filter(other -> other != call).toList();
        var next = model.step(state, call.operation(), call.outcome());
        if (next.isPresent() && extend(model, next.get(), rest)) {
          return true;
        }
      }
    }
    return false;
  }
}
