package kontiki.kvstore.server.gateway;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import kontiki.kvstore.server.memory.CallMemory;

/**
 * A request body stream that limits the size of each JSON value, and charges the memory that
 * parsing it needs. Not thread-safe.
 */
final class JsonValueLimitStream extends FilterInputStream {
  /** The parsers hold this many copies of the text at once, in their buffers and strings. */
  private static final int TEXT_COPIES = 6;

  /** An estimate of the heap for each element, in both parsers' trees and in the message. */
  private static final int ELEMENT_BYTES = 400;

  private final CallMemory memory;
  private final int limit;
  private long valueBytes;
  private boolean blank = true;
  private boolean eof;

  JsonValueLimitStream(InputStream body, int limit, CallMemory memory) {
    super(body);
    this.memory = memory;
    this.limit = limit;
  }

  /** Returns true if the body was fully read and held only whitespace. */
  boolean isBlank() {
    return eof && blank;
  }

  /** Resets the byte count for the next value, and releases the memory of the previous one. */
  void nextValue() {
    valueBytes = 0;
    memory.releaseRequest();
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
    long heapBytes = 0;
    for (int i = offset; i < offset + count; i++) {
      boolean startsElement = buffer[i] == ',' || buffer[i] == '{' || buffer[i] == '[';
      heapBytes += startsElement ? ELEMENT_BYTES : TEXT_COPIES;
    }
    memory.addRequest(heapBytes);
    return count;
  }
}
