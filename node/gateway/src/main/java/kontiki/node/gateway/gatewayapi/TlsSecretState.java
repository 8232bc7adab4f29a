package kontiki.node.gateway.gatewayapi;

import java.util.Optional;

/**
 * Whether a TLS Secret can be used.
 *
 * @param isUsable also true if only an earlier version was valid, which stays in use
 * @param problem what is wrong with its current version
 */
public record TlsSecretState(boolean isUsable, Optional<String> problem) {}
