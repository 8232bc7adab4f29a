package kontiki.kvstore.mvcc;

/**
 * Iterates over a range of one table in key order, starting at the first entry. {@link #key},
 * {@link #value} and {@link #next} may be called only while {@link #valid} returns true. Not
 * thread-safe.
 */
public interface Cursor extends AutoCloseable {
  boolean valid();

  /** Moves to the first entry at or after {@code key}, within the cursor's bounds. */
  void seek(byte[] key);

  void next();

  byte[] key();

  byte[] value();

  /** Copies as much of the value as fits into {@code target} and returns its full length. */
  default int value(byte[] target) {
    byte[] value = value();
    System.arraycopy(value, 0, target, 0, Math.min(value.length, target.length));
    return value.length;
  }

  @Override
  void close();
}
