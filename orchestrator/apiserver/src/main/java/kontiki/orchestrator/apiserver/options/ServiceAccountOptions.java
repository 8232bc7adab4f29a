package kontiki.orchestrator.apiserver.options;

import java.nio.file.Path;
import java.util.List;
import kontiki.orchestrator.apiserver.ApiServerConfiguration.ServiceAccounts;
import kontiki.orchestrator.apiserver.authentication.ServiceAccountTokenIssuer.TokenPolicy;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Flags for issuing and verifying service account tokens. */
public final class ServiceAccountOptions {
  @Option(
      names = "--service-account-issuer",
      paramLabel = "URL",
      defaultValue = "https://kubernetes.default.svc.cluster.local",
      description =
          "Issuer of service account tokens. If repeated, the first is used for new tokens and all"
              + " are accepted. Default: ${DEFAULT-VALUE}.")
  private List<String> issuers = List.of();

  @Option(
      names = "--api-audiences",
      split = ",",
      paramLabel = "AUDIENCE",
      description =
          "Audiences that a service account token must have one of. Default: the issuers.")
  private List<String> audiences = List.of();

  @Option(
      names = "--service-account-extend-token-expiration",
      arity = "0..1",
      paramLabel = "BOOL",
      defaultValue = "true",
      fallbackValue = "true",
      description = "Make the tokens that are mounted into pods valid for a year. Default: true.")
  private boolean extendExpiration = true;

  @Option(
      names = "--service-account-jwks-uri",
      paramLabel = "URL",
      description =
          "JWKS URI advertised for verifying service account tokens. Default: this server's"
              + " /openid/v1/jwks.")
  private @Nullable String keysUri;

  @Option(
      names = "--service-account-key-file",
      required = true,
      split = ",",
      paramLabel = "FILE",
      description =
          "Public keys, private keys or certificates that verify service account tokens; may be"
              + " repeated. To rotate the signing key, first add the new one here on every server.")
  private List<Path> keys = List.of();

  @Option(
      names = "--service-account-signing-key-file",
      paramLabel = "FILE",
      description = "Private key that signs service account tokens.")
  private @Nullable Path signingKey;

  public ServiceAccounts accounts() {
    if (keysUri != null && !keysUri.startsWith("https://")) {
      throw new IllegalArgumentException(
          "--service-account-jwks-uri: \"" + keysUri + "\" must start with https://");
    }
    List<String> given = audiences.stream().filter(audience -> !audience.isEmpty()).toList();
    return new ServiceAccounts(
        new TokenPolicy(issuers, given.isEmpty() ? issuers : given, extendExpiration),
        keysUri,
        ApiServerFlagParser.files("--service-account-key-file", keys),
        ApiServerFlagParser.optionalFile("--service-account-signing-key-file", signingKey));
  }
}
