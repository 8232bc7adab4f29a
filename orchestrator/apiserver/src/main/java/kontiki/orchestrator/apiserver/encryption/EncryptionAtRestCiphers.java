package kontiki.orchestrator.apiserver.encryption;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import kontiki.orchestrator.apiserver.storage.StorageException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ciphers of one resource. As in Kubernetes, a stored value starts with a prefix that
 * identifies its cipher, such as {@code k8s:enc:aescbc:v1:NAME:}. Thread-safe.
 */
final class EncryptionAtRestCiphers {
  /** Stores values unencrypted. */
  static final EncryptionAtRestCiphers PLAIN =
      new EncryptionAtRestCiphers(List.of(new PrefixedCipher("", null)));

  /** The start of every encrypted value. No unencrypted object starts with it. */
  private static final byte[] ENCRYPTED_PREFIX = "k8s:enc:".getBytes(StandardCharsets.UTF_8);

  private static final int PREFIX_PARTS = 5;

  /** Segments of a storage key up to its resource: empty, registry, group, resource. */
  private static final int RESOURCE_PARTS = 4;

  private static final Logger LOG = LoggerFactory.getLogger(EncryptionAtRestCiphers.class);

  /**
   * @param cipher null for the identity provider
   */
  record PrefixedCipher(byte[] prefix, @Nullable ValueCipher cipher) {
    PrefixedCipher(String prefix, @Nullable ValueCipher cipher) {
      this(prefix.getBytes(StandardCharsets.UTF_8), cipher);
    }
  }

  private final List<PrefixedCipher> ciphers;

  /** The first cipher is used to encrypt, and all are tried to decrypt. */
  EncryptionAtRestCiphers(List<PrefixedCipher> ciphers) {
    this.ciphers = ciphers;
  }

  EncryptionAtRestCiphers followedBy(EncryptionAtRestCiphers other) {
    return new EncryptionAtRestCiphers(
        Stream.concat(ciphers.stream(), other.ciphers.stream()).toList());
  }

  /**
   * @throws StorageException if the value cannot currently be encrypted
   */
  byte[] encrypt(String key, byte[] value) {
    PrefixedCipher first = ciphers.getFirst();
    if (first.cipher() == null) {
      return value;
    }
    try {
      byte[] encrypted = first.cipher().encrypt(value, associatedData(key));
      byte[] stored = Arrays.copyOf(first.prefix(), first.prefix().length + encrypted.length);
      System.arraycopy(encrypted, 0, stored, first.prefix().length, encrypted.length);
      return stored;
    } catch (GeneralSecurityException e) {
      throw failure(key, "cannot be encrypted: " + describe(e), e);
    }
  }

  /**
   * @throws StorageException if no key can decrypt the value
   */
  byte[] decrypt(String key, byte[] stored) {
    if (!startsWith(stored, ENCRYPTED_PREFIX)) {
      if (ciphers.stream().anyMatch(each -> each.cipher() == null)) {
        return stored;
      }
      throw failure(
          key,
          "is not encrypted: add the identity provider to the providers of its resource",
          null);
    }
    GeneralSecurityException failure = null;
    for (PrefixedCipher each : ciphers) {
      if (each.cipher() != null && startsWith(stored, each.prefix())) {
        try {
          return each.cipher().decrypt(stripPrefix(each.prefix(), stored), associatedData(key));
        } catch (GeneralSecurityException e) {
          // Another provider may have a key with the same name.
          failure = e;
        }
      }
    }
    throw failure(
        key,
        "cannot be decrypted: "
            + (failure == null
                ? "the encryption configuration has no key for \"" + prefixOf(stored) + "\""
                : describe(failure)),
        failure);
  }

  /** Logs the storage key but omits it from the exception, which anyone can read at /readyz. */
  private static StorageException failure(
      String key, String reason, @Nullable GeneralSecurityException cause) {
    LOG.warn("encryption error key={} reason=\"the value {}\"", key, reason);
    String resource = key.split("/", RESOURCE_PARTS + 1)[RESOURCE_PARTS - 1];
    return new StorageException("a value of " + resource + " " + reason, cause);
  }

  /** Returns whether a stored value is encrypted the way {@link #encrypt} would encrypt it now. */
  boolean isCurrent(String key, byte[] stored) {
    PrefixedCipher first = ciphers.getFirst();
    if (first.cipher() == null) {
      return !startsWith(stored, ENCRYPTED_PREFIX);
    }
    if (!startsWith(stored, first.prefix())) {
      return false;
    }
    byte[] encrypted = stripPrefix(first.prefix(), stored);
    try {
      // An earlier key may have had the same name.
      first.cipher().decrypt(encrypted, associatedData(key));
      return first.cipher().isCurrent(encrypted);
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  private static byte[] associatedData(String key) {
    return key.getBytes(StandardCharsets.UTF_8);
  }

  private static boolean startsWith(byte[] value, byte[] prefix) {
    return value.length >= prefix.length
        && Arrays.equals(value, 0, prefix.length, prefix, 0, prefix.length);
  }

  private static byte[] stripPrefix(byte[] prefix, byte[] stored) {
    return Arrays.copyOfRange(stored, prefix.length, stored.length);
  }

  /** Returns only the prefix of a stored value, such as {@code k8s:enc:aescbc:v1:NAME:}. */
  private static String prefixOf(byte[] stored) {
    int end = 0;
    for (int colons = 0; end < stored.length && colons < PREFIX_PARTS; end++) {
      if (stored[end] == ':') {
        colons++;
      }
    }
    return new String(stored, 0, end, StandardCharsets.UTF_8);
  }

  private static String describe(GeneralSecurityException e) {
    return e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
  }
}
