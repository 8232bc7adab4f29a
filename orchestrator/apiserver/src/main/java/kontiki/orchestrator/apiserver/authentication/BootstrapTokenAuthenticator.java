package kontiki.orchestrator.apiserver.authentication;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates bootstrap tokens, which new nodes use to request a certificate. A token needs an
 * unexpired secret {@code bootstrap-token-ID} of type bootstrap.kubernetes.io/token in kube-system
 * that has authentication usage enabled. Thread-safe.
 */
public final class BootstrapTokenAuthenticator implements TokenAuthenticator {
  private static final Pattern TOKEN = Pattern.compile("([a-z0-9]{6})\\.([a-z0-9]{16})");
  private static final Pattern GROUP =
      Pattern.compile("system:bootstrappers:[a-z0-9:-]{0,255}[a-z0-9]");
  static final String TYPE = "bootstrap.kubernetes.io/token";

  private final InstantSource clock;
  private final SecretLookup secrets;
  private final BootstrapTokenEncryption encryption;

  /** Looks up a secret in kube-system by name. Returns null if it does not exist. */
  @FunctionalInterface
  public interface SecretLookup {
    @Nullable JsonObject find(String name);
  }

  public BootstrapTokenAuthenticator(
      InstantSource clock, SecretLookup secrets, BootstrapTokenEncryption encryption) {
    this.encryption = encryption;
    this.clock = clock;
    this.secrets = secrets;
  }

  @Override
  public Optional<Result> authenticate(String token, List<String> audiences) {
    Matcher parts = TOKEN.matcher(token);
    if (!parts.matches() || !audiences.isEmpty()) {
      return Optional.empty();
    }
    String id = parts.group(1);
    JsonObject secret = secrets.find("bootstrap-token-" + id);
    if (secret == null
        || !secret.string("type", "").equals(TYPE)
        || secret.stringAt("metadata", "deletionTimestamp") != null) {
      return Optional.empty();
    }
    JsonObject data = secret.ensureObject("data");
    boolean valid =
        constantTimeEquals(parts.group(2), encryption.tokenSecret(secret).orElse(""))
            && id.equals(value(data, "token-id"))
            && value(data, "usage-bootstrap-authentication").equals("true")
            && !isExpired(value(data, "expiration"));
    return valid
        ? Optional.of(
            new Result(
                new ApiUserInfo("system:bootstrap:" + id, "", groups(data), Map.of()), List.of()))
        : Optional.empty();
  }

  private static String value(JsonObject data, String key) {
    return new String(Base64.getDecoder().decode(data.string(key, "")), StandardCharsets.UTF_8);
  }

  private static boolean constantTimeEquals(String given, String expected) {
    return MessageDigest.isEqual(
        given.getBytes(StandardCharsets.UTF_8), expected.getBytes(StandardCharsets.UTF_8));
  }

  /** An unparsable expiration is treated as expired. */
  private boolean isExpired(String expiration) {
    if (expiration.isEmpty()) {
      return false;
    }
    Instant expiresAt = Timestamps.parse(expiration);
    return expiresAt == null || !clock.instant().isBefore(expiresAt);
  }

  private static List<String> groups(JsonObject data) {
    List<String> groups = new ArrayList<>();
    groups.add("system:bootstrappers");
    for (String group : value(data, "auth-extra-groups").split(",")) {
      if (GROUP.matcher(group).matches()) {
        groups.add(group);
      }
    }
    return groups;
  }
}
