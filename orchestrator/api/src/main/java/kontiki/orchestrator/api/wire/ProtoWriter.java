package kontiki.orchestrator.api.wire;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Writes protobuf back to front, so that each length is known before it is written. Callers write
 * the last field of a message first, and a field's value before its tag.
 */
public final class ProtoWriter {
  /** The wire type of varint values. */
  public static final int VARINT = ProtoReader.VARINT;

  /** The wire type of length-delimited values. */
  public static final int LENGTH = ProtoReader.LENGTH;

  private byte[] bytes;
  private int position;

  public ProtoWriter(int capacity) {
    bytes = new byte[capacity];
    position = capacity;
  }

  /**
   * Returns the number of bytes written so far. Call it before writing a message, and pass the
   * result to {@link #finish}.
   */
  public int mark() {
    return bytes.length - position;
  }

  /** Completes a message by writing its length since the mark and the enclosing field's tag. */
  public void finish(int mark, int number) {
    varint(bytes.length - position - mark);
    tag(number, ProtoReader.LENGTH);
  }

  public void tag(int number, int wireType) {
    varint((long) number << 3 | wireType);
  }

  public void varint(long value) {
    if ((value & ~0x7fL) == 0) {
      ensure(1);
      bytes[--position] = (byte) value;
      return;
    }
    int count = 1;
    for (long rest = value >>> 7; rest != 0; rest >>>= 7) {
      count++;
    }
    ensure(count);
    position -= count;
    int offset = position;
    long rest = value;
    while ((rest & ~0x7fL) != 0) {
      bytes[offset++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    bytes[offset] = (byte) rest;
  }

  void fixed64(long value) {
    ensure(8);
    position -= 8;
    for (int i = 0; i < 8; i++) {
      bytes[position + i] = (byte) (value >>> (8 * i));
    }
  }

  public void raw(byte[] piece) {
    ensure(piece.length);
    position -= piece.length;
    System.arraycopy(piece, 0, bytes, position, piece.length);
  }

  /** Writes length-prefixed bytes. */
  public void bytes(byte[] piece) {
    raw(piece);
    varint(piece.length);
  }

  /** Writes a length-prefixed string. */
  public void string(String text) {
    int count = text.length();
    ensure(count);
    int offset = position - count;
    for (int i = 0; i < count; i++) {
      char c = text.charAt(i);
      if (c > 127) {
        bytes(text.getBytes(StandardCharsets.UTF_8));
        return;
      }
      bytes[offset + i] = (byte) c;
    }
    position = offset;
    varint(count);
  }

  public byte[] toByteArray() {
    return Arrays.copyOfRange(bytes, position, bytes.length);
  }

  private void ensure(int needed) {
    if (position < needed) {
      int used = bytes.length - position;
      int capacity = Math.max(bytes.length * 2, used + needed + 64);
      byte[] larger = new byte[capacity];
      System.arraycopy(bytes, position, larger, capacity - used, used);
      bytes = larger;
      position = capacity - used;
    }
  }
}
