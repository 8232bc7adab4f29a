package kontiki.chaos.history;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** A client's request. Values are unique in a run, so a read identifies the write that it saw. */
public sealed interface ClientOperation {

  /** Returns the key, the comma-separated keys of a transaction, or the name of a lock. */
  String key();

  /** Returns whether this operation treats a single key as a register. */
  default boolean isRegisterOperation() {
    return switch (this) {
      case Get _, Put _, CompareAndSet _, Delete _ -> true;
      case Transaction _, Lock _, Api _ -> false;
    };
  }

  /** Returns the value that this operation writes to a register if it succeeds. */
  default Optional<String> writtenValue() {
    return switch (this) {
      case Put put -> Optional.of(put.value());
      case CompareAndSet cas -> Optional.of(cas.value());
      case Get _, Delete _, Transaction _, Lock _, Api _ -> Optional.empty();
    };
  }

  /** A linearizable read. */
  record Get(String key) implements ClientOperation {}

  record Put(String key, String value) implements ClientOperation {}

  /** Writes {@code value} if the key holds {@code expected}; otherwise reads the current value. */
  record CompareAndSet(String key, String expected, String value) implements ClientOperation {}

  /** Deletes the key and returns its previous value. */
  record Delete(String key) implements ClientOperation {}

  /** One step of the lock protocol. */
  record Lock(LockStep step) implements ClientOperation {

    @Override
    public String key() {
      return step.lock();
    }
  }

  /** One request to an API server. */
  record Api(ApiStep step) implements ClientOperation {

    @Override
    public String key() {
      return step.key();
    }
  }

  /** Executes all steps atomically, in order and at one revision. */
  record Transaction(List<TransactionStep> steps) implements ClientOperation {

    public Transaction {
      steps = List.copyOf(steps);
    }

    @Override
    public String key() {
      return steps.stream().map(TransactionStep::key).distinct().collect(Collectors.joining(","));
    }

    /** Returns whether any step writes. */
    public boolean writes() {
      return steps.stream().anyMatch(TransactionStep::writes);
    }

    /** Returns whether this transaction operates on accounts rather than lists. */
    public boolean isBankTransaction() {
      return steps.stream()
          .anyMatch(s -> s instanceof TransactionStep.Balance || s instanceof TransactionStep.Add);
    }
  }
}
