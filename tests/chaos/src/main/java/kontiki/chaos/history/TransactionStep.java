package kontiki.chaos.history;

/** One step of an {@link ClientOperation.Transaction}. */
public sealed interface TransactionStep {

  String key();

  /** Returns whether this step writes the key. */
  default boolean writes() {
    return switch (this) {
      case Append _, Add _ -> true;
      case Read _, Balance _ -> false;
    };
  }

  /** Reads the key's list, including earlier writes of the same transaction. */
  record Read(String key) implements TransactionStep {}

  /**
   * Appends an element to the key's list. Elements are unique within a run and contain no spaces,
   * because the list is stored space-separated.
   */
  record Append(String key, String element) implements TransactionStep {}

  /** Reads the integer balance of an account; 0 if it does not exist. */
  record Balance(String key) implements TransactionStep {}

  /** Adds a positive or negative amount to an account. Negative balances are allowed. */
  record Add(String key, long amount) implements TransactionStep {}
}
