package kontiki.node.gateway.route;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import kontiki.orchestrator.api.value.Cidr;

/**
 * Restricts the addresses that a tenant can make the gateway connect to. The gateway runs in the
 * host network, where it can reach more than a pod can.
 *
 * @param isNodeAddress whether an address belongs to this node; may block
 * @param isClusterAddress whether an address belongs to a pod or a Service
 * @param isGatewayListener whether the gateway listens on an address of the node, which is then
 *     public anyway
 */
public record AddressGuard(
    Predicate<InetAddress> isNodeAddress,
    Predicate<InetAddress> isClusterAddress,
    Predicate<InetSocketAddress> isGatewayListener) {

  /** "This network", IPv4 within IPv6, and the metadata services that are not link-local. */
  private static final List<Cidr> RESERVED =
      Stream.of(
              "0.0.0.0/8",
              "::/96",
              "::ffff:0:0/96",
              "100.100.100.200",
              "168.63.129.16",
              "fd00:ec2::254",
              "fd20:ce::254")
          .map(CidrLists::parseEntry)
          .toList();

  /** Checks an EndpointSlice's address. Node addresses are allowed, for hostNetwork pods. */
  public static boolean allowsEndpoint(InetAddress address) {
    return !address.isLoopbackAddress()
        && !address.isLinkLocalAddress()
        && !address.isMulticastAddress()
        && !CidrLists.anyContains(RESERVED, address);
  }

  /** Returns whether an ExternalName that does not name a Service may resolve to an address. */
  public boolean allowsExternal(InetSocketAddress target) {
    InetAddress address = target.getAddress();
    return allowsEndpoint(address)
        && !isNodeAddress.test(address)
        && !isClusterAddress.test(address);
  }

  /** Like {@link #allowsExternal}, for an auth-url, whose server this gateway often publishes. */
  public boolean allowsAuthServer(InetSocketAddress target) {
    InetAddress address = target.getAddress();
    return allowsExternal(target)
        || (allowsEndpoint(address)
            && isNodeAddress.test(address)
            && isGatewayListener.test(target));
  }
}
