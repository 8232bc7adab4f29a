package kontiki.pki.ca;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.X509Certificate;
import java.util.HexFormat;

/**
 * Public key pins (RFC 7469) for comparing keys: {@code sha256:} followed by the hex-encoded hash
 * of the SubjectPublicKeyInfo. Stateless.
 */
public final class KeyPin {
  private static final String PREFIX = "sha256:";

  private KeyPin() {}

  /** Returns the pin of a certificate's key, which a renewal with the same key preserves. */
  public static String of(X509Certificate certificate) {
    return PREFIX
        + HexFormat.of().formatHex(sha256().digest(certificate.getPublicKey().getEncoded()));
  }

  /** Returns whether the text has the format of a pin. */
  public static boolean isValid(String text) {
    return text.matches(PREFIX + "[0-9a-fA-F]{64}");
  }

  static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available in this JDK", e);
    }
  }
}
