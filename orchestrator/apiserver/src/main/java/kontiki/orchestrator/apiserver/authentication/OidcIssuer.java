package kontiki.orchestrator.apiserver.authentication;

import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.apiserver.authentication.ClaimMapping.Claim;
import org.jspecify.annotations.Nullable;

/**
 * A trusted OpenID Connect issuer and the rules for its tokens.
 *
 * @param url the https URL in the tokens' issuer claim
 * @param discovery the https URL of the discovery document
 * @param audiences a token must have at least one of these
 * @param algorithms the allowed signing algorithms
 */
public record OidcIssuer(
    URI url, URI discovery, List<String> audiences, Set<String> algorithms, OidcClaimRules rules) {
  private static final String DISCOVERY_PATH = "/.well-known/openid-configuration";

  /**
   * @throws IllegalArgumentException if a URL is not https or there is no audience
   */
  public OidcIssuer {
    for (URI each : List.of(url, discovery)) {
      if (!"https".equals(each.getScheme()) || each.getHost() == null) {
        throw new IllegalArgumentException("\"" + each + "\" is not of the form https://HOST/PATH");
      }
    }
    if (audiences.isEmpty()) {
      throw new IllegalArgumentException("a client ID (audience) is required");
    }
    audiences = List.copyOf(audiences);
    algorithms = Set.copyOf(algorithms);
  }

  /** Returns the default URL of an issuer's discovery document. */
  public static URI defaultDiscoveryUrl(URI url) {
    return URI.create(url.toString().replaceAll("/+$", "") + DISCOVERY_PATH);
  }

  /**
   * Creates an issuer that maps plain claims, without CEL.
   *
   * @param groups null if tokens have no groups claim
   * @param required claims that must have the given values
   */
  public static OidcIssuer of(
      URI url,
      List<String> audiences,
      Claim username,
      @Nullable Claim groups,
      Map<String, String> required,
      Set<String> algorithms) {
    OidcClaimRules.Mappings mappings =
        new OidcClaimRules.Mappings(username, groups, null, Map.of());
    OidcClaimRules rules = new OidcClaimRules(required, List.of(), mappings, List.of());
    return new OidcIssuer(url, defaultDiscoveryUrl(url), audiences, algorithms, rules);
  }
}
