package kontiki.orchestrator.apiserver.logs;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.logs.LogWireFormat;
import kontiki.orchestrator.logs.NodeLogRequest;

/**
 * Sends a purge to all nodes, and sums up what they removed.
 *
 * @param sizeOnly whether the nodes only report what they would remove
 */
record LogPurge(KubeletLogClient client, NodeLogRequest request, boolean sizeOnly) {
  private static final Duration PURGE_TIMEOUT = Duration.ofSeconds(25);
  private static final Duration SIZE_TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_RESPONSE_BYTES = 4096;

  /** Returns the numbers of files and bytes, and a warning for each node that did not confirm. */
  JsonObject run(List<String> nodes) throws InterruptedException {
    byte[] body = request.toJson();
    List<Callable<JsonObject>> calls =
        nodes.stream().<Callable<JsonObject>>map(node -> () -> purge(node, body)).toList();
    List<Future<JsonObject>> results;
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      results = threads.invokeAll(calls, timeout().toMillis(), TimeUnit.MILLISECONDS);
    }
    long files = 0;
    long bytes = 0;
    JsonArray warnings = new JsonArray();
    for (int i = 0; i < nodes.size(); i++) {
      try {
        JsonObject removed = results.get(i).get();
        files += removed.integer("files", 0);
        bytes += removed.integer("bytes", 0);
      } catch (ExecutionException | CancellationException failed) {
        Throwable cause = Objects.requireNonNullElse(failed.getCause(), failed);
        warnings.append(LogWireFormat.toJson(client.warning(nodes.get(i), cause)));
      }
    }
    return JsonObject.of("files", files, "bytes", bytes, "warnings", warnings);
  }

  private JsonObject purge(String node, byte[] body) throws IOException, InterruptedException {
    String path = sizeOnly ? NodeLogRequest.SIZE_PATH : NodeLogRequest.PURGE_PATH;
    try (InputStream response = client.post(node, path, body, timeout())) {
      return Json.parseObject(response.readNBytes(MAX_RESPONSE_BYTES));
    }
  }

  private Duration timeout() {
    return sizeOnly ? SIZE_TIMEOUT : PURGE_TIMEOUT;
  }
}
