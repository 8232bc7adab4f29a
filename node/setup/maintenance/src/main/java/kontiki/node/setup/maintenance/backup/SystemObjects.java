package kontiki.node.setup.maintenance.backup;

import java.io.IOException;
import java.util.Base64;
import java.util.Optional;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Json;

/** Reads and writes the objects in kube-system that backups use. Stateless. */
final class SystemObjects {
  static final String CORE = "/api/v1/namespaces/kube-system/";
  private static final String KEY = "value.json";

  private SystemObjects() {}

  /** Reads the record that {@link #writeSecret} stored. */
  static <T> Optional<T> readSecret(ClusterApi api, String name, Class<T> type) throws IOException {
    try {
      return api.find(CORE + "secrets", name)
          .map(secret -> Base64.getDecoder().decode(secret.stringOrEmpty("data", KEY)))
          .map(json -> Json.read(json, type));
    } catch (IllegalArgumentException invalid) {
      // The parser's message could quote a password.
      throw new IOException("the Secret kube-system/" + name + " is invalid: delete it");
    }
  }

  static void writeSecret(ClusterApi api, String name, Record value) {
    String json = Base64.getEncoder().encodeToString(Json.write(value));
    api.apply(CORE + "secrets", object("v1", "Secret", name).put("data", JsonObject.of(KEY, json)));
  }

  static JsonObject object(String apiVersion, String kind, String name) {
    return JsonObject.of(
        "apiVersion", apiVersion, "kind", kind, "metadata", JsonObject.of("name", name));
  }

  /** Returns the UID of the namespace kube-system, which identifies a cluster and its restores. */
  static String clusterUid(ClusterApi api) {
    return api.get(ClusterApi.NAMESPACES + "/kube-system").stringOrEmpty("metadata", "uid");
  }

  /**
   * Merges a patch into an object, unless it has changed since it was read.
   *
   * @return whether it was written
   */
  static boolean mergeIfUnchanged(
      ClusterApi api, String collection, JsonObject read, JsonObject patch) {
    JsonObject metadata = read.objectOrEmpty("metadata");
    patch.put("metadata", JsonObject.of("resourceVersion", metadata.get("resourceVersion")));
    try {
      api.merge(collection + "/" + metadata.string("name", ""), patch);
      return true;
    } catch (ApiException failed) {
      if (!failed.isConflict()) {
        throw failed;
      }
      return false;
    }
  }
}
