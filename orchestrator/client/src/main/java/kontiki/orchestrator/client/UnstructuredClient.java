package kontiki.orchestrator.client;

import java.util.Optional;
import java.util.function.Predicate;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;

/**
 * Sends requests by path, and returns the responses as JSON, for objects of any kind. Every method
 * throws {@link ApiException} if the server rejects the request or is unreachable. Thread-safe.
 */
public final class UnstructuredClient {
  private final ApiClient client;

  UnstructuredClient(ApiClient client) {
    this.client = client;
  }

  public JsonObject send(ApiRequest request) {
    return parse(client.send(request));
  }

  public JsonObject send(String method, String path, String contentType, JsonObject body) {
    return send(ApiRequest.of(method, path, contentType, Json.write(body)));
  }

  public JsonObject get(String path) {
    return send(ApiRequest.get(path));
  }

  /** Returns the object, or empty if it does not exist. */
  public Optional<JsonObject> find(String path) {
    return ApiException.emptyIfNotFound(() -> get(path));
  }

  /** Deletes the object if it exists. Fails with a conflict if a precondition does not hold. */
  public void delete(String path, JsonObject options) {
    var _ = ApiException.emptyIfNotFound(() -> send("DELETE", path, "application/json", options));
  }

  /**
   * Passes each page of a list to the consumer, until it returns false.
   *
   * @param list a request whose query has a limit
   * @param firstPageOptions what to append to the query of the first request only
   * @return the list's resource version, from which a watch can continue
   */
  public String readPages(
      ApiRequest list, String firstPageOptions, Predicate<JsonObject> consumer) {
    String options = firstPageOptions;
    while (true) {
      JsonObject page = send(list.withPath(list.path() + options));
      String token = page.stringOrEmpty("metadata", "continue");
      if (!consumer.test(page) || token.isEmpty()) {
        return page.stringOrEmpty("metadata", "resourceVersion");
      }
      options = "&continue=" + ApiRequest.escape(token);
    }
  }

  /** Opens a watch, whose request must have {@code watch=true}. The caller must close it. */
  public Watch<JsonObject> watch(ApiRequest request) {
    return new Watch<>(client.open(request), UnstructuredClient::decodeEvent, client.server());
  }

  private static WatchEvent<DecodeResult<JsonObject>> decodeEvent(byte[] line) {
    JsonObject event = parse(line);
    JsonObject object = event.ensureObject("object");
    String type = event.string("type", "");
    if (type.equals("ERROR")) {
      throw ApiClient.exceptionFor((int) object.integer("code", 500), Json.write(object));
    }
    return new WatchEvent<>(WatchEventDecoder.type(type), new DecodeResult.Readable<>(object));
  }

  private static JsonObject parse(byte[] json) {
    try {
      return Json.parseObject(json, JsonLimits.TRUSTED);
    } catch (TreeSyntaxException e) {
      throw new ApiException(
          0, "MalformedAnswer", "the API server's response is not JSON", null, e);
    }
  }
}
