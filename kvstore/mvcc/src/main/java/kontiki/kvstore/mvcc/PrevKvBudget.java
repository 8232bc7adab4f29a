package kontiki.kvstore.mvcc;

/**
 * Limits the memory for previous values that one entry retains for watchers. Beyond {@link
 * #MAX_BYTES}, values are dropped and watchers must read them from the history, so even a very
 * large deletion needs little memory. Not thread-safe.
 */
final class PrevKvBudget {
  static final long MAX_BYTES = 16 << 20;

  private long bytes;
  private boolean complete = true;

  /** Returns the version, without its value if the budget is used up. */
  StoredVersion retain(StoredVersion replaced) {
    bytes += replaced.bytes().length;
    if (bytes <= MAX_BYTES) {
      return replaced;
    }
    complete = false;
    return replaced.withoutValue();
  }

  /** Returns whether all values were retained. */
  boolean isComplete() {
    return complete;
  }
}
