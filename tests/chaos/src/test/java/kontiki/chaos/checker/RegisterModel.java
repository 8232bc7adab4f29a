package kontiki.chaos.checker;

import java.util.Optional;
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.KeyObservation;
import kontiki.chaos.history.OperationOutcome;

/** Models a key as a register of values, ignoring revisions. */
public final class RegisterModel implements SequentialModel<RegisterModel.State> {

  /** The content of the key. */
  public sealed interface State {}

  record Empty() implements State {}

  record Holds(String value) implements State {}

  @Override
  public State initial() {
    return new Empty();
  }

  @Override
  public Optional<State> step(State state, ClientOperation operation, OperationOutcome outcome) {
    return switch (outcome) {
      case OperationOutcome.Read read -> when(matches(state, read.found()), state);
      case OperationOutcome.Written _ -> written(state, operation);
      case OperationOutcome.Refused refused ->
          when(matches(state, refused.found()) && !holdsExpected(state, operation), state);
      case OperationOutcome.Deleted deleted ->
          when(matches(state, deleted.previous()), new Empty());
      case OperationOutcome.Unknown _ -> Optional.of(applyIndeterminate(state, operation));
      case OperationOutcome.Transacted _, OperationOutcome.Leased _, OperationOutcome.Failed _ ->
          Optional.empty();
    };
  }

  private static Optional<State> written(State state, ClientOperation operation) {
    return switch (operation) {
      case ClientOperation.Put put -> Optional.of(new Holds(put.value()));
      case ClientOperation.CompareAndSet cas ->
          when(state.equals(new Holds(cas.expected())), new Holds(cas.value()));
      case ClientOperation.Get _,
          ClientOperation.Delete _,
          ClientOperation.Transaction _,
          ClientOperation.Lock _,
          ClientOperation.Api _ ->
          Optional.empty();
    };
  }

  private static State applyIndeterminate(State state, ClientOperation operation) {
    return switch (operation) {
      case ClientOperation.Get _,
          ClientOperation.Transaction _,
          ClientOperation.Lock _,
          ClientOperation.Api _ ->
          state;
      case ClientOperation.Put put -> new Holds(put.value());
      case ClientOperation.CompareAndSet cas ->
          state.equals(new Holds(cas.expected())) ? new Holds(cas.value()) : state;
      case ClientOperation.Delete _ -> new Empty();
    };
  }

  private static boolean holdsExpected(State state, ClientOperation operation) {
    return operation instanceof ClientOperation.CompareAndSet cas
        && state.equals(new Holds(cas.expected()));
  }

  private static boolean matches(State state, KeyObservation observation) {
    return switch (observation) {
      case KeyObservation.Absent _ -> state instanceof Empty;
      case KeyObservation.Present present -> state.equals(new Holds(present.value()));
    };
  }

  private static Optional<State> when(boolean possible, State state) {
    return possible ? Optional.of(state) : Optional.empty();
  }
}
