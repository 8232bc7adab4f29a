package kontiki.kvstore.server.gateway;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;

/** A request body stream that limits the size of each JSON value. Not thread-safe. */
final class JsonValueLimitStream extends FilterInputStream {
  private final int limit;
  private long valueBytes;
  private boolean blank = true;
  private boolean eof;

  JsonValueLimitStream(InputStream body, int limit) {
    super(body);
    this.limit = limit;
  }

  /** Returns true if the body was fully read and held only whitespace. */
  boolean isBlank() {
    return eof && blank;
  }

  /** Resets the byte count for the next value. */
  void nextValue() {
    valueBytes = 0;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] buffer, int offset, int length) throws IOException {
    int count = super.read(buffer, offset, length);
    eof |= count < 0;
    valueBytes += Math.max(0, count);
    for (int i = 0; i < count && blank; i++) {
      blank = Character.isWhitespace(buffer[offset + i]);
    }
    if (valueBytes > limit) {
      throw new IOException("the request body is larger than " + limit + " bytes");
    }
    return count;
  }
}
