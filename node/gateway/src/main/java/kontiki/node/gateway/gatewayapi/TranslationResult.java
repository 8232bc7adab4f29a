package kontiki.node.gateway.gatewayapi;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.Gateway;
import java.util.List;
import kontiki.node.gateway.route.HostnameNamespaceOwners;

/**
 * The result of translating the Gateway API objects.
 *
 * @param owners the owners of the hosts of Gateways, routes and Ingresses
 * @param history for the next translation
 * @param shared the listeners on the address that is shared with Ingresses
 * @param statuses the statuses that need updating
 */
public record TranslationResult(
    HostnameNamespaceOwners owners,
    HostClaimHistory history,
    ListenerGroup shared,
    List<DedicatedAddress> dedicatedAddresses,
    List<Status> statuses) {

  /** A Gateway that needs a dedicated address. */
  public record DedicatedAddress(Gateway gateway, List<Port> ports) {}

  /** A port on a Gateway's dedicated address. */
  public record Port(int number, boolean isSecure, ListenerGroup listeners) {}

  /** The desired status of an object. */
  public record Status(HasMetadata object, Object desired) {}
}
