package kontiki.chaos.checker;

import java.util.Optional;
import kontiki.chaos.history.Operation;
import kontiki.chaos.history.Outcome;

/**
 * The sequential specification of a single key, without transactions. States are immutable and have
 * value equality.
 */
public interface Model<S> {

  S initial();

  /**
   * Returns the state after the operation, or empty if the outcome is impossible in this state. An
   * {@link Outcome.Unknown} is always possible; {@link Outcome.Failed} is never passed to a model.
   */
  Optional<S> step(S state, Operation operation, Outcome outcome);
}
