package kontiki.node.gateway.gatewayapi;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.Gateway;
import java.util.List;
import kontiki.node.gateway.route.HostOwners;

/**
 * The result of translating the Gateway API objects.
 *
 * @param owners the owners of the hosts of Gateways, routes and Ingresses
 * @param history for the next translation
 * @param shared the listeners on the address that is shared with Ingresses
 * @param statuses the statuses that need updating
 */
public record Translation(
    HostOwners owners,
    ClaimHistory history,
    Site shared,
    List<OwnAddress> ownAddresses,
    List<Status> statuses) {

  /** A Gateway that needs a dedicated address. */
  public record OwnAddress(Gateway gateway, List<Port> ports) {}

  /** A port on a Gateway's dedicated address. */
  public record Port(int number, boolean isSecure, Site site) {}

  /** The desired status of an object. */
  public record Status(HasMetadata object, Object wanted) {}
}
