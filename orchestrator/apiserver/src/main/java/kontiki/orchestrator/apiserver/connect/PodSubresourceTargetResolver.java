package kontiki.orchestrator.apiserver.connect;

import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.registry.ObjectMetadataAccessor;
import kontiki.orchestrator.apiserver.status.ApiErrors;

/** Resolves the container that a request targets and the node that its pod runs on. */
final class PodSubresourceTargetResolver {
  private PodSubresourceTargetResolver() {}

  /** Validates the container name. If it is empty, the pod must have exactly one container. */
  static String resolveContainer(String requested, JsonObject pod) {
    JsonObject spec = pod.ensureObject("spec");
    List<String> names = new ArrayList<>();
    for (String list : List.of("initContainers", "containers", "ephemeralContainers")) {
      spec.objects(list).forEach(each -> names.add(each.string("name", "")));
    }
    String podName = ObjectMetadataAccessor.name(pod);
    if (!requested.isEmpty()) {
      if (!names.contains(requested)) {
        throw ApiErrors.badRequest("container " + requested + " is not valid for pod " + podName);
      }
      return requested;
    }
    List<JsonObject> regular = spec.objects("containers");
    if (regular.size() == 1) {
      return regular.getFirst().string("name", "");
    }
    throw ApiErrors.badRequest(
        "a container name must be specified for pod %s, choose one of: [%s]"
            .formatted(podName, String.join(" ", names)));
  }

  static String nodeName(JsonObject pod) {
    String node = pod.ensureObject("spec").string("nodeName", "");
    if (node.isEmpty()) {
      throw ApiErrors.badRequest(
          "pod " + ObjectMetadataAccessor.name(pod) + " does not have a host assigned");
    }
    return node;
  }
}
