package kontiki.chaos.checker;

import java.util.Optional;
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.OperationOutcome;

/**
 * The sequential specification of a single key, without transactions. States are immutable and have
 * value equality.
 */
public interface SequentialModel<S> {

  S initial();

  /**
   * Returns the state after the operation, or empty if the outcome is impossible in this state. An
   * {@link OperationOutcome.Unknown} is always possible; {@link OperationOutcome.Failed} is never
   * passed to a model.
   */
  Optional<S> step(S state, ClientOperation operation, OperationOutcome outcome);
}
