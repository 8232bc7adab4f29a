package kontiki.node.kubelet.node;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAddress;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import kontiki.node.kubelet.settings.CloudSettings;
import kontiki.orchestrator.api.value.IpAddresses;

/** The Node fields that the kubelet shares with a cloud controller manager (KEP-2392). Pure. */
record CloudNodeFields(CloudSettings settings, List<String> nodeIps) {
  private static final String UNINITIALIZED_TAINT =
      "node.cloudprovider.kubernetes.io/uninitialized";
  private static final String NODE_IP_ANNOTATION = "alpha.kubernetes.io/provided-node-ip";

  /**
   * Adds the fields to a new Node. Only a new Node is tainted, as the manager removes the taint.
   */
  Node addTo(Node node) {
    NodeBuilder result = node.edit();
    if (settings.external()) {
      result
          .editMetadata()
          .addToAnnotations(NODE_IP_ANNOTATION, String.join(",", nodeIps))
          .endMetadata();
      result
          .editSpec()
          .removeMatchingFromTaints(taint -> UNINITIALIZED_TAINT.equals(taint.getKey()))
          .addNewTaint("NoSchedule", UNINITIALIZED_TAINT, null, "true")
          .endSpec();
    }
    if (!settings.providerId().isEmpty()) {
      result.editSpec().withProviderID(settings.providerId()).endSpec();
    }
    return result.build();
  }

  /** Returns a merge patch for an existing Node; empty if there is nothing to set. */
  Map<String, Object> patch(Node node) {
    Map<String, Object> patch = new LinkedHashMap<>();
    if (settings.external()) {
      patch.put(
          "metadata", Map.of("annotations", Map.of(NODE_IP_ANNOTATION, String.join(",", nodeIps))));
    }
    if (!settings.providerId().isEmpty() && providerId(node).isEmpty()) {
      patch.put("spec", Map.of("providerID", settings.providerId()));
    }
    return patch;
  }

  /** Returns whether the kubelet must leave the Node's addresses to the manager. */
  boolean ownsAddresses(Node node) {
    return settings.external()
        && node.getStatus() != null
        && !node.getStatus().getAddresses().isEmpty();
  }

  /** Returns how the Node contradicts the kubelet's flags, or an empty string. */
  String conflict(Node node) {
    String id = providerId(node);
    if (!id.isEmpty() && !settings.providerId().isEmpty() && !id.equals(settings.providerId())) {
      return "spec.providerID is %s and cannot change to %s: correct --provider-id, or delete the Node"
          .formatted(id, settings.providerId());
    }
    if (ownsAddresses(node)
        && node.getStatus().getAddresses().stream()
            .filter(address -> "InternalIP".equals(address.getType()))
            .limit(1)
            .map(NodeAddress::getAddress)
            .noneMatch(this::isNodeIp)) {
      return "the kubelet listens on "
          + nodeIps.getFirst()
          + ", which the cloud does not report as the node's InternalIP: set --node-ip to the"
          + " machine's internal address";
    }
    return "";
  }

  private boolean isNodeIp(String address) {
    return IpAddresses.isAddress(address)
        && IpAddresses.number(address).equals(IpAddresses.number(nodeIps.getFirst()));
  }

  private static String providerId(Node node) {
    return node.getSpec() == null
        ? ""
        : Objects.requireNonNullElse(node.getSpec().getProviderID(), "");
  }
}
