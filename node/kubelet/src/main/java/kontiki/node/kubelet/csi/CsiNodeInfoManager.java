package kontiki.node.kubelet.csi;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.storage.CSINode;
import io.fabric8.kubernetes.api.model.storage.CSINodeBuilder;
import io.fabric8.kubernetes.api.model.storage.CSINodeDriver;
import io.fabric8.kubernetes.api.model.storage.CSINodeDriverBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import kontiki.node.csi.pb.NodeGetInfoResponse;
import kontiki.node.kubelet.node.NodeStatusGenerator;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.Resource;

/**
 * Publishes the node's CSI drivers: their node IDs in the CSINode and an annotation, and their
 * topology in node labels. Not thread-safe.
 */
final class CsiNodeInfoManager {
  private static final String NODE_ID_ANNOTATION = "csi.volume.kubernetes.io/nodeid";

  private final Resource<Node> nodes;
  private final Resource<CSINode> csiNodes;
  private final Map<String, String> nodeIds = new TreeMap<>();

  CsiNodeInfoManager(ApiClient client) {
    this.nodes = client.resource(Node.class);
    this.csiNodes = client.resource(CSINode.class);
  }

  /** Returns the node's CSINode, creating it with the Node as its owner if it is missing. */
  CSINode ensureCsiNode(Node node) {
    String name = node.getMetadata().getName();
    return csiNodes
        .find(name)
        .orElseGet(() ->
            csiNodes.create(
                new CSINodeBuilder()
                    .withNewMetadata()
                    .withName(name)
                    .withOwnerReferences(NodeStatusGenerator.ownerReference(node))
                    .endMetadata()
                    .withNewSpec()
                    .endSpec()
                    .build()));
  }

  void add(Node node, String driver, NodeGetInfoResponse info) {
    Map<String, String> topology = new TreeMap<>(info.getAccessibleTopology().getSegmentsMap());
    nodeIds.put(driver, info.getNodeId());
    patchNode(node, topology);
    CSINodeDriverBuilder entry =
        new CSINodeDriverBuilder()
            .withName(driver)
            .withNodeID(info.getNodeId())
            .withTopologyKeys(List.copyOf(topology.keySet()));
    if (info.getMaxVolumesPerNode() > 0) {
      long maxVolumes = Math.min(info.getMaxVolumesPerNode(), Integer.MAX_VALUE);
      entry.withNewAllocatable((int) maxVolumes);
    }
    CSINodeDriver desired = entry.build();
    CSINode csiNode = ensureCsiNode(node);
    Optional<CSINodeDriver> existing =
        csiNode.getSpec().getDrivers().stream()
            .filter(one -> one.getName().equals(driver))
            .findFirst();
    if (existing.isPresent() && existing.get().equals(desired)) {
      return;
    }
    if (existing.isPresent()) {
      // Entries are immutable, so remove the old one first.
      csiNode = write(csiNode, driver, List.of());
    }
    var _ = write(csiNode, driver, List.of(desired));
  }

  void remove(Node node, String driver) {
    nodeIds.remove(driver);
    patchNode(node, Map.of());
    CSINode csiNode = ensureCsiNode(node);
    if (csiNode.getSpec().getDrivers().stream().anyMatch(one -> one.getName().equals(driver))) {
      var _ = write(csiNode, driver, List.of());
    }
  }

  private CSINode write(CSINode csiNode, String driver, List<CSINodeDriver> replacements) {
    List<CSINodeDriver> all = new ArrayList<>(csiNode.getSpec().getDrivers());
    all.removeIf(one -> one.getName().equals(driver));
    all.addAll(replacements);
    return csiNodes.update(
        new CSINodeBuilder(csiNode).editSpec().withDrivers(all).endSpec().build());
  }

  private void patchNode(Node node, Map<String, String> labels) {
    Map<String, Object> annotations = new TreeMap<>();
    annotations.put(NODE_ID_ANNOTATION, nodeIds.isEmpty() ? null : Json.text(nodeIds));
    nodes.mergePatch(
        node.getMetadata().getName(),
        Map.of("metadata", Map.of("labels", labels, "annotations", annotations)));
  }
}
