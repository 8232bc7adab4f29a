package kontiki.node.gateway.objects;

import java.util.Map;
import java.util.Optional;
import kontiki.node.gateway.route.BackendTls;
import kontiki.orchestrator.client.Store;

/**
 * The TLS settings that BackendTLSPolicies define for Services.
 *
 * @param rules by {@code namespace/service}, or {@code namespace/service:port} with the port's name
 */
public record BackendTlsRules(Map<String, Rule> rules) {
  public static final BackendTlsRules NONE = new BackendTlsRules(Map.of());

  /**
   * The settings for one target.
   *
   * @param tls empty if the policy is unusable; requests then fail and are never sent unencrypted
   */
  public record Rule(Optional<BackendTls> tls) {}

  public BackendTlsRules {
    rules = Map.copyOf(rules);
  }

  /** Returns the key of a target. */
  public static String target(String namespace, String service, String port) {
    return Store.key(namespace, service) + (port.isEmpty() ? "" : ":" + port);
  }

  Optional<Rule> find(String namespace, String service, String port) {
    Rule own = port.isEmpty() ? null : rules.get(target(namespace, service, port));
    return Optional.ofNullable(own)
        .or(() -> Optional.ofNullable(rules.get(target(namespace, service, ""))));
  }
}
