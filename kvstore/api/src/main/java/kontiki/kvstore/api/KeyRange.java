package kontiki.kvstore.api;

import com.google.protobuf.ByteString;

/**
 * A key range in etcd's notation. An empty {@code end} selects the single key, an {@code end} of
 * one zero byte selects all keys from {@code key} on, and any other selects the half-open range
 * {@code [key, end)}. Keys compare as unsigned bytes. Immutable.
 */
public record KeyRange(ByteString key, ByteString end) {
  /** The byte 0x00, which is the smallest key. As a range end it means "no upper bound". */
  public static final ByteString ZERO = ByteString.copyFrom(new byte[] {0});

  public static KeyRange single(ByteString key) {
    return new KeyRange(key, ByteString.EMPTY);
  }

  public static KeyRange single(String key) {
    return single(ByteString.copyFromUtf8(key));
  }

  /** Returns the range of keys that start with the prefix. An empty prefix selects all keys. */
  public static KeyRange prefix(ByteString prefix) {
    return prefix.isEmpty() ? all() : new KeyRange(prefix, prefixEnd(prefix));
  }

  public static KeyRange prefix(String prefix) {
    return prefix(ByteString.copyFromUtf8(prefix));
  }

  /** Returns the range of all keys greater than or equal to {@code key}. */
  public static KeyRange from(ByteString key) {
    return new KeyRange(key.isEmpty() ? ZERO : key, ZERO);
  }

  public static KeyRange all() {
    return new KeyRange(ZERO, ZERO);
  }

  /** Returns the smallest key after all keys with this prefix, or {@link #ZERO} if none exists. */
  public static ByteString prefixEnd(ByteString prefix) {
    for (int i = prefix.size() - 1; i >= 0; i--) {
      if (prefix.byteAt(i) != (byte) 0xff) {
        byte[] end = prefix.substring(0, i + 1).toByteArray();
        end[i]++;
        return ByteString.copyFrom(end);
      }
    }
    return ZERO;
  }

  public boolean isSingle() {
    return end.isEmpty();
  }

  public boolean isUnbounded() {
    return end.equals(ZERO);
  }

  /** Returns whether the range cannot contain any key. */
  public boolean isEmpty() {
    return !isSingle() && !isUnbounded() && compare(key, end) >= 0;
  }

  public boolean contains(ByteString candidate) {
    if (isSingle()) {
      return key.equals(candidate);
    }
    return compare(key, candidate) <= 0 && (isUnbounded() || compare(candidate, end) < 0);
  }

  /** Compares two keys as unsigned bytes. A prefix sorts before the longer key. */
  public static int compare(ByteString a, ByteString b) {
    return ByteString.unsignedLexicographicalComparator().compare(a, b);
  }
}
