package kontiki.chaos.checker;

import java.util.Optional;
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.KeyObservation;
import kontiki.chaos.history.OperationOutcome;

/**
 * Models a key together with the store's revisions, which is stricter than a register of values and
 * faster to search. A write has a higher revision than everything observed before it. A read at
 * header revision R shows every write up to R and none after, so a later write has a revision above
 * R.
 */
public final class RevisionModel implements SequentialModel<RevisionModel.State> {

  private static final long UNKNOWN = -1;

  /**
   * The key's value ("" and {@code present} false if absent), the revision that wrote it ({@link
   * #UNKNOWN} after an indeterminate write), and the revision that the store has reached.
   */
  public record State(boolean present, String value, long modRevision, long storeRevision) {}

  @Override
  public State initial() {
    return new State(false, "", UNKNOWN, 0);
  }

  @Override
  public Optional<State> step(State state, ClientOperation operation, OperationOutcome outcome) {
    return switch (outcome) {
      case OperationOutcome.Read read -> observe(state, read.found(), read.revision());
      case OperationOutcome.Written written -> written(state, operation, written.revision());
      case OperationOutcome.Refused refused ->
          holdsExpected(state, operation)
              ? Optional.empty()
              : observe(state, refused.found(), refused.revision());
      case OperationOutcome.Deleted deleted -> deleted(state, deleted);
      case OperationOutcome.Unknown _ -> Optional.of(applyIndeterminate(state, operation));
      case OperationOutcome.Transacted _, OperationOutcome.Leased _, OperationOutcome.Failed _ ->
          Optional.empty();
    };
  }

  private static Optional<State> observe(State state, KeyObservation observation, long revision) {
    if (revision < state.storeRevision) {
      return Optional.empty();
    }
    return switch (observation) {
      case KeyObservation.Absent _ ->
          state.present ? Optional.empty() : Optional.of(new State(false, "", UNKNOWN, revision));
      case KeyObservation.Present seen -> {
        boolean sameWrite =
            state.modRevision == UNKNOWN
                ? seen.modRevision() >= state.storeRevision
                : seen.modRevision() == state.modRevision;
        yield state.present
                && sameWrite
                && state.value.equals(seen.value())
                && seen.modRevision() <= revision
            ? Optional.of(new State(true, state.value, seen.modRevision(), revision))
            : Optional.empty();
      }
    };
  }

  private static Optional<State> written(State state, ClientOperation operation, long revision) {
    if (revision <= state.storeRevision) {
      return Optional.empty();
    }
    if (operation instanceof ClientOperation.CompareAndSet && !holdsExpected(state, operation)) {
      return Optional.empty();
    }
    return operation.writtenValue().map(value -> new State(true, value, revision, revision));
  }

  private static Optional<State> deleted(State state, OperationOutcome.Deleted deleted) {
    boolean changes = deleted.previous() instanceof KeyObservation.Present;
    if (changes && deleted.revision() <= state.storeRevision) {
      return Optional.empty();
    }
    return observe(state, deleted.previous(), deleted.revision())
        .map(seen -> new State(false, "", UNKNOWN, deleted.revision()));
  }

  private static State applyIndeterminate(State state, ClientOperation operation) {
    return switch (operation) {
      case ClientOperation.Get _,
          ClientOperation.Transaction _,
          ClientOperation.Lock _,
          ClientOperation.Api _ ->
          state;
      case ClientOperation.Put put ->
          new State(true, put.value(), UNKNOWN, state.storeRevision + 1);
      case ClientOperation.CompareAndSet cas ->
          holdsExpected(state, operation)
              ? new State(true, cas.value(), UNKNOWN, state.storeRevision + 1)
              : state;
      case ClientOperation.Delete _ ->
          state.present ? new State(false, "", UNKNOWN, state.storeRevision + 1) : state;
    };
  }

  private static boolean holdsExpected(State state, ClientOperation operation) {
    return operation instanceof ClientOperation.CompareAndSet cas
        && state.present
        && state.value.equals(cas.expected());
  }
}
