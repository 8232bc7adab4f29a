package kontiki.node.gateway.route;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.function.IntPredicate;

/** Percent-encoding on byte strings, which have one character per byte, as Netty reads them. */
public final class PercentEncoding {
  private static final HexFormat HEX = HexFormat.of().withUpperCase();

  private PercentEncoding() {}

  /** Encodes only the bytes that are invalid in a request line: controls, spaces and non-ASCII. */
  public static String encodeRawBytes(String bytes) {
    return encode(bytes, c -> c > ' ' && c < 0x7f);
  }

  static String encodePath(String bytes) {
    return encode(bytes, c -> isUnreserved(c) || "/!$&'()*+,;=:@".indexOf(c) >= 0);
  }

  static String encodeQueryValue(String bytes) {
    return encode(bytes, PercentEncoding::isUnreserved);
  }

  private static boolean isUnreserved(int c) {
    return c < 0x7f && (Character.isLetterOrDigit(c) || "-._~".indexOf(c) >= 0);
  }

  private static String encode(String bytes, IntPredicate isSafe) {
    StringBuilder encoded = new StringBuilder(bytes.length());
    for (int i = 0; i < bytes.length(); i++) {
      char c = bytes.charAt(i);
      if (isSafe.test(c)) {
        encoded.append(c);
      } else {
        encoded.append('%').append(HEX.toHexDigits((byte) c));
      }
    }
    return encoded.toString();
  }

  /** Decodes once. A percent sign without two hex digits stays as it is. */
  static String decode(String bytes, boolean decodesSlashes) {
    if (bytes.indexOf('%') < 0) {
      return bytes;
    }
    StringBuilder decoded = new StringBuilder(bytes.length());
    int i = 0;
    while (i < bytes.length()) {
      int value = escapeAt(bytes, i);
      boolean isEscape = value >= 0 && (decodesSlashes || value != '/');
      decoded.append(isEscape ? (char) value : bytes.charAt(i));
      i += isEscape ? 3 : 1;
    }
    return decoded.toString();
  }

  private static int escapeAt(String bytes, int at) {
    return bytes.charAt(at) == '%'
            && at + 2 < bytes.length()
            && HexFormat.isHexDigit(bytes.charAt(at + 1))
            && HexFormat.isHexDigit(bytes.charAt(at + 2))
        ? HexFormat.fromHexDigits(bytes, at + 1, at + 3)
        : -1;
  }

  /** Returns the UTF-8 encoding of a text as a byte string. */
  static String toBytes(String text) {
    return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
  }

  static String toText(String bytes) {
    return new String(bytes.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
  }
}
