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
final class GatewayAddressPlanner {
  static final int MAX_ADDRESSES_PER_NAMESPACE = 32;
  static final int MAX_DEDICATED_PORTS_PER_NAMESPACE = 128;

  private final TranslationContext context;
  private final Set<GatewayListener.Binding> taken = new HashSet<>();
  private final Set<ParsedGateway> withDedicatedAddress =
      Collections.newSetFromMap(new IdentityHashMap<>());
  private final GatewayApiNamespaceLimit addresses =
      new GatewayApiNamespaceLimit(MAX_ADDRESSES_PER_NAMESPACE);
  private final GatewayApiNamespaceLimit ports =
      new GatewayApiNamespaceLimit(MAX_DEDICATED_PORTS_PER_NAMESPACE);

  /**
   * Assigns the addresses, and unbinds the listeners whose port is not available.
   *
   * @param gateways oldest first
   */
  GatewayAddressPlanner(List<ParsedGateway> gateways, TranslationContext context) {
    this.context = context;
    gateways.forEach(this::place);
  }

  private void place(ParsedGateway gateway) {
    if (needsAddress(gateway) && takeAddress(gateway)) {
      withDedicatedAddress.add(gateway);
      if (addresses(gateway).isEmpty()) {
        gateway
            .findings()
            .add(
                GatewayApiCondition.notProgrammed(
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
            GatewayApiCondition.rejected(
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
    if (!context.addressConfig().assignsAddresses() || gateway.isPinned() || listeners.isEmpty()) {
      return false;
    }
    return context.dedicatedAddresses().containsKey(uid(gateway))
        || (listeners.stream().anyMatch(GatewayListener::isServing)
            && listeners.stream().anyMatch(one -> !isShared(one) || taken.contains(one.binding())));
  }

  private boolean takeAddress(ParsedGateway gateway) {
    String namespace = gateway.gateway().getMetadata().getNamespace();
    long count = gateway.boundListeners().stream().map(GatewayListener::port).distinct().count();
    return addresses.hasCapacity(namespace, 1)
        && ports.tryAcquire(namespace, count)
        && addresses.tryAcquire(namespace, 1);
  }

  private int sharedPort(GatewayListener listener) {
    return listener.isSecure()
        ? context.addressConfig().httpsPort()
        : context.addressConfig().httpPort();
  }

  private static String uid(ParsedGateway gateway) {
    return String.valueOf(gateway.gateway().getMetadata().getUid());
  }

  /** Returns whether the shared address serves the port and protocol of a listener. */
  boolean isShared(GatewayListener listener) {
    return listener.port() == sharedPort(listener);
  }

  boolean hasDedicatedAddress(ParsedGateway gateway) {
    return withDedicatedAddress.contains(gateway);
  }

  /** Returns the addresses for the status of a Gateway. */
  List<String> addresses(ParsedGateway gateway) {
    return hasDedicatedAddress(gateway)
        ? context.dedicatedAddresses().getOrDefault(uid(gateway), List.of())
        : context.addressConfig().addresses();
  }
}
