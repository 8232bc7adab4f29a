package kontiki.node.gateway.gatewayapi;

import java.util.Optional;

/**
 * Whether a TLS Secret can be used.
 *
 * @param isUsable also true if only an earlier version was valid, which stays in use
 * @param problem what is wrong with its current version
 */
public record TlsSecretState(boolean isUsable, Optional<String> problem) {
  public static final TlsSecretState VALID = new TlsSecretState(true, Optional.empty());

  public static TlsSecretState unusable(String problem) {
    return new TlsSecretState(false, Optional.of(problem));
  }
}
