package kontiki.integration.controlplane;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import kontiki.node.setup.maintenance.backup.ClusterApi;
import kontiki.orchestrator.api.catalog.GroupVersion;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Reads all objects of a namespace.
 *
 * @param resources the discovery entry of each namespaced kind that can be listed, by kind
 */
record NamespaceReader(ClusterApi api, SortedMap<String, JsonObject> resources) {

  static NamespaceReader discover(ClusterApi api) {
    List<String> versions = new ArrayList<>(List.of("v1"));
    api.get("/apis")
        .objects("groups")
        .forEach(group -> versions.add(group.stringOrEmpty("preferredVersion", "groupVersion")));
    SortedMap<String, JsonObject> resources = new TreeMap<>();
    for (String version : versions) {
      for (JsonObject resource : api.get(GroupVersion.parse(version).path()).objects("resources")) {
        // Kinds without the verb create are computed, such as metrics.
        if (resource.bool("namespaced")
            && resource.strings("verbs").containsAll(List.of("list", "create"))) {
          resources.putIfAbsent(resource.string("kind", ""), resource.put("apiVersion", version));
        }
      }
    }
    return new NamespaceReader(api, resources);
  }

  String collection(String namespace, JsonObject object) {
    JsonObject resource = resources.get(object.string("kind", ""));
    return "%s/namespaces/%s/%s"
        .formatted(
            GroupVersion.parse(resource.string("apiVersion", "")).path(),
            namespace,
            resource.get("name"));
  }

  /** Returns the Namespace and its objects other than events, by KIND/NAME. */
  SortedMap<String, JsonObject> read(String namespace) {
    SortedMap<String, JsonObject> objects =
        new TreeMap<>(Map.of("Namespace", api.get(ClusterApi.NAMESPACES + "/" + namespace)));
    resources.forEach((kind, resource) -> {
      if (!kind.equals("Event")) {
        api.list(collection(namespace, resource))
            .forEach(object -> objects.put(kind + "/" + name(object), object.put("kind", kind)));
      }
    });
    return objects;
  }

  static String name(JsonObject object) {
    return object.stringOrEmpty("metadata", "name");
  }

  static boolean isFinished(JsonObject job) {
    return job.objectOrEmpty("status").objects("conditions").stream()
        .anyMatch(condition -> condition.string("type", "").matches("Complete|Failed"));
  }
}
