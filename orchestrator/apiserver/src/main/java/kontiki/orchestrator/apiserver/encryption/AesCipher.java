package kontiki.orchestrator.apiserver.encryption;

import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.spec.AlgorithmParameterSpec;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * AES in CBC or GCM mode. The output is the IV followed by the ciphertext. GCM binds a value to its
 * storage key and rejects modified data; one GCM key is safe for 2^32 values.
 */
final class AesCipher implements ValueCipher {
  private static final int TAG_BITS = 128;

  /** The block cipher mode. */
  enum Mode {
    CBC("AES/CBC/PKCS5Padding", 16),
    GCM("AES/GCM/NoPadding", 12);

    private final String transformation;
    private final int ivBytes;

    Mode(String transformation, int ivBytes) {
      this.transformation = transformation;
      this.ivBytes = ivBytes;
    }
  }

  private final Mode mode;
  private final SecretKey key;
  private final SecureRandom random = new SecureRandom();

  AesCipher(Mode mode, byte[] key) {
    this.mode = mode;
    this.key = new SecretKeySpec(key, "AES");
  }

  @Override
  public byte[] encrypt(byte[] value, byte[] storageKey) throws GeneralSecurityException {
    byte[] iv = new byte[mode.ivBytes];
    random.nextBytes(iv);
    Cipher cipher = cipher(Cipher.ENCRYPT_MODE, iv, storageKey);
    byte[] encrypted = Arrays.copyOf(iv, iv.length + cipher.getOutputSize(value.length));
    cipher.doFinal(value, 0, value.length, encrypted, iv.length);
    return encrypted;
  }

  @Override
  public byte[] decrypt(byte[] encrypted, byte[] storageKey) throws GeneralSecurityException {
    if (encrypted.length <= mode.ivBytes) {
      throw new GeneralSecurityException("the ciphertext is too short");
    }
    byte[] iv = Arrays.copyOf(encrypted, mode.ivBytes);
    return cipher(Cipher.DECRYPT_MODE, iv, storageKey)
        .doFinal(encrypted, iv.length, encrypted.length - iv.length);
  }

  private Cipher cipher(int direction, byte[] iv, byte[] storageKey)
      throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance(mode.transformation);
    AlgorithmParameterSpec parameters =
        mode == Mode.GCM ? new GCMParameterSpec(TAG_BITS, iv) : new IvParameterSpec(iv);
    cipher.init(direction, key, parameters);
    if (mode == Mode.GCM) {
      cipher.updateAAD(storageKey);
    }
    return cipher;
  }
}
