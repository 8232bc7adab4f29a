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
    private final int vectorBytes;

    Mode(String transformation, int vectorBytes) {
      this.transformation = transformation;
      this.vectorBytes = vectorBytes;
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
  public byte[] encrypt(byte[] value, byte[] place) throws GeneralSecurityException {
    byte[] vector = new byte[mode.vectorBytes];
    random.nextBytes(vector);
    Cipher cipher = cipher(Cipher.ENCRYPT_MODE, vector, place);
    byte[] encrypted = Arrays.copyOf(vector, vector.length + cipher.getOutputSize(value.length));
    cipher.doFinal(value, 0, value.length, encrypted, vector.length);
    return encrypted;
  }

  @Override
  public byte[] decrypt(byte[] encrypted, byte[] place) throws GeneralSecurityException {
    if (encrypted.length <= mode.vectorBytes) {
      throw new GeneralSecurityException("the ciphertext is too short");
    }
    byte[] vector = Arrays.copyOf(encrypted, mode.vectorBytes);
    return cipher(Cipher.DECRYPT_MODE, vector, place)
        .doFinal(encrypted, vector.length, encrypted.length - vector.length);
  }

  private Cipher cipher(int direction, byte[] vector, byte[] place)
      throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance(mode.transformation);
    AlgorithmParameterSpec parameters =
        mode == Mode.GCM ? new GCMParameterSpec(TAG_BITS, vector) : new IvParameterSpec(vector);
    cipher.init(direction, key, parameters);
    if (mode == Mode.GCM) {
      cipher.updateAAD(place);
    }
    return cipher;
  }
}
