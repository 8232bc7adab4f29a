package kontiki.orchestrator.apiserver.encryption;

import java.security.GeneralSecurityException;

/** Encrypts and decrypts values with one key. Thread-safe. */
interface ValueCipher {
  /**
   * @param storageKey the key under which the value is stored; algorithms that support it bind the
   *     value to this key, so that it cannot be moved to another one
   * @throws GeneralSecurityException if encryption is currently not possible
   */
  byte[] encrypt(byte[] value, byte[] storageKey) throws GeneralSecurityException;

  /**
   * @throws GeneralSecurityException if the value was encrypted with another key or for another
   *     storage key, or has been modified
   */
  byte[] decrypt(byte[] encrypted, byte[] storageKey) throws GeneralSecurityException;

  /** Returns whether the value was encrypted with the key that would be used now. */
  default boolean isCurrent(byte[] encrypted) {
    return true;
  }
}
