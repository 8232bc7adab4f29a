package kontiki.orchestrator.apiserver.http;

import java.nio.charset.StandardCharsets;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.authentication.ServiceAccountTokenIssuer;
import kontiki.pki.transport.Headers;

/**
 * Serves the documents that let other systems verify service account tokens offline: {@code
 * /.well-known/openid-configuration} and {@code /openid/v1/jwks}. Thread-safe.
 */
public final class OidcDiscoveryRoutes implements RequestDispatcher.PathRoute {
  /** The path of the JWKS on this server. */
  public static final String KEYS_PATH = "/openid/v1/jwks";

  private static final String CONFIGURATION_PATH = "/.well-known/openid-configuration";
  private static final String CACHE_CONTROL = "public, max-age=3600";

  private final byte[] configuration;
  private final byte[] keys;

  /**
   * @param keysUri the advertised JWKS URI
   */
  public OidcDiscoveryRoutes(ServiceAccountTokenIssuer tokens, String keysUri) {
    this.keys = tokens.publicKeys().getBytes(StandardCharsets.UTF_8);
    this.configuration =
        Json.write(
            JsonObject.of(
                "issuer", tokens.issuer(),
                "jwks_uri", keysUri,
                "response_types_supported", JsonArray.of("id_token"),
                "subject_types_supported", JsonArray.of("public"),
                "id_token_signing_alg_values_supported", JsonArray.copyOf(tokens.algorithms())));
  }

  @Override
  public boolean serve(ApiRequest request) {
    String path = request.info().path();
    boolean isConfiguration = path.equals(CONFIGURATION_PATH);
    if (!isConfiguration && !path.equals(KEYS_PATH)) {
      return false;
    }
    Headers headers =
        Headers.of(
            "content-type",
            isConfiguration ? "application/json" : "application/jwk-set+json",
            "cache-control",
            CACHE_CONTROL);
    request.respond(200, headers, isConfiguration ? configuration : keys);
    return true;
  }
}
