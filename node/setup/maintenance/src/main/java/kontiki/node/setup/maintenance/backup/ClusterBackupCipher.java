package kontiki.node.setup.maintenance.backup;

import java.io.IOException;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts and decrypts the chunks of a backup file. The file consists of {@link #MAGIC}, {@link
 * #SALT_BYTES} of salt, and chunks of {@link #CHUNK_BYTES} encrypted with AES-256-GCM, each
 * followed by its tag. The key is derived from the passphrase and the salt, so it is unique to each
 * file. The nonce is the chunk's index and a last-chunk flag, so omitted, reordered or truncated
 * chunks are detected.
 */
final class ClusterBackupCipher {
  static final String MAGIC = "KONTIKI BACKUP 1";
  static final int SALT_BYTES = 16;
  static final int CHUNK_BYTES = 64 * 1024;
  static final int TAG_BYTES = 16;

  private static final String CIPHER = "AES/GCM/NoPadding";
  private static final int NONCE_BYTES = 12;
  private static final int KEY_BITS = 256;

  /** OWASP recommends 210,000 for PBKDF2 with SHA-512. This count takes about a second. */
  private static final int ITERATIONS = 1_000_000;

  private final SecretKeySpec key;

  ClusterBackupCipher(char[] passphrase, byte[] salt) {
    try {
      PBEKeySpec keySpec = new PBEKeySpec(passphrase, salt, ITERATIONS, KEY_BITS);
      byte[] bytes =
          SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512").generateSecret(keySpec).getEncoded();
      this.key = new SecretKeySpec(bytes, "AES");
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK cannot derive keys from passphrases", e);
    }
  }

  byte[] encrypt(byte[] chunk, int length, long chunkIndex, boolean isLast) {
    try {
      return cipher(Cipher.ENCRYPT_MODE, chunkIndex, isLast).doFinal(chunk, 0, length);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK does not support " + CIPHER, e);
    }
  }

  byte[] decrypt(byte[] ciphertext, int length, long chunkIndex, boolean isLast)
      throws IOException {
    try {
      return cipher(Cipher.DECRYPT_MODE, chunkIndex, isLast).doFinal(ciphertext, 0, length);
    } catch (GeneralSecurityException failure) {
      throw new IOException(
          chunkIndex == 0
              ? "the passphrase is wrong, or the file is damaged"
              : "the file is damaged or truncated",
          failure);
    }
  }

  private Cipher cipher(int mode, long chunkIndex, boolean isLast) throws GeneralSecurityException {
    byte[] nonce = new byte[NONCE_BYTES];
    for (int i = 0; i < Long.BYTES; i++) {
      nonce[i] = (byte) (chunkIndex >>> (Long.SIZE - Byte.SIZE * (i + 1)));
    }
    nonce[NONCE_BYTES - 1] = (byte) (isLast ? 1 : 0);
    Cipher cipher = Cipher.getInstance(CIPHER);
    cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
    return cipher;
  }
}
