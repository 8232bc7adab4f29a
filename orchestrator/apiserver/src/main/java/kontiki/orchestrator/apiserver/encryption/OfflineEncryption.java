package kontiki.orchestrator.apiserver.encryption;

/** Encrypts and decrypts stored values without a running datastore. Thread-safe. */
public final class OfflineEncryption implements AutoCloseable {
  private final ResourceKeyrings keyrings;

  public OfflineEncryption(EncryptionSettings settings) {
    this.keyrings = new ResourceKeyrings(settings);
  }

  /** Encrypts the value for a key in Kontiki's layout, or throws StorageException. */
  public byte[] encrypt(String key, byte[] value) {
    return keyrings.keyringFor(key).encrypt(key, value);
  }

  /**
   * Decrypts a value, or throws StorageException.
   *
   * @param key the object's key in Kontiki's layout, which selects the providers
   * @param storedKey the key that the value was stored at, which some providers authenticate
   */
  public byte[] decrypt(String key, String storedKey, byte[] value) {
    return keyrings.keyringFor(key).decrypt(storedKey, value);
  }

  @Override
  public void close() {
    keyrings.close();
  }
}
