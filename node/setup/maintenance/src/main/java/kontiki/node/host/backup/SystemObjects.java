package kontiki.node.host.backup;

import java.io.IOException;
import java.util.Base64;
import java.util.Optional;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.PatchType;

/** Reads and writes the objects in kube-system that backups use. Stateless. */
final class SystemObjects {
  static final String CORE = "/api/v1/namespaces/kube-system/";

  private static final String KEY = "value.json";

  private SystemObjects() {}

  /** Finds an object with a list, because the API server logs every 404. */
  static Optional<JsonObject> find(ApiClient api, String collection, String name) {
    byte[] list = api.get(collection + "?fieldSelector=metadata.name%3D" + name);
    return Json.parseObject(list).objects("items").stream().findFirst();
  }

  /** Reads the record that {@link #writeSecret} stored. */
  static <T> Optional<T> readSecret(ApiClient api, String name, Class<T> type) throws IOException {
    try {
      return find(api, CORE + "secrets", name)
          .map(secret -> Base64.getDecoder().decode(secret.stringOrEmpty("data", KEY)))
          .map(json -> kontiki.orchestrator.client.Json.read(json, type));
    } catch (IllegalArgumentException invalid) {
      // The parser's message could quote a password.
      throw new IOException("the Secret kube-system/" + name + " is invalid: delete it");
    }
  }

  static void writeSecret(ApiClient api, String name, Record value) {
    String json = Base64.getEncoder().encodeToString(kontiki.orchestrator.client.Json.write(value));
    apply(
        api, CORE + "secrets", object("v1", "Secret", name).put("data", JsonObject.of(KEY, json)));
  }

  static JsonObject object(String apiVersion, String kind, String name) {
    return JsonObject.of(
        "apiVersion", apiVersion, "kind", kind, "metadata", JsonObject.of("name", name));
  }

  static void apply(ApiClient api, String collection, JsonObject object) {
    String path =
        "%s/%s?force=true&fieldManager=kontiki-backup"
            .formatted(collection, object.stringOrEmpty("metadata", "name"));
    api.send(ApiRequest.of("PATCH", path, PatchType.APPLY.contentType(), Json.write(object)));
  }

  static void merge(ApiClient api, String path, JsonObject patch) {
    api.send(ApiRequest.of("PATCH", path, PatchType.MERGE.contentType(), Json.write(patch)));
  }

  /**
   * Merges a patch into an object, unless it has changed since it was read.
   *
   * @return whether it was written
   */
  static boolean mergeIfUnchanged(
      ApiClient api, String collection, JsonObject read, JsonObject patch) {
    JsonObject metadata = read.objectOrEmpty("metadata");
    patch.put("metadata", JsonObject.of("resourceVersion", metadata.get("resourceVersion")));
    try {
      merge(api, collection + "/" + metadata.string("name", ""), patch);
      return true;
    } catch (ApiException failed) {
      if (!failed.isConflict()) {
        throw failed;
      }
      return false;
    }
  }
}
