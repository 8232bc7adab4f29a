package kontiki.node.setup.maintenance.backup;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.PatchType;
import kontiki.orchestrator.client.Resource;

/** Sends the requests to a real API server. Thread-safe. */
public record HttpClusterApi(ApiClient client) implements ClusterApi {
  private static final String JSON = "application/json";

  @Override
  public List<JsonObject> list(
      String collection, String fieldSelector, Predicate<JsonObject> isWanted) {
    List<JsonObject> wanted = new ArrayList<>();
    String path =
        "%s?limit=%d&fieldSelector=%s"
            .formatted(collection, Resource.CHUNK, ApiRequest.escape(fieldSelector));
    client
        .unstructured()
        .readPages(
            ApiRequest.get(path),
            "",
            page -> {
              page.objects("items").stream().filter(isWanted).forEach(wanted::add);
              return true;
            });
    return wanted;
  }

  @Override
  public JsonObject get(String path) {
    return client.unstructured().get(path);
  }

  @Override
  public JsonObject create(String collection, JsonObject object) {
    return send("POST", collection, JSON, object);
  }

  @Override
  public void apply(String collection, JsonObject object) {
    String path =
        "%s/%s?force=true&fieldManager=kontiki-backup"
            .formatted(collection, object.stringOrEmpty("metadata", "name"));
    send("PATCH", path, PatchType.APPLY.contentType(), object);
  }

  @Override
  public void merge(String path, JsonObject patch) {
    send("PATCH", path, PatchType.MERGE.contentType(), patch);
  }

  @Override
  public void put(String path, JsonObject body) {
    send("PUT", path, JSON, body);
  }

  @Override
  public void delete(String path, String uid) {
    try {
      client.unstructured().delete(path, JsonObject.of("preconditions", JsonObject.of("uid", uid)));
    } catch (ApiException refused) {
      if (!refused.isConflict()) {
        throw refused;
      }
    }
  }

  private JsonObject send(String method, String path, String contentType, JsonObject body) {
    return client.unstructured().send(method, path, contentType, body);
  }
}
