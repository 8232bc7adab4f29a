package kontiki.chaos.kubernetes;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import kontiki.base.time.Poller;
import kontiki.chaos.fault.InvariantViolationException;
import kontiki.chaos.kubernetes.checker.RecoveryChecker;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;

/**
 * Fills the API server's heap with large ConfigMaps, in so many namespaces that the share of each
 * is no limit. Closing it deletes them. Not thread-safe.
 */
final class HeapFiller implements Closeable {
  /** The heap of each component, in a run with this fault. */
  static final int HEAP_MEBIBYTES = 256;

  private static final List<String> NAMESPACES =
      IntStream.range(0, 16).mapToObj(number -> "ballast-" + number).toList();
  private static final int MAX_OBJECTS = 2 * HEAP_MEBIBYTES;
  private static final String VALUE = "x".repeat(1_000_000);
  private static final Duration FILL_TIMEOUT = Duration.ofMinutes(1);

  private final ApiClient api;
  private String lastError = "";

  private HeapFiller(ApiClient api) {
    this.api = api;
  }

  /** Returns once as many requests in a row have failed as there are namespaces, or at a limit. */
  static HeapFiller fill(ApiClient api) {
    var filler = new HeapFiller(api);
    for (String namespace : NAMESPACES) {
      var _ = filler.create("/api/v1/namespaces", object("Namespace", "name", namespace));
    }
    long deadline = System.nanoTime() + FILL_TIMEOUT.toNanos();
    int failures = 0;
    for (int i = 0;
        i < MAX_OBJECTS && failures < NAMESPACES.size() && System.nanoTime() - deadline < 0;
        i++) {
      var large =
          object("ConfigMap", "generateName", "ballast-")
              .put("data", JsonObject.of("value", VALUE));
      failures =
          filler.create(configMaps(NAMESPACES.get(i % NAMESPACES.size())), large)
              ? 0
              : failures + 1;
    }
    return filler;
  }

  private static JsonObject object(String kind, String nameField, String name) {
    return JsonObject.of(
        "apiVersion", "v1", "kind", kind, "metadata", JsonObject.of(nameField, name));
  }

  private static String configMaps(String namespace) {
    return "/api/v1/namespaces/" + namespace + "/configmaps";
  }

  private boolean create(String path, JsonObject object) {
    return succeeds(ApiRequest.of("POST", path, "application/json", Json.write(object)));
  }

  private boolean succeeds(ApiRequest request) {
    try {
      api.send(request);
      return true;
    } catch (ApiException failure) {
      lastError = String.valueOf(failure.getMessage());
      return false;
    }
  }

  /**
   * Deletes the ConfigMaps.
   *
   * @throws InvariantViolationException if the API server does not let a client delete them
   */
  @Override
  public void close() throws IOException {
    var poller = new Poller(RecoveryChecker.LIMIT, Duration.ofSeconds(1));
    for (String namespace : NAMESPACES) {
      var delete =
          ApiRequest.of(
              "DELETE", configMaps(namespace), "application/json", Json.write(new JsonObject()));
      try {
        if (!poller.await(() -> succeeds(delete))) {
          throw new InvariantViolationException(
              "the objects that fill the API server's heap cannot be deleted: " + lastError);
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("interrupted while deleting the ConfigMaps in " + namespace, e);
      }
    }
  }
}
