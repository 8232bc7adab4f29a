package kontiki.node.gateway.gatewayapi;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.BackendTLSPolicy;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.GRPCRoute;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.Gateway;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.GatewayClass;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.HTTPRoute;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.ReferenceGrant;
import java.util.List;

/** A snapshot of the Gateway API objects. They are never modified. */
public record GatewayApiSnapshot(
    List<GatewayClass> classes,
    List<Gateway> gateways,
    List<HTTPRoute> httpRoutes,
    List<GRPCRoute> grpcRoutes,
    List<ReferenceGrant> grants,
    List<Namespace> namespaces,
    List<BackendTLSPolicy> tlsPolicies) {
  public static final GatewayApiSnapshot NONE =
      new GatewayApiSnapshot(
          List.of(), List.of(), List.of(), List.of(), List.of(), List.of(), List.of());
}
