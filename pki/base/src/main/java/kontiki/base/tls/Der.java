package kontiki.base.tls;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/** Reads and writes the elements of ASN.1 DER, without loading Bouncy Castle. Stateless. */
public final class Der {
  public static final int SEQUENCE = 0x30;

  private Der() {}

  /**
   * Consumes one element and returns its content.
   *
   * @throws java.nio.BufferUnderflowException if the header is truncated
   * @throws IndexOutOfBoundsException if the content is truncated
   */
  public static ByteBuffer content(ByteBuffer der) {
    der.get();
    int length = der.get() & 0xff;
    if (length >= 0x80) {
      int bytes = length - 0x80;
      for (length = 0; bytes > 0; bytes--) {
        length = length << 8 | der.get() & 0xff;
      }
    }
    ByteBuffer content = der.slice(der.position(), length);
    der.position(der.position() + length);
    return content;
  }

  /** Like {@link #content}, but returns the element with its header. */
  static byte[] element(ByteBuffer der) {
    int start = der.position();
    var _ = content(der);
    byte[] element = new byte[der.position() - start];
    der.get(start, element);
    return element;
  }

  /** Returns the element whose content is the concatenation of the parts. */
  public static byte[] encode(int tag, byte[]... parts) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      content.writeBytes(part);
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    int length = content.size();
    int extraBytes = length < 0x80 ? 0 : 4 - Integer.numberOfLeadingZeros(length) / 8;
    out.write(extraBytes == 0 ? length : 0x80 + extraBytes);
    for (int i = extraBytes - 1; i >= 0; i--) {
      out.write(length >> 8 * i);
    }
    out.writeBytes(content.toByteArray());
    return out.toByteArray();
  }
}
