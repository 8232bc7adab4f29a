package kontiki.node.setup.maintenance.backup;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonLimits;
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
    String token = "";
    do {
      JsonObject page =
          get(
              "%s?limit=%d&fieldSelector=%s&continue=%s"
                  .formatted(collection, Resource.CHUNK, encode(fieldSelector), encode(token)));
      page.objects("items").stream().filter(isWanted).forEach(wanted::add);
      token = page.stringOrEmpty("metadata", "continue");
    } while (!token.isEmpty());
    return wanted;
  }

  /** Encodes a name or a parameter for a URL. */
  public static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  @Override
  public JsonObject get(String path) {
    return Json.parseObject(client.get(path), JsonLimits.TRUSTED);
  }

  @Override
  public JsonObject create(String collection, JsonObject object) {
    return Json.parseObject(send("POST", collection, JSON, object), JsonLimits.TRUSTED);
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
      send("DELETE", path, JSON, JsonObject.of("preconditions", JsonObject.of("uid", uid)));
    } catch (ApiException refused) {
      if (!refused.isNotFound() && !refused.isConflict()) {
        throw refused;
      }
    }
  }

  private byte[] send(String method, String path, String contentType, JsonObject body) {
    return client.send(ApiRequest.of(method, path, contentType, Json.write(body)));
  }
}
