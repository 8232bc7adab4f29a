package kontiki.node.gateway.objects;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The state that the Ingresses of all namespaces share while they are translated, oldest first. An
 * Ingress adds only hosts that its namespace may use. Not thread-safe.
 */
final class IngressClusterState {
  final IngressPlan.Context context;

  /** The paths of the canaries, oldest first. */
  final Map<CanaryIngress.Slot, List<CanaryIngress.Offer>> canaries = new HashMap<>();

  /** The Ingress that owns each path so far. */
  final Map<IngressRouteBuilder.PathKey, String> taken = new HashMap<>();

  final BlockedHosts blockedHosts = new BlockedHosts();
  final NginxLocations nginx = new NginxLocations();
  final TraefikPrecedence traefik = new TraefikPrecedence();

  IngressClusterState(IngressPlan.Context context) {
    this.context = context;
  }
}
