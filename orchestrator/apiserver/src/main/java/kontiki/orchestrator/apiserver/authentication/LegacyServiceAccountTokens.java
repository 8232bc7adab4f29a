package kontiki.orchestrator.apiserver.authentication;

import com.nimbusds.jwt.JWTClaimsSet;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.text.ParseException;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.authentication.ServiceAccountTokenIssuer.BoundObjectLookup;
import org.jspecify.annotations.Nullable;

/**
 * Checks the tokens that the controller manager writes to Secrets of type {@code
 * kubernetes.io/service-account-token}. Such a token never expires. It is valid only while its
 * Secret still holds it and its service account exists with the same uid. Stateless.
 */
final class LegacyServiceAccountTokens {
  static final String ISSUER = "kubernetes/serviceaccount";

  private static final String PREFIX = "kubernetes.io/serviceaccount/";

  private LegacyServiceAccountTokens() {}

  /** Returns the user of a token whose signature the caller has verified. */
  static Optional<ApiUserInfo> user(String token, JWTClaimsSet claims, BoundObjectLookup lookup)
      throws ParseException {
    String namespace = claims.getStringClaim(PREFIX + "namespace");
    String secretName = claims.getStringClaim(PREFIX + "secret.name");
    String name = claims.getStringClaim(PREFIX + "service-account.name");
    String uid = claims.getStringClaim(PREFIX + "service-account.uid");
    if (namespace == null || secretName == null || name == null || uid == null) {
      return Optional.empty();
    }
    JsonObject secret = unlessDeleted(lookup.find("secrets", namespace, secretName));
    JsonObject account = unlessDeleted(lookup.find("serviceaccounts", namespace, name));
    if (secret == null
        || account == null
        || !holds(secret, token)
        || !uid.equals(account.stringAt("metadata", "uid"))) {
      return Optional.empty();
    }
    return Optional.of(ServiceAccountTokenIssuer.userInfo(namespace, name, uid, Map.of()));
  }

  /** A finalizer must not keep a revoked token valid. */
  private static @Nullable JsonObject unlessDeleted(@Nullable JsonObject object) {
    return object == null || object.at("metadata", "deletionTimestamp") != null ? null : object;
  }

  private static boolean holds(JsonObject secret, String token) {
    String stored = secret.stringAt("data", "token");
    return stored != null
        && MessageDigest.isEqual(
            stored.getBytes(StandardCharsets.UTF_8),
            Base64.getEncoder().encode(token.getBytes(StandardCharsets.UTF_8)));
  }
}
