package kontiki.node.gateway.gatewayapi;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.ParentReference;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.node.gateway.route.HostPattern;

/**
 * An HTTPRoute or GRPCRoute with its parents among this controller's Gateways.
 *
 * @param hosts by listener, over all parents; empty if the route is not served
 * @param services the backends, as {@code namespace/name}
 * @param findings the conditions that apply to all parents
 */
record ParsedRoute(
    HasMetadata route,
    Map<ParentReference, RouteAttachment> parents,
    Map<GatewayListener, List<HostPattern>> hosts,
    List<RouteRuleReader.Entry> entries,
    Set<String> services,
    List<GatewayApiCondition> findings) {

  String namespace() {
    return route.getMetadata().getNamespace();
  }
}
