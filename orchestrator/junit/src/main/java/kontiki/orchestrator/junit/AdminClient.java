package kontiki.orchestrator.junit;

import java.util.Optional;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;

/** Sends the extension's own requests as JSON trees, which load faster than typed models. */
record AdminClient(ApiClient api) {
  JsonObject get(String path) {
    return Json.parseObject(api.get(path), JsonLimits.TRUSTED);
  }

  /** Returns empty if the object or the resource does not exist. */
  Optional<JsonObject> find(String path) {
    try {
      return Optional.of(get(path));
    } catch (ApiException e) {
      if (e.isNotFound()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  JsonObject send(String method, String path, JsonObject body) {
    String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
    return send(ApiRequest.of(method, path, type, Json.write(body)));
  }

  /** Like {@link #send}, but ignores that another client created, changed or deleted the object. */
  void sendUnlessRaced(String method, String path, JsonObject body) {
    try {
      send(method, path, body);
    } catch (ApiException e) {
      if (!e.isNotFound() && e.code() != 409) {
        throw e;
      }
    }
  }

  /** Creates or updates an object with a server-side apply. */
  void apply(String path, JsonObject object) {
    String query = "?fieldManager=kontiki-junit&force=true";
    send(ApiRequest.of("PATCH", path + query, "application/apply-patch+yaml", Json.write(object)));
  }

  private JsonObject send(ApiRequest request) {
    return Json.parseObject(api.send(request), JsonLimits.TRUSTED);
  }
}
