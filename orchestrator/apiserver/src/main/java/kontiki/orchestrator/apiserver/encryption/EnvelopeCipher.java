package kontiki.orchestrator.apiserver.encryption;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Set;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.KeyService;
import kontiki.orchestrator.apiserver.encryption.pb.EncryptResponse;
import kontiki.orchestrator.apiserver.encryption.pb.EncryptedDEKSourceType;
import kontiki.orchestrator.apiserver.encryption.pb.EncryptedObject;
import kontiki.orchestrator.apiserver.encryption.pb.StatusResponse;
import kontiki.orchestrator.apiserver.outbound.Remembered;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * KMS v2 envelope encryption. Encrypts with a locally generated seed, which the KMS plugin encrypts
 * and which is stored with each value. The plugin is called once per seed, not once per value.
 *
 * <p>A dedicated thread polls the plugin's health and key ID, and generates a new seed when the key
 * changes. While the plugin is down, encryption keeps working for {@link #LASTS}, and values with
 * cached seeds can still be decrypted. Thread-safe.
 */
final class EnvelopeCipher implements ValueCipher, AutoCloseable {
  /** How long a seed may be used to encrypt after the plugin was last seen healthy. */
  static final Duration LASTS = Duration.ofMinutes(3);

  private static final Duration LOOK_AGAIN = Duration.ofMinutes(1);
  private static final Duration LOOK_AGAIN_WHEN_ILL = Duration.ofSeconds(10);

  /** How long decrypted seeds are cached. */
  private static final Duration REMEMBER = Duration.ofDays(1);

  /** Maximum length of a key ID and of an encrypted seed. */
  private static final int NAME_MAX = 1_024;

  private static final Set<String> VERSIONS = Set.of("v2", "v2beta1");

  private static final Logger LOG = LoggerFactory.getLogger(EnvelopeCipher.class);

  /**
   * The seed currently used to encrypt.
   *
   * @param envelope the metadata stored with each value
   */
  private record Seal(ValueCipher cipher, EncryptedObject envelope, long endNanos) {}

  private final KeyService service;
  private final KeyServiceClient client;
  private final Remembered<EncryptedObject, ValueCipher> known = new Remembered<>();
  private final Thread thread;
  private volatile @Nullable Seal seal;
  private volatile @Nullable String problem;

  private EnvelopeCipher(KeyService service) {
    this.service = service;
    this.client = new KeyServiceClient(service);
    this.thread = Thread.ofVirtual().name("key-service-" + service.name()).unstarted(this::run);
  }

  /** Polls the plugin once and starts the polling thread. The plugin does not have to be up yet. */
  static EnvelopeCipher open(KeyService service) {
    EnvelopeCipher cipher = new EnvelopeCipher(service);
    cipher.look();
    cipher.thread.start();
    return cipher;
  }

  private void run() {
    try {
      while (true) {
        Thread.sleep(problem == null ? LOOK_AGAIN : LOOK_AGAIN_WHEN_ILL);
        look();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void look() {
    try {
      long end = System.nanoTime() + LASTS.toNanos();
      String keyId = keyId(client.status());
      Seal now = seal;
      seal =
          now != null && now.envelope().getKeyID().equals(keyId)
              ? new Seal(now.cipher(), now.envelope(), end)
              : newSeal(keyId, end);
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
      throw refused("is unhealthy: " + status.getHealthz());
    }
    if (!VERSIONS.contains(status.getVersion())) {
      throw refused("has API version \"" + status.getVersion() + "\", expected v2");
    }
    return status.getKeyId();
  }

  private Seal newSeal(String keyId, long end) throws GeneralSecurityException {
    byte[] seed = new byte[SeededCipher.SEED_BYTES];
    new SecureRandom().nextBytes(seed);
    EncryptResponse encrypted = client.encrypt(seed);
    if (!encrypted.getKeyId().equals(keyId)) {
      throw refused("encrypted with a different key ID than its status reports");
    }
    if (keyId.isEmpty() || keyId.length() > NAME_MAX) {
      throw refused("must return a key ID of 1 to " + NAME_MAX + " characters");
    }
    ByteString source = encrypted.getCiphertext();
    if (source.isEmpty() || source.size() > NAME_MAX) {
      throw refused("must return a ciphertext of 1 to " + NAME_MAX + " bytes");
    }
    EncryptedObject envelope =
        EncryptedObject.newBuilder()
            .setKeyID(keyId)
            .setEncryptedDEKSource(source)
            .putAllAnnotations(encrypted.getAnnotationsMap())
            .setEncryptedDEKSourceType(EncryptedDEKSourceType.HKDF_SHA256_XNONCE_AES_GCM_SEED)
            .build();
    ValueCipher cipher = new SeededCipher(seed);
    known.keep(envelope, cipher, REMEMBER.toNanos());
    LOG.info("KMS plugin has a new key name={}", service.name());
    return new Seal(cipher, envelope, end);
  }

  private GeneralSecurityException refused(String why) {
    return new GeneralSecurityException("KMS plugin " + service.name() + " " + why);
  }

  /** Returns why the plugin is currently unusable, or null if it is healthy. */
  @Nullable String problem() {
    return problem;
  }

  @Override
  public byte[] encrypt(byte[] value, byte[] place) throws GeneralSecurityException {
    Seal now = seal;
    if (now == null || System.nanoTime() - now.endNanos() > 0) {
      throw new GeneralSecurityException(String.valueOf(problem));
    }
    return now.envelope().toBuilder()
        .setEncryptedData(ByteString.copyFrom(now.cipher().encrypt(value, place)))
        .build()
        .toByteArray();
  }

  @Override
  public byte[] decrypt(byte[] encrypted, byte[] place) throws GeneralSecurityException {
    EncryptedObject value = parse(encrypted);
    EncryptedObject envelope = value.toBuilder().clearEncryptedData().build();
    ValueCipher cipher = known.find(envelope);
    if (cipher == null) {
      byte[] seed = client.decryptSeed(value);
      cipher =
          switch (value.getEncryptedDEKSourceType()) {
            case AES_GCM_KEY -> new AesCipher(AesCipher.Mode.GCM, seed);
            case HKDF_SHA256_XNONCE_AES_GCM_SEED -> new SeededCipher(seed);
            case UNRECOGNIZED -> throw new GeneralSecurityException("unknown DEK source type");
          };
      known.keep(envelope, cipher, REMEMBER.toNanos());
    }
    return cipher.decrypt(value.getEncryptedData().toByteArray(), place);
  }

  @Override
  public boolean isCurrent(byte[] encrypted) {
    Seal now = seal;
    try {
      EncryptedObject value = parse(encrypted);
      return now == null
          || value.getKeyID().equals(now.envelope().getKeyID())
              && value.getEncryptedDEKSourceType() == now.envelope().getEncryptedDEKSourceType();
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
