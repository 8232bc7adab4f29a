package kontiki.orchestrator.apiserver.encryption;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import org.bouncycastle.crypto.engines.XSalsa20Engine;
import org.bouncycastle.crypto.macs.Poly1305;
import org.bouncycastle.crypto.params.KeyParameter;
import org.bouncycastle.crypto.params.ParametersWithIV;

/**
 * NaCl secretbox (XSalsa20 with Poly1305). The output is the nonce, the tag, then the ciphertext.
 * The nonce is long enough for one key to encrypt any number of values.
 */
final class SecretboxCipher implements ValueCipher {
  static final int NONCE_BYTES = 24;

  private static final int TAG_BYTES = 16;
  private static final int TAG_KEY_BYTES = 32;
  private static final int OVERHEAD = NONCE_BYTES + TAG_BYTES;

  private final KeyParameter key;
  private final SecureRandom random = new SecureRandom();

  SecretboxCipher(byte[] key) {
    this.key = new KeyParameter(key);
  }

  @Override
  public byte[] encrypt(byte[] value, byte[] storageKey) {
    byte[] nonce = new byte[NONCE_BYTES];
    random.nextBytes(nonce);
    return encryptWith(nonce, value);
  }

  byte[] encryptWith(byte[] nonce, byte[] value) {
    byte[] encrypted = new byte[OVERHEAD + value.length];
    System.arraycopy(nonce, 0, encrypted, 0, NONCE_BYTES);
    XSalsa20Engine stream = stream(nonce);
    byte[] tagKey = tagKey(stream);
    stream.processBytes(value, 0, value.length, encrypted, OVERHEAD);
    System.arraycopy(tag(tagKey, encrypted), 0, encrypted, NONCE_BYTES, TAG_BYTES);
    return encrypted;
  }

  @Override
  public byte[] decrypt(byte[] encrypted, byte[] storageKey) throws GeneralSecurityException {
    if (encrypted.length < OVERHEAD) {
      throw new GeneralSecurityException("the ciphertext is too short");
    }
    XSalsa20Engine stream = stream(encrypted);
    byte[] expected = tag(tagKey(stream), encrypted);
    byte[] actual = new byte[TAG_BYTES];
    System.arraycopy(encrypted, NONCE_BYTES, actual, 0, TAG_BYTES);
    if (!MessageDigest.isEqual(expected, actual)) {
      throw new GeneralSecurityException("wrong key or corrupt data");
    }
    byte[] value = new byte[encrypted.length - OVERHEAD];
    stream.processBytes(encrypted, OVERHEAD, value.length, value, 0);
    return value;
  }

  private XSalsa20Engine stream(byte[] startsWithNonce) {
    XSalsa20Engine stream = new XSalsa20Engine();
    stream.init(true, new ParametersWithIV(key, startsWithNonce, 0, NONCE_BYTES));
    return stream;
  }

  /** Returns the Poly1305 key, which is the start of the keystream. */
  private static byte[] tagKey(XSalsa20Engine stream) {
    byte[] tagKey = new byte[TAG_KEY_BYTES];
    stream.processBytes(tagKey, 0, TAG_KEY_BYTES, tagKey, 0);
    return tagKey;
  }

  private static byte[] tag(byte[] tagKey, byte[] encrypted) {
    Poly1305 mac = new Poly1305();
    mac.init(new KeyParameter(tagKey));
    mac.update(encrypted, OVERHEAD, encrypted.length - OVERHEAD);
    byte[] tag = new byte[TAG_BYTES];
    mac.doFinal(tag, 0);
    return tag;
  }
}
