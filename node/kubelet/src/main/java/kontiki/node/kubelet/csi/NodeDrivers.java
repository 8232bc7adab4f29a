package kontiki.node.kubelet.csi;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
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
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.Resource;

/**
 * Publishes the node's CSI drivers: their node IDs in the CSINode and an annotation, and their
 * topology in node labels. Not thread-safe.
 */
final class NodeDrivers {
  private static final String IDS = "csi.volume.kubernetes.io/nodeid";

  private final Resource<Node> nodes;
  private final Resource<CSINode> csiNodes;
  private final Map<String, String> ids = new TreeMap<>();

  NodeDrivers(ApiClient client) {
    this.nodes = client.resource(Node.class);
    this.csiNodes = client.resource(CSINode.class);
  }

  /** Returns the node's CSINode, creating it with the Node as its owner if it is missing. */
  CSINode begin(Node node) {
    String name = node.getMetadata().getName();
    return csiNodes
        .find(name)
        .orElseGet(() ->
            csiNodes.create(
                new CSINodeBuilder()
                    .withNewMetadata()
                    .withName(name)
                    .withOwnerReferences(
                        new OwnerReferenceBuilder()
                            .withApiVersion("v1")
                            .withKind("Node")
                            .withName(name)
                            .withUid(node.getMetadata().getUid())
                            .build())
                    .endMetadata()
                    .withNewSpec()
                    .endSpec()
                    .build()));
  }

  void add(Node node, String driver, NodeGetInfoResponse info) {
    Map<String, String> places = new TreeMap<>(info.getAccessibleTopology().getSegmentsMap());
    ids.put(driver, info.getNodeId());
    tellNode(node, places);
    CSINodeDriverBuilder entry =
        new CSINodeDriverBuilder()
            .withName(driver)
            .withNodeID(info.getNodeId())
            .withTopologyKeys(List.copyOf(places.keySet()));
    if (info.getMaxVolumesPerNode() > 0) {
      long most = Math.min(info.getMaxVolumesPerNode(), Integer.MAX_VALUE);
      entry.withNewAllocatable((int) most);
    }
    CSINodeDriver wanted = entry.build();
    CSINode now = begin(node);
    Optional<CSINodeDriver> known =
        now.getSpec().getDrivers().stream().filter(one -> one.getName().equals(driver)).findFirst();
    if (known.isPresent() && known.get().equals(wanted)) {
      return;
    }
    if (known.isPresent()) {
      // Entries are immutable, so remove the old one first.
      now = write(now, driver, List.of());
    }
    var _ = write(now, driver, List.of(wanted));
  }

  void remove(Node node, String driver) {
    ids.remove(driver);
    tellNode(node, Map.of());
    CSINode now = begin(node);
    if (now.getSpec().getDrivers().stream().anyMatch(one -> one.getName().equals(driver))) {
      var _ = write(now, driver, List.of());
    }
  }

  private CSINode write(CSINode now, String driver, List<CSINodeDriver> instead) {
    List<CSINodeDriver> all = new ArrayList<>(now.getSpec().getDrivers());
    all.removeIf(one -> one.getName().equals(driver));
    all.addAll(instead);
    return csiNodes.update(new CSINodeBuilder(now).editSpec().withDrivers(all).endSpec().build());
  }

  private void tellNode(Node node, Map<String, String> labels) {
    Map<String, Object> annotations = new TreeMap<>();
    annotations.put(IDS, ids.isEmpty() ? null : Json.text(ids));
    var _ =
        nodes.mergePatch(
            node.getMetadata().getName(),
            Map.of("metadata", Map.of("labels", labels, "annotations", annotations)));
  }
}
