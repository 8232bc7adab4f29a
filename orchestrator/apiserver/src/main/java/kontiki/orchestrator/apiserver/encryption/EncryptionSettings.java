package kontiki.orchestrator.apiserver.encryption;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A parsed {@code EncryptionConfiguration}: which resources are encrypted at rest, and how.
 *
 * @param rules a resource uses the rule that names it, otherwise the wildcard for its group,
 *     otherwise the wildcard for all resources
 */
public record EncryptionSettings(List<Rule> rules) {
  /** Disables encryption. */
  public static final EncryptionSettings NONE = new EncryptionSettings(List.of());

  /** The wildcard for a resource or a group. */
  public static final String ANY = "*";

  /** A resource and its API group. The core group is the empty string. */
  public record GroupResource(String group, String resource) {
    /** Parses {@code secrets}, {@code deployments.apps}, {@code *.apps}, {@code *.} or the like. */
    public static GroupResource parse(String text) {
      int dot = text.indexOf('.');
      return dot < 0
          ? new GroupResource("", text)
          : new GroupResource(text.substring(dot + 1), text.substring(0, dot));
    }
  }

  /**
   * @param providers the first is used to encrypt; all are tried to decrypt
   */
  public record Rule(List<GroupResource> resources, List<Provider> providers) {}

  /** An encryption provider. */
  public sealed interface Provider {}

  /** Stores values unencrypted. */
  public record Identity() implements Provider {}

  /** Keys from the configuration file. The first is used to encrypt; all are tried to decrypt. */
  public record LocalKeys(Algorithm algorithm, List<Key> keys) implements Provider {}

  /** The algorithms that Kubernetes supports, named as in the prefix of stored values. */
  public enum Algorithm {
    AESCBC(16, 24, 32),
    AESGCM(16, 24, 32),
    SECRETBOX(32);

    private final List<Integer> keyBytes;

    Algorithm(Integer... keyBytes) {
      this.keyBytes = List.of(keyBytes);
    }

    /** Returns the valid key lengths in bytes. */
    public List<Integer> keyBytes() {
      return keyBytes;
    }
  }

  /** A key and its name, which appears in the prefix of stored values. */
  public record Key(String name, byte[] secret) {}

  /**
   * Encrypts with keys protected by a key management service, reached through a Kubernetes KMS v2
   * plugin.
   *
   * @param socket the plugin's Unix socket
   * @param timeout for each call
   */
  public record KmsProvider(String name, Path socket, Duration timeout) implements Provider {}
}
