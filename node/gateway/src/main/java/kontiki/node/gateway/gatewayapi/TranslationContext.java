package kontiki.node.gateway.gatewayapi;

import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The inputs of a translation other than the Gateway API objects.
 *
 * @param secrets the state of a TLS Secret, by {@code namespace/name}
 * @param caCertificates PEM by ConfigMap, as {@code namespace/name}
 * @param dedicatedAddresses the addresses of each Gateway that has a Service, by the Gateway's UID;
 *     an empty list until an address is assigned
 * @param now the current time as an API timestamp
 */
public record TranslationContext(
    GatewayApiTranslator.AddressConfig addressConfig,
    Function<String, TlsSecretState> secrets,
    Map<String, String> caCertificates,
    Map<String, List<String>> dedicatedAddresses,
    String now) {}
