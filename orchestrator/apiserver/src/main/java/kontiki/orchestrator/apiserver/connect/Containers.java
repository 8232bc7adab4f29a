package kontiki.orchestrator.apiserver.connect;

import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.registry.ObjectMeta;
import kontiki.orchestrator.apiserver.status.Failures;

/** Resolves the container that a request targets and the node that its pod runs on. */
final class Containers {
  private Containers() {}

  /**
   * Validates the requested container name. If it is empty, the pod must have exactly one
   * container.
   */
  static String choose(String wanted, JsonObject pod) {
    JsonObject spec = pod.ensureObject("spec");
    List<String> names = new ArrayList<>();
    for (String list : List.of("initContainers", "containers", "ephemeralContainers")) {
      spec.objects(list).forEach(each -> names.add(each.string("name", "")));
    }
    String podName = ObjectMeta.name(pod);
    if (!wanted.isEmpty()) {
      if (!names.contains(wanted)) {
        throw Failures.badRequest("container " + wanted + " is not valid for pod " + podName);
      }
      return wanted;
    }
    List<JsonObject> usual = spec.objects("containers");
    if (usual.size() == 1) {
      return usual.getFirst().string("name", "");
    }
    throw Failures.badRequest(
        "a container name must be specified for pod "
            + podName
            + ", choose one of: ["
            + String.join(" ", names)
            + "]");
  }

  static String node(JsonObject pod) {
    String node = pod.ensureObject("spec").string("nodeName", "");
    if (node.isEmpty()) {
      throw Failures.badRequest("pod " + ObjectMeta.name(pod) + " does not have a host assigned");
    }
    return node;
  }
}
