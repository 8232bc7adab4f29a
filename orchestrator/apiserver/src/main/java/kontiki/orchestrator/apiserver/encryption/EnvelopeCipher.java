package kontiki.orchestrator.apiserver.encryption;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Set;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.KmsProvider;
import kontiki.orchestrator.apiserver.encryption.pb.EncryptResponse;
import kontiki.orchestrator.apiserver.encryption.pb.EncryptedDEKSourceType;
import kontiki.orchestrator.apiserver.encryption.pb.EncryptedObject;
import kontiki.orchestrator.apiserver.encryption.pb.StatusResponse;
import kontiki.orchestrator.apiserver.outbound.TtlCache;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * KMS v2 envelope encryption. Encrypts with a locally generated seed, which the KMS plugin encrypts
 * and which is stored with each value. The plugin is called once per seed, not once per value.
 *
 * <p>A dedicated thread polls the plugin's health and key ID, and generates a new seed when the key
 * changes. While the plugin is down, encryption keeps working for {@link #SEED_VALIDITY}, and
 * values with cached seeds can still be decrypted. Thread-safe.
 */
final class EnvelopeCipher implements ValueCipher, AutoCloseable {
  /** How long a seed may be used to encrypt after the plugin was last seen healthy. */
  static final Duration SEED_VALIDITY = Duration.ofMinutes(3);

  private static final Duration HEALTHY_POLL_INTERVAL = Duration.ofMinutes(1);
  private static final Duration UNHEALTHY_POLL_INTERVAL = Duration.ofSeconds(10);

  /** How long decrypted seeds are cached. */
  private static final Duration SEED_CACHE_TTL = Duration.ofDays(1);

  /** Maximum length of a key ID and of an encrypted seed. */
  private static final int MAX_FIELD_LENGTH = 1_024;

  private static final Set<String> VERSIONS = Set.of("v2", "v2beta1");

  private static final Logger LOG = LoggerFactory.getLogger(EnvelopeCipher.class);

  /**
   * The seed currently used to encrypt.
   *
   * @param envelope the metadata stored with each value
   */
  private record ActiveSeed(ValueCipher cipher, EncryptedObject envelope, long expiryNanos) {}

  private final KmsProvider service;
  private final KmsClient client;
  private final TtlCache<EncryptedObject, ValueCipher> seedCache = new TtlCache<>();
  private final Thread thread;
  private volatile @Nullable ActiveSeed activeSeed;
  private volatile @Nullable String problem;

  private EnvelopeCipher(KmsProvider service) {
    this.service = service;
    this.client = new KmsClient(service);
    this.thread = Thread.ofVirtual().name("key-service-" + service.name()).unstarted(this::run);
  }

  /** Polls the plugin once and starts the polling thread. The plugin does not have to be up yet. */
  static EnvelopeCipher open(KmsProvider service) {
    EnvelopeCipher cipher = new EnvelopeCipher(service);
    cipher.pollStatus();
    cipher.thread.start();
    return cipher;
  }

  private void run() {
    try {
      while (true) {
        Thread.sleep(problem == null ? HEALTHY_POLL_INTERVAL : UNHEALTHY_POLL_INTERVAL);
        pollStatus();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void pollStatus() {
    try {
      long expiry = System.nanoTime() + SEED_VALIDITY.toNanos();
      String keyId = keyId(client.status());
      ActiveSeed active = activeSeed;
      activeSeed =
          active != null && active.envelope().getKeyID().equals(keyId)
              ? new ActiveSeed(active.cipher(), active.envelope(), expiry)
              : newSeed(keyId, expiry);
      problem = null;
    } catch (GeneralSecurityException e) {
      if (!String.valueOf(e.getMessage()).equals(problem)) {
        LOG.warn("KMS plugin unavailable name={} cause={}", service.name(), e.getMessage());
      }
      problem = String.valueOf(e.getMessage());
    }
  }

  private String keyId(StatusResponse status) throws GeneralSecurityException {
    if (!status.getHealthz().equals("ok")) {
      throw pluginError("is unhealthy: " + status.getHealthz());
    }
    if (!VERSIONS.contains(status.getVersion())) {
      throw pluginError("has API version \"" + status.getVersion() + "\", expected v2");
    }
    return status.getKeyId();
  }

  private ActiveSeed newSeed(String keyId, long expiry) throws GeneralSecurityException {
    byte[] seed = new byte[HkdfGcmCipher.SEED_BYTES];
    new SecureRandom().nextBytes(seed);
    EncryptResponse encrypted = client.encrypt(seed);
    if (!encrypted.getKeyId().equals(keyId)) {
      throw pluginError("encrypted with a different key ID than its status reports");
    }
    if (keyId.isEmpty() || keyId.length() > MAX_FIELD_LENGTH) {
      throw pluginError("must return a key ID of 1 to " + MAX_FIELD_LENGTH + " characters");
    }
    ByteString source = encrypted.getCiphertext();
    if (source.isEmpty() || source.size() > MAX_FIELD_LENGTH) {
      throw pluginError("must return a ciphertext of 1 to " + MAX_FIELD_LENGTH + " bytes");
    }
    EncryptedObject envelope =
        EncryptedObject.newBuilder()
            .setKeyID(keyId)
            .setEncryptedDEKSource(source)
            .putAllAnnotations(encrypted.getAnnotationsMap())
            .setEncryptedDEKSourceType(EncryptedDEKSourceType.HKDF_SHA256_XNONCE_AES_GCM_SEED)
            .build();
    ValueCipher cipher = new HkdfGcmCipher(seed);
    seedCache.put(envelope, cipher, SEED_CACHE_TTL.toNanos());
    LOG.info("KMS plugin has a new key name={}", service.name());
    return new ActiveSeed(cipher, envelope, expiry);
  }

  private GeneralSecurityException pluginError(String reason) {
    return new GeneralSecurityException("KMS plugin " + service.name() + " " + reason);
  }

  /** Returns why the plugin is currently unusable, or null if it is healthy. */
  @Nullable String problem() {
    return problem;
  }

  @Override
  public byte[] encrypt(byte[] value, byte[] storageKey) throws GeneralSecurityException {
    ActiveSeed active = activeSeed;
    if (active == null || System.nanoTime() - active.expiryNanos() > 0) {
      throw new GeneralSecurityException(String.valueOf(problem));
    }
    return active.envelope().toBuilder()
        .setEncryptedData(ByteString.copyFrom(active.cipher().encrypt(value, storageKey)))
        .build()
        .toByteArray();
  }

  @Override
  public byte[] decrypt(byte[] encrypted, byte[] storageKey) throws GeneralSecurityException {
    EncryptedObject value = parse(encrypted);
    EncryptedObject envelope = value.toBuilder().clearEncryptedData().build();
    ValueCipher cipher = seedCache.get(envelope);
    if (cipher == null) {
      byte[] seed = client.decryptSeed(value);
      cipher =
          switch (value.getEncryptedDEKSourceType()) {
            case AES_GCM_KEY -> new AesCipher(AesCipher.Mode.GCM, seed);
            case HKDF_SHA256_XNONCE_AES_GCM_SEED -> new HkdfGcmCipher(seed);
            case UNRECOGNIZED -> throw new GeneralSecurityException("unknown DEK source type");
          };
      seedCache.put(envelope, cipher, SEED_CACHE_TTL.toNanos());
    }
    return cipher.decrypt(value.getEncryptedData().toByteArray(), storageKey);
  }

  @Override
  public boolean isCurrent(byte[] encrypted) {
    ActiveSeed active = activeSeed;
    try {
      EncryptedObject value = parse(encrypted);
      return active == null
          || value.getKeyID().equals(active.envelope().getKeyID())
              && value.getEncryptedDEKSourceType() == active.envelope().getEncryptedDEKSourceType();
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  private static EncryptedObject parse(byte[] encrypted) throws GeneralSecurityException {
    try {
      return EncryptedObject.parseFrom(encrypted);
    } catch (InvalidProtocolBufferException e) {
      throw new GeneralSecurityException("the encrypted object is corrupt: " + e.getMessage(), e);
    }
  }

  @Override
  public void close() {
    thread.interrupt();
    client.close();
  }
}
