package kontiki.orchestrator.controllers.bootstrap;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Signs and verifies cluster-info with a bootstrap token, as a detached JWS (RFC 7515, appendix F)
 * using HMAC-SHA256. Pure.
 */
public final class DetachedSignature {
  private static final String ALGORITHM = "HmacSHA256";

  private DetachedSignature() {}

  /** Returns the content's detached signature. The token ID must not need JSON escaping. */
  public static String sign(String content, String id, String secret) {
    String header = encode(("{\"alg\":\"HS256\",\"kid\":\"" + id + "\"}"));
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), ALGORITHM));
      byte[] signed =
          mac.doFinal((header + "." + encode(content)).getBytes(StandardCharsets.US_ASCII));
      return header + ".." + Base64.getUrlEncoder().withoutPadding().encodeToString(signed);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK does not support " + ALGORITHM, e);
    }
  }

  /** Returns whether the signature was created with this token. Compares in constant time. */
  public static boolean verify(String signature, String content, BootstrapToken token) {
    return MessageDigest.isEqual(
        signature.getBytes(StandardCharsets.UTF_8),
        sign(content, token.id(), token.secret()).getBytes(StandardCharsets.UTF_8));
  }

  private static String encode(String text) {
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }
}
