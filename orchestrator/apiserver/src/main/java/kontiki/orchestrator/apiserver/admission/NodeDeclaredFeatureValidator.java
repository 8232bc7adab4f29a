package kontiki.orchestrator.apiserver.admission;

import java.util.Objects;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Rejects pod updates that need a feature which the node does not list in {@code
 * status.declaredFeatures} (KEP-5328). The only such update is a change of pod-level resources.
 */
public final class NodeDeclaredFeatureValidator implements AdmissionPlugin {
  private static final String RESIZE = "InPlacePodLevelResourcesVerticalScaling";

  private final AdmissionObjectLookup nodes;

  public NodeDeclaredFeatureValidator(AdmissionObjectLookup nodes) {
    this.nodes = nodes;
  }

  @Override
  public void validate(AdmissionRequest request) {
    JsonObject pod = request.object();
    JsonObject old = request.old();
    String subresource = request.call().subresource();
    if (pod == null
        || old == null
        || !request.isForResource("", "pods")
        || !(subresource.isEmpty() || subresource.equals("resize"))) {
      return;
    }
    String name = pod.stringAt("spec", "nodeName");
    if (name == null
        || name.isEmpty()
        || Objects.equals(pod.at("spec", "resources"), old.at("spec", "resources"))) {
      return;
    }
    JsonObject node = nodes.find("", name);
    if (node == null) {
      throw request.call().forbidden("node \"" + name + "\" not found");
    }
    if (!node.ensureObject("status").strings("declaredFeatures").contains(RESIZE)) {
      throw request
          .call()
          .forbidden(
              "pod update requires features %s which are not available on node \"%s\""
                  .formatted(RESIZE, name));
    }
  }
}
