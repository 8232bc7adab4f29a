package kontiki.node.gateway.gatewayapi;

import io.fabric8.kubernetes.api.model.gatewayapi.v1.Gateway;
import java.util.List;

/**
 * A Gateway of this controller.
 *
 * @param isPinned whether {@code spec.addresses} requests the shared address
 * @param findings conditions of the Gateway as a whole; extended during the translation
 */
record ParsedGateway(
    Gateway gateway,
    List<GatewayListener> listeners,
    boolean isPinned,
    List<GatewayApiCondition> findings) {
  List<GatewayListener> boundListeners() {
    return listeners.stream().filter(GatewayListener::isBound).toList();
  }
}
