package kontiki.orchestrator.logs;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;

/**
 * The body of the API server's POST to a kubelet, for a search, a purge or its size.
 *
 * @param user an opaque key for the caller, with which a kubelet can share its capacity fairly
 */
public record NodeLogRequest(String user, LogScope scope, LogQuery query) {
  public static final String SEARCH_PATH = "/logsearch/v1/search";
  public static final String PURGE_PATH = "/logsearch/v1/purge";

  /** Reports what a purge with the same request would delete. */
  public static final String SIZE_PATH = "/logsearch/v1/size";

  /** The largest body, enough for 10,000 namespaces. */
  public static final int MAX_BYTES = 2 << 20;

  public byte[] toJson() {
    JsonObject uids = new JsonObject();
    scope.uids().forEach(uids::append);
    JsonObject parameters = new JsonObject();
    query.parameters().forEach((name, values) -> parameters.append(name, JsonArray.copyOf(values)));
    return Json.write(
        JsonObject.of(
            "user", user, "allNamespaces", scope.all(), "namespaces", uids, "query", parameters));
  }

  /**
   * Parses a body. One without a scope includes no namespace.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  public static NodeLogRequest parse(byte[] body) {
    JsonObject tree;
    try {
      tree = Json.parseObject(body);
    } catch (TreeSyntaxException invalid) {
      throw new IllegalArgumentException("invalid request: " + invalid.getMessage(), invalid);
    }
    Map<String, String> uids = new HashMap<>();
    tree.ensureObject("namespaces")
        .forEach((name, uid) -> uids.put(name, uid instanceof String text ? text : ""));
    JsonObject query = tree.ensureObject("query");
    Map<String, List<String>> parameters = new HashMap<>();
    query.keys().forEach(name -> parameters.put(name, query.strings(name)));
    return new NodeLogRequest(
        tree.string("user", ""),
        new LogScope(tree.bool("allNamespaces"), uids),
        LogQuery.parse(parameters));
  }
}
