package kontiki.pki.ca;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import kontiki.base.Internal;

/**
 * Encrypts the values of a Secret that users who may read Secrets must not learn. Each value uses
 * AES-256-GCM, with its name as associated data. Immutable.
 *
 * @param key 32 bytes, in hexadecimal
 */
@Internal
public record SecretCipher(String key) {
  /** The label of the key with which API servers encrypt bootstrap tokens. */
  public static final String BOOTSTRAP_TOKENS = "bootstrap-tokens";

  private static final String CIPHER = "AES/GCM/NoPadding";
  private static final String MAC = "HmacSHA256";
  private static final int KEY_BYTES = 32;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BITS = 128;

  public static SecretCipher random() {
    return new SecretCipher(HexFormat.of().formatHex(randomBytes(KEY_BYTES)));
  }

  /** Derives the key from a secret. The label keeps different uses apart. */
  public static SecretCipher derive(byte[] secret, String label) {
    try {
      Mac mac = Mac.getInstance(MAC);
      mac.init(new SecretKeySpec(secret, MAC));
      return new SecretCipher(
          HexFormat.of().formatHex(mac.doFinal(label.getBytes(StandardCharsets.US_ASCII))));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK does not support " + MAC, e);
    }
  }

  /** Derives the key from the service account key, which only control planes and backups have. */
  public static SecretCipher derive(PrivateKey serviceAccountKey, String label) {
    return derive(serviceAccountKey.getEncoded(), label);
  }

  /** Returns whether a string has the format of a key. */
  public static boolean isKey(String text) {
    return text.matches("[0-9a-fA-F]{" + 2 * KEY_BYTES + "}");
  }

  /** Returns the value for the entry of a Secret's data with this name, in Base64. */
  public String encrypt(String name, byte[] content) {
    byte[] nonce = randomBytes(NONCE_BYTES);
    try {
      byte[] ciphertext = cipher(Cipher.ENCRYPT_MODE, nonce, name).doFinal(content);
      byte[] message = Arrays.copyOf(nonce, nonce.length + ciphertext.length);
      System.arraycopy(ciphertext, 0, message, nonce.length, ciphertext.length);
      return Base64.getEncoder().encodeToString(message);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK does not support " + CIPHER, e);
    }
  }

  /** Returns empty unless the value is a result of {@link #encrypt} with this key and name. */
  public Optional<byte[]> decrypt(String name, String value) {
    try {
      byte[] message = Base64.getDecoder().decode(value);
      byte[] nonce = Arrays.copyOf(message, NONCE_BYTES);
      int begin = Math.min(NONCE_BYTES, message.length);
      return Optional.of(
          cipher(Cipher.DECRYPT_MODE, nonce, name).doFinal(message, begin, message.length - begin));
    } catch (GeneralSecurityException | IllegalArgumentException undecryptable) {
      return Optional.empty();
    }
  }

  private Cipher cipher(int mode, byte[] nonce, String name) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance(CIPHER);
    cipher.init(
        mode,
        new SecretKeySpec(HexFormat.of().parseHex(key), "AES"),
        new GCMParameterSpec(TAG_BITS, nonce));
    cipher.updateAAD(name.getBytes(StandardCharsets.UTF_8));
    return cipher;
  }

  private static byte[] randomBytes(int length) {
    byte[] bytes = new byte[length];
    new SecureRandom().nextBytes(bytes);
    return bytes;
  }

  @Override
  public String toString() {
    return "SecretCipher";
  }
}
