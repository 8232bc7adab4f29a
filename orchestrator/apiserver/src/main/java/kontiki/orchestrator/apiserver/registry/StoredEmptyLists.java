package kontiki.orchestrator.apiserver.registry;

import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Replaces empty lists by null, as Kubernetes does by storing objects as protobuf. This is not a
 * default, because the client still owns a list that it sent empty. Pure.
 */
final class StoredEmptyLists {
  /** The paths of the innermost lists, by resource. Lists along a path are replaced too. */
  private static final Map<String, List<String>> PATHS =
      Map.of(
          "limitranges", List.of("spec.limits"),
          "roles.rbac.authorization.k8s.io", List.of("rules"),
          "clusterroles.rbac.authorization.k8s.io", List.of("rules"),
          "endpointslices.discovery.k8s.io", List.of("endpoints", "ports"),
          "csinodes.storage.k8s.io", List.of("spec.drivers.topologyKeys"),
          "resourceclaims.resource.k8s.io", List.of("spec.devices.requests"),
          "resourceclaimtemplates.resource.k8s.io", List.of("spec.spec.devices.requests"));

  private StoredEmptyLists() {}

  /** Modifies the object in place. */
  static void replaceByNull(ResourceType type, JsonObject object) {
    for (String path : PATHS.getOrDefault(type.groupResource(), List.of())) {
      replace(object, List.of(path.split("\\.")));
    }
  }

  private static void replace(@Nullable Object value, List<String> path) {
    if (value instanceof JsonArray list) {
      list.forEach(item -> replace(item, path));
    } else if (value instanceof JsonObject object && !path.isEmpty()) {
      String key = path.getFirst();
      if (object.get(key) instanceof JsonArray list && list.isEmpty()) {
        object.put(key, null);
      }
      replace(object.get(key), path.subList(1, path.size()));
    }
  }
}
