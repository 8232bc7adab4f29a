package kontiki.node.gateway.gatewayapi;

import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

/**
 * Decides at which addresses Gateways are served. Every Gateway uses the shared address as far as
 * possible. It also gets a dedicated address if it needs another port, or if an older Gateway has a
 * listener with the same port and hostname on the shared address. It then keeps that address.
 */
final class Placement {
  static final int MAX_ADDRESSES_PER_NAMESPACE = 32;
  static final int MAX_OWN_PORTS_PER_NAMESPACE = 128;

  private final Environment environment;
  private final Set<GatewayListener.Binding> taken = new HashSet<>();
  private final Set<ParsedGateway> withOwnAddress =
      Collections.newSetFromMap(new IdentityHashMap<>());
  private final NamespaceQuota addresses = new NamespaceQuota(MAX_ADDRESSES_PER_NAMESPACE);
  private final NamespaceQuota ports = new NamespaceQuota(MAX_OWN_PORTS_PER_NAMESPACE);

  /**
   * Assigns the addresses, and unbinds the listeners whose port is not available.
   *
   * @param gateways oldest first
   */
  Placement(List<ParsedGateway> gateways, Environment environment) {
    this.environment = environment;
    gateways.forEach(this::place);
  }

  private void place(ParsedGateway gateway) {
    if (needsAddress(gateway) && takeAddress(gateway)) {
      withOwnAddress.add(gateway);
      if (addresses(gateway).isEmpty()) {
        gateway
            .findings()
            .add(
                Finding.notProgrammed(
                    "AddressNotAssigned",
                    "waiting for a load balancer address; see the events of this Gateway and of the"
                        + " Service "
                        + GatewayServices.name(gateway.gateway())));
      }
      return;
    }
    for (GatewayListener listener : gateway.boundListeners()) {
      int port = sharedPort(listener);
      if (listener.port() != port) {
        listener.unbind(
            Finding.rejected(
                "PortUnavailable",
                "the Gateway has no address of its own, and the shared address serves "
                    + listener.binding().protocol()
                    + (port == 0 ? " at no port" : " only at port " + port)));
      } else if (listener.isServing()) {
        taken.add(listener.binding());
      }
    }
  }

  private boolean needsAddress(ParsedGateway gateway) {
    List<GatewayListener> listeners = gateway.boundListeners();
    if (!environment.place().assignsAddresses() || gateway.isPinned() || listeners.isEmpty()) {
      return false;
    }
    return environment.ownAddresses().containsKey(uid(gateway))
        || (listeners.stream().anyMatch(GatewayListener::isServing)
            && listeners.stream().anyMatch(one -> !isShared(one) || taken.contains(one.binding())));
  }

  private boolean takeAddress(ParsedGateway gateway) {
    String namespace = gateway.gateway().getMetadata().getNamespace();
    long count = gateway.boundListeners().stream().map(GatewayListener::port).distinct().count();
    return addresses.has(namespace, 1)
        && ports.take(namespace, count)
        && addresses.take(namespace, 1);
  }

  private int sharedPort(GatewayListener listener) {
    return listener.isSecure() ? environment.place().httpsPort() : environment.place().httpPort();
  }

  private static String uid(ParsedGateway gateway) {
    return String.valueOf(gateway.gateway().getMetadata().getUid());
  }

  /** Returns whether the shared address serves the port and protocol of a listener. */
  boolean isShared(GatewayListener listener) {
    return listener.port() == sharedPort(listener);
  }

  boolean hasOwnAddress(ParsedGateway gateway) {
    return withOwnAddress.contains(gateway);
  }

  /** Returns the addresses for the status of a Gateway. */
  List<String> addresses(ParsedGateway gateway) {
    return hasOwnAddress(gateway)
        ? environment.ownAddresses().getOrDefault(uid(gateway), List.of())
        : environment.place().addresses();
  }
}
