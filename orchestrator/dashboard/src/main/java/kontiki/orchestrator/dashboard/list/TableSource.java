package kontiki.orchestrator.dashboard.list;

import java.util.function.Predicate;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.ResourceDiscovery.Resource;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.Watch;
import kontiki.orchestrator.client.WatchEvent;

/** Sends the list and watch requests for one Table. Immutable. */
final class TableSource {
  private static final String TABLE = "application/json;as=Table;v=v1;g=meta.k8s.io";
  private static final int MAX_PAGE_BYTES = 128 << 20;

  /** Watches are short, because only a new request notices that a permission was revoked. */
  private static final int WATCH_SECONDS = 30;

  private final CtlApiConnection api;
  private final String path;

  TableSource(CtlApiConnection api, Resource resource, LiveTable.Key key, boolean wholeObjects) {
    this.api = api;
    this.path =
        resource.path(key.namespace())
            + ("?includeObject=" + (wholeObjects ? "Object" : "Metadata"))
            + ("&labelSelector=" + ApiRequest.escape(key.labels()));
  }

  /** The token is empty for the first page. */
  JsonObject page(int limit, String token) {
    String query = "&limit=" + limit + "&continue=" + ApiRequest.escape(token);
    return api.client()
        .withMaxResponseBytes(MAX_PAGE_BYTES)
        .unstructured()
        .send(ApiRequest.get(path + query).withHeader("Accept", TABLE));
  }

  /**
   * Passes each event to the consumer, until it returns false or the watch times out.
   *
   * @return whether the watch timed out
   */
  boolean watch(String resourceVersion, Predicate<WatchEvent<JsonObject>> consumer) {
    String query =
        "&watch=true&allowWatchBookmarks=true&timeoutSeconds=%d&resourceVersion=%s"
            .formatted(WATCH_SECONDS, ApiRequest.escape(resourceVersion));
    try (Watch<JsonObject> watch = api.watch(path + query, TABLE)) {
      for (WatchEvent<JsonObject> event = watch.next(); event != null; event = watch.next()) {
        if (!consumer.test(event)) {
          return false;
        }
      }
      return true;
    }
  }
}
