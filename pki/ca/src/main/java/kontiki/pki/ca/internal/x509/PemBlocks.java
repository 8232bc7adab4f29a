package kontiki.pki.ca.internal.x509;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.TextFiles;

/** Reads and writes PEM blocks (RFC 7468) of any type. Depends only on the JDK. */
public final class PemBlocks {
  private static final int LINE_LENGTH = 64;

  private PemBlocks() {}

  /** A PEM block: the label from its BEGIN line, and its decoded content. */
  public record Block(String label, byte[] der) {}

  /**
   * The label given to a key in OpenSSL's older encrypted format. Its content is the block's whole
   * text, because the headers are needed for decryption.
   */
  public static final String LEGACY_ENCRYPTED_KEY = "LEGACY ENCRYPTED PRIVATE KEY";

  public static String encode(String label, byte[] der) {
    String body = Base64.getMimeEncoder(LINE_LENGTH, new byte[] {'\n'}).encodeToString(der);
    return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
  }

  /**
   * Returns all PEM blocks, skipping any text between them.
   *
   * @throws PkiException if a block is truncated or is not base64
   */
  public static List<Block> blocks(String text, String origin) {
    // This is how "-BEGIN " reads in a file that was saved as UTF-16 without a byte order mark.
    if (text.contains("-\0B\0E\0G\0I\0N\0 ")) {
      throw new PkiException(origin + TextFiles.WRONG_ENCODING);
    }
    List<Block> blocks = new ArrayList<>();
    int from = 0;
    while (true) {
      int begin = text.indexOf("-----BEGIN ", from);
      if (begin < 0) {
        return blocks;
      }
      int labelEnd = text.indexOf("-----", begin + 11);
      String label = labelEnd < 0 ? "" : text.substring(begin + 11, labelEnd);
      int end =
          labelEnd < 0 || label.length() > LINE_LENGTH
              ? -1
              : text.indexOf("-----END " + label + "-----", labelEnd + 5);
      if (end < 0) {
        throw new PkiException(origin + ": ends in the middle of a PEM block");
      }
      try {
        String body = text.substring(labelEnd + 5, end);
        if (body.contains("Proc-Type: 4,ENCRYPTED")) {
          String whole = text.substring(begin, end) + "-----END " + label + "-----";
          blocks.add(new Block(LEGACY_ENCRYPTED_KEY, whole.getBytes(StandardCharsets.US_ASCII)));
        } else {
          blocks.add(new Block(label, Base64.getMimeDecoder().decode(body)));
        }
      } catch (IllegalArgumentException e) {
        throw new PkiException(origin + ": a PEM block is not base64", e);
      }
      from = end + 9;
    }
  }
}
