package kontiki.kvstore.mvcc;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A key in {@link Table#SUPERSEDED}: the user key, then the version's revision, newest first. The
 * user key is escaped so that the sort order is preserved and no key is a prefix of another.
 */
record MvccOldVersionKey(byte[] key, Revision revision) {
  private static final byte ESCAPE = 0;
  private static final byte ESCAPED_ZERO = (byte) 0xff;
  private static final byte END = 1;

  byte[] encode() {
    return at(key, revision.main(), revision.sub());
  }

  /** Returns the seek position for the key's versions written at or before {@code main}. */
  static byte[] notAfter(byte[] key, long main) {
    return at(key, main, Integer.MAX_VALUE);
  }

  /** Returns a position after all versions of {@code key} and before those of the next key. */
  static byte[] afterAll(byte[] key) {
    byte[] prefix = prefix(key);
    prefix[prefix.length - 1]++;
    return prefix;
  }

  /** Returns a position before all versions of {@code key} and of later keys. */
  static byte[] beforeAll(byte[] key) {
    return prefix(key);
  }

  static MvccOldVersionKey decode(byte[] encoded) {
    byte[] key = new byte[encoded.length];
    int length = 0;
    int i = 0;
    while (true) {
      byte b = encoded[i++];
      if (b != ESCAPE) {
        key[length++] = b;
      } else if (encoded[i++] == END) {
        break;
      } else {
        key[length++] = 0;
      }
    }
    return new MvccOldVersionKey(Arrays.copyOf(key, length), revisionOf(encoded));
  }

  static Revision revisionOf(byte[] encoded) {
    ByteBuffer revision = ByteBuffer.wrap(encoded, encoded.length - Revision.BYTES, Revision.BYTES);
    return new Revision(~revision.getLong(), ~revision.getInt());
  }

  private static byte[] at(byte[] key, long main, int sub) {
    byte[] prefix = prefix(key);
    byte[] encoded = Arrays.copyOf(prefix, prefix.length + Revision.BYTES);
    ByteBuffer.wrap(encoded, prefix.length, Revision.BYTES).putLong(~main).putInt(~sub);
    return encoded;
  }

  private static byte[] prefix(byte[] key) {
    int zeros = 0;
    for (byte b : key) {
      zeros += b == ESCAPE ? 1 : 0;
    }
    byte[] encoded = new byte[key.length + zeros + 2];
    int out = 0;
    for (byte b : key) {
      encoded[out++] = b;
      if (b == ESCAPE) {
        encoded[out++] = ESCAPED_ZERO;
      }
    }
    encoded[out++] = ESCAPE;
    encoded[out] = END;
    return encoded;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof MvccOldVersionKey that
        && Arrays.equals(key, that.key)
        && revision.equals(that.revision);
  }

  @Override
  public int hashCode() {
    return 31 * Arrays.hashCode(key) + revision.hashCode();
  }
}
