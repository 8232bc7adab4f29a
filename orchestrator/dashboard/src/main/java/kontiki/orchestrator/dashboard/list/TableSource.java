package kontiki.orchestrator.dashboard.list;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.ResourceDiscovery.Resource;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiTransport;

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
            + ("&labelSelector=" + CtlApiConnection.urlEncode(key.labels()));
  }

  /** The token is empty for the first page. */
  JsonObject page(int limit, String token) {
    return read(
        "&limit=" + limit + "&continue=" + CtlApiConnection.urlEncode(token),
        body -> {
          byte[] bytes = body.readNBytes(MAX_PAGE_BYTES);
          if (bytes.length == MAX_PAGE_BYTES) {
            throw new ApiException(
                413,
                "TooLarge",
                "the objects are too large to list: choose a namespace or a label selector");
          }
          return Json.parseObject(bytes, JsonLimits.TRUSTED);
        });
  }

  /**
   * Passes each event to the consumer, until it returns false or the watch times out.
   *
   * @return whether the watch timed out
   */
  boolean watch(String resourceVersion, Predicate<JsonObject> consumer) {
    return read(
        "&watch=true&allowWatchBookmarks=true&timeoutSeconds="
            + WATCH_SECONDS
            + ("&resourceVersion=" + CtlApiConnection.urlEncode(resourceVersion)),
        body -> {
          var lines = new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8));
          for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            JsonObject event = CtlApiConnection.parseWatchEvent(line);
            if ("ERROR".equals(event.string("type"))) {
              JsonObject status = event.ensureObject("object");
              throw new ApiException(
                  (int) status.integer("code", 500),
                  status.string("reason", ""),
                  status.string("message", ""));
            }
            if (!consumer.test(event)) {
              return false;
            }
          }
          return true;
        });
  }

  private interface BodyReader<R> {
    R read(InputStream body) throws IOException;
  }

  private <R> R read(String query, BodyReader<R> reader) {
    try (ApiTransport.Answer response = api.stream(path + query, TABLE)) {
      return reader.read(response.body());
    } catch (IOException e) {
      throw new ApiException(
          0, ApiException.UNREACHABLE, "lost the connection to the API server: " + e);
    }
  }
}
