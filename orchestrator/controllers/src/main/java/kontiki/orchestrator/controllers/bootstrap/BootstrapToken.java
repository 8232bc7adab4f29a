package kontiki.orchestrator.controllers.bootstrap;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.orchestrator.client.Timestamps;
import kontiki.pki.ca.SecretCipher;

/**
 * A bootstrap token, stored in the Secret {@code bootstrap-token-ID} in {@code kube-system}.
 * Immutable.
 *
 * @param id the public token ID, 6 characters
 * @param secret the token secret, 16 characters, or {@link #HIDDEN}; never logged
 * @param usages any of {@link #SIGNING} and {@link #AUTHENTICATION}
 * @param groups the groups that the token authenticates as, in addition to {@code
 *     system:bootstrappers}
 * @param expiration when the token expires; empty for never
 */
public record BootstrapToken(
    String id,
    String secret,
    String description,
    List<String> usages,
    List<String> groups,
    Optional<Instant> expiration) {

  /**
   * Usage: the token signs the cluster-info ConfigMap, which a joining node reads before it trusts
   * the cluster.
   */
  public static final String SIGNING = "signing";

  /** Usage: the token authenticates to the API server, to request a certificate. */
  public static final String AUTHENTICATION = "authentication";

  /** Stands for a secret that cannot be decrypted. */
  public static final String HIDDEN = "*".repeat(16);

  public static final String NAMESPACE = "kube-system";
  public static final String TYPE = "bootstrap.kubernetes.io/token";

  private static final String SECRET_NAME_PREFIX = "bootstrap-token-";
  private static final String USAGE_PREFIX = "usage-bootstrap-";

  /** A secret of 16 bytes, with the nonce and the tag of {@link SecretCipher}. */
  private static final int ENCRYPTED_BYTES = 44;

  private static final Pattern TOKEN_PATTERN = Pattern.compile("([a-z0-9]{6})\\.([a-z0-9]{16})");

  public BootstrapToken {
    usages = List.copyOf(usages);
    groups = List.copyOf(groups);
  }

  /**
   * Parses a token of the form {@code id.secret}.
   *
   * @throws IllegalArgumentException if the format is invalid; the message does not include the
   *     token
   */
  public static BootstrapToken parse(String text) {
    Matcher parts = TOKEN_PATTERN.matcher(text.strip());
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "invalid bootstrap token: expected 6 and 16 lowercase letters or digits separated by a"
              + " dot, such as abcdef.0123456789abcdef");
    }
    return new BootstrapToken(
        parts.group(1), parts.group(2), "", List.of(), List.of(), Optional.empty());
  }

  /**
   * Reads the token from a Secret. Returns empty if the Secret holds no valid token or its name
   * does not match the token ID.
   *
   * @param cipher decrypts a secret that an API server has encrypted
   */
  public static Optional<BootstrapToken> of(Secret secret, Optional<SecretCipher> cipher) {
    Map<String, String> data = secret.getData() == null ? Map.of() : secret.getData();
    String id = value(data, "token-id");
    String stored = data.getOrDefault("token-secret", "");
    String password =
        Base64.getDecoder().decode(stored).length == ENCRYPTED_BYTES
            ? cipher
                .flatMap(one -> one.decrypt(secretName(id), stored))
                .map(bytes -> new String(bytes, StandardCharsets.US_ASCII))
                .orElse(HIDDEN)
            : value(data, "token-secret");
    if (!TYPE.equals(secret.getType())
        || !NAMESPACE.equals(secret.getMetadata().getNamespace())
        || !secretName(id).equals(secret.getMetadata().getName())
        || !(password.equals(HIDDEN) || TOKEN_PATTERN.matcher(id + "." + password).matches())) {
      return Optional.empty();
    }
    return Optional.of(
        new BootstrapToken(
            id,
            password,
            value(data, "description"),
            Stream.of(AUTHENTICATION, SIGNING)
                .filter(usage -> value(data, USAGE_PREFIX + usage).equals("true"))
                .toList(),
            Arrays.stream(value(data, "auth-extra-groups").split(","))
                .filter(group -> !group.isEmpty())
                .toList(),
            expirationOf(secret)));
  }

  /** An unparsable expiration counts as expired, as it does in the authenticator. */
  static Optional<Instant> expirationOf(Secret secret) {
    String expiry = value(Objects.requireNonNullElse(secret.getData(), Map.of()), "expiration");
    return expiry.isEmpty()
        ? Optional.empty()
        : Timestamps.parse(expiry).or(() -> Optional.of(Instant.EPOCH));
  }

  private static String value(Map<String, String> data, String key) {
    return new String(
        Base64.getDecoder().decode(data.getOrDefault(key, "")), StandardCharsets.UTF_8);
  }

  public static String secretName(String id) {
    return SECRET_NAME_PREFIX + id;
  }

  /** Returns the Secret that stores this token. */
  public Secret toSecret() {
    Map<String, String> data = new LinkedHashMap<>();
    put(data, "token-id", id);
    put(data, "token-secret", secret);
    usages.forEach(usage -> put(data, USAGE_PREFIX + usage, "true"));
    if (!description.isEmpty()) {
      put(data, "description", description);
    }
    if (!groups.isEmpty()) {
      put(data, "auth-extra-groups", String.join(",", groups));
    }
    expiration.ifPresent(expiry -> put(data, "expiration", Timestamps.format(expiry)));
    return new SecretBuilder()
        .withNewMetadata()
        .withName(secretName(id))
        .withNamespace(NAMESPACE)
        .endMetadata()
        .withType(TYPE)
        .withData(data)
        .build();
  }

  private static void put(Map<String, String> data, String key, String value) {
    data.put(key, Base64.getEncoder().encodeToString(value.getBytes(StandardCharsets.UTF_8)));
  }

  public boolean isExpired(Instant now) {
    return expiration.filter(expiry -> !now.isBefore(expiry)).isPresent();
  }

  /** Returns the full token, {@code id.secret}. */
  public String text() {
    return id + "." + secret;
  }

  @Override
  public String toString() {
    return "BootstrapToken[id=" + id + "]";
  }
}
