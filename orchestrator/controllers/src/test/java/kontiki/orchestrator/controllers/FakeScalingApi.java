package kontiki.orchestrator.controllers;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.memory.MemoryApi;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Extends the in-memory API server with what HPAs need: the {@code scale} subresource of workloads
 * with label selectors, and metrics supplied by the test.
 */
final class FakeScalingApi implements ApiTransport {
  private static final String SCALE = "/scale";

  private final MemoryApi api;
  private Function<String, @Nullable Object> metrics = path -> null;

  FakeScalingApi(MemoryApi api) {
    this.api = api;
  }

  /** Sets the handler for metrics paths under {@code /apis/GROUP}; null for none. */
  void metrics(Function<String, @Nullable Object> responses) {
    this.metrics = responses;
  }

  @Override
  public String server() {
    return api.server();
  }

  @Override
  public void close() {
    api.close();
  }

  @Override
  public Answer send(ApiRequest request) throws IOException {
    String path = request.path();
    if (path.contains("metrics.k8s.io")) {
      Object response = metrics.apply(path);
      return response == null
          ? new JsonResponse(404, Map.of("kind", "Status", "reason", "NotFound", "message", "none"))
          : new JsonResponse(200, response);
    }
    if (!path.endsWith(SCALE)) {
      return api.send(request);
    }
    String workload = path.substring(0, path.length() - SCALE.length());
    if (request.method().equals("PUT")) {
      JsonNode scale = Json.tree(Objects.requireNonNull(request.body()));
      Map<String, Object> patch =
          Map.of(
              "metadata",
              Map.of("resourceVersion", scale.at("/metadata/resourceVersion").asString()),
              "spec",
              Map.of("replicas", scale.at("/spec/replicas").asInt()));
      return api.send(
          ApiRequest.of("PATCH", workload, "application/merge-patch+json", Json.write(patch)));
    }
    try (Answer response = api.send(ApiRequest.get(workload))) {
      JsonNode object = Json.tree(response.body().readAllBytes());
      return new JsonResponse(response.status(), response.status() == 200 ? scale(object) : object);
    }
  }

  private static Map<String, Object> scale(JsonNode workload) {
    StringBuilder selector = new StringBuilder();
    workload
        .at("/spec/selector/matchLabels")
        .forEachEntry((key, value) -> {
          selector.append(selector.isEmpty() ? "" : ",");
          selector.append(key).append('=').append(value.asString());
        });
    Map<String, Object> scale = new LinkedHashMap<>();
    scale.put("apiVersion", "autoscaling/v1");
    scale.put("kind", "Scale");
    scale.put("metadata", workload.path("metadata"));
    scale.put("spec", Map.of("replicas", workload.at("/spec/replicas").asInt()));
    scale.put(
        "status",
        Map.of(
            "replicas", workload.at("/status/replicas").asInt(0), "selector", selector.toString()));
    return scale;
  }

  private record JsonResponse(int status, Object content) implements Answer {
    @Override
    public @Nullable String header(String name) {
      return null;
    }

    @Override
    public InputStream body() {
      return new ByteArrayInputStream(Json.write(content));
    }

    @Override
    public void close() {}
  }

  /** Builds a value list in the format of the custom and external metrics APIs. */
  static Map<String, Object> values(List<Map<String, Object>> items) {
    return Map.of("kind", "MetricValueList", "items", items);
  }
}
