package kontiki.orchestrator.apiserver.admission;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.registry.ObjectMetadataAccessor;
import org.jspecify.annotations.Nullable;

/**
 * Copies the zone and region labels of a node to its pods, so that workloads can read them. For
 * scheduled pods, the labels are set on the Binding and copied from there.
 */
public final class PodTopologyLabels implements AdmissionPlugin {
  private static final List<String> TOPOLOGY_LABELS =
      List.of("topology.kubernetes.io/zone", "topology.kubernetes.io/region");

  private final AdmissionObjectLookup nodes;

  public PodTopologyLabels(AdmissionObjectLookup nodes) {
    this.nodes = nodes;
  }

  @Override
  public void admit(AdmissionRequest request) {
    JsonObject object = request.object();
    if (object == null
        || request.operation() != AdmissionRequest.Operation.CREATE
        || !request.isForResource("", "pods")) {
      return;
    }
    switch (request.call().subresource()) {
      case "" -> copyLabels(object.stringAt("spec", "nodeName"), object);
      case "binding" -> copyLabels(object.stringAt("target", "name"), object);
      default -> {
        // No other subresource assigns a node.
      }
    }
  }

  private void copyLabels(@Nullable String name, JsonObject target) {
    JsonObject node = name == null || name.isEmpty() ? null : nodes.find("", name);
    JsonObject labels = node == null ? null : node.objectAt("metadata", "labels");
    if (labels == null) {
      return;
    }
    for (String key : TOPOLOGY_LABELS) {
      String value = labels.string(key);
      if (value != null) {
        ObjectMetadataAccessor.of(target).ensureObject("labels").put(key, value);
      }
    }
  }
}
