package kontiki.node.proxy.network;

import java.util.List;
import java.util.Optional;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.objects.network.IpAddressParser;

/**
 * The bridge port of one pod, and the addresses that the CNI plugins gave that pod.
 *
 * @param name the name of the pod's veth interface on the node
 * @param mac the MAC address of the interface in the pod
 */
record PodBridgePort(String name, String mac, List<String> addresses) {

  /**
   * Reads a CNI result, as the container runtime has stored it. Returns empty if the result does
   * not attach a pod to {@link PodNetwork#BRIDGE}.
   */
  static Optional<PodBridgePort> of(byte[] storedResult) {
    JsonObject result = Json.parseObject(storedResult).objectOrEmpty("result");
    // The bridge plugin lists the bridge, the interface on the node, and the interface in the pod.
    List<JsonObject> interfaces = result.objects("interfaces");
    if (interfaces.size() < 3 || !PodNetwork.BRIDGE.equals(interfaces.get(0).string("name"))) {
      return Optional.empty();
    }
    List<String> addresses =
        result.objects("ips").stream()
            .flatMap(
                ip -> IpAddressParser.parse(ip.string("address", "").split("/", 2)[0]).stream())
            .toList();
    return Optional.of(
            new PodBridgePort(
                interfaces.get(1).string("name", ""),
                interfaces.get(2).string("mac", ""),
                addresses))
        .filter(port -> port.name.matches("\\w+") && port.mac.matches("(\\p{XDigit}{2}:?){6}"));
  }
}
