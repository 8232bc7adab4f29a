package kontiki.orchestrator.apiserver.encryption;

import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import javax.crypto.KDF;
import javax.crypto.SecretKey;
import javax.crypto.spec.HKDFParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * AES-GCM with a separate key for each value, derived with HKDF from a seed and random bytes that
 * precede the ciphertext. One seed can therefore encrypt any number of values.
 */
final class HkdfGcmCipher implements ValueCipher {
  static final int SEED_BYTES = 32;

  private static final int INFO_BYTES = 32;
  private static final int KEY_BYTES = 32;

  private final SecretKey seed;
  private final SecureRandom random = new SecureRandom();

  HkdfGcmCipher(byte[] seed) throws GeneralSecurityException {
    if (seed.length < SEED_BYTES) {
      throw new GeneralSecurityException("the seed must be at least " + SEED_BYTES + " bytes long");
    }
    this.seed = new SecretKeySpec(seed, "HKDF");
  }

  @Override
  public byte[] encrypt(byte[] value, byte[] storageKey) throws GeneralSecurityException {
    byte[] info = new byte[INFO_BYTES];
    random.nextBytes(info);
    byte[] encrypted = deriveCipher(info).encrypt(value, storageKey);
    byte[] all = Arrays.copyOf(info, INFO_BYTES + encrypted.length);
    System.arraycopy(encrypted, 0, all, INFO_BYTES, encrypted.length);
    return all;
  }

  @Override
  public byte[] decrypt(byte[] encrypted, byte[] storageKey) throws GeneralSecurityException {
    if (encrypted.length < INFO_BYTES) {
      throw new GeneralSecurityException("the ciphertext is too short");
    }
    return deriveCipher(Arrays.copyOf(encrypted, INFO_BYTES))
        .decrypt(Arrays.copyOfRange(encrypted, INFO_BYTES, encrypted.length), storageKey);
  }

  private AesCipher deriveCipher(byte[] info) throws GeneralSecurityException {
    byte[] key =
        KDF.getInstance("HKDF-SHA256")
            .deriveData(HKDFParameterSpec.expandOnly(seed, info, KEY_BYTES));
    return new AesCipher(AesCipher.Mode.GCM, key);
  }
}
