package kontiki.kvstore.mvcc;

import java.nio.ByteBuffer;

/**
 * The position of a change in the history.
 *
 * @param main the store revision that clients see, starting at 1
 * @param sub the index of the change within that revision, starting at 0
 */
public record Revision(long main, int sub) implements Comparable<Revision> {
  public static final Revision NONE = new Revision(0, 0);

  /** The size of the encoded form, which sorts in revision order. */
  static final int BYTES = 12;

  byte[] encode() {
    return ByteBuffer.allocate(BYTES).putLong(main).putInt(sub).array();
  }

  static Revision decode(byte[] bytes) {
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    return new Revision(buffer.getLong(), buffer.getInt());
  }

  @Override
  public int compareTo(Revision other) {
    int order = Long.compare(main, other.main);
    return order != 0 ? order : Integer.compare(sub, other.sub);
  }
}
