package kontiki.orchestrator.apiserver.usage;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.http.ApiRequest;
import kontiki.orchestrator.apiserver.http.RequestDispatcher;
import kontiki.orchestrator.apiserver.http.RequestInfo;
import kontiki.orchestrator.apiserver.outbound.KubeletConnector;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the hour of usage that kubelets keep, for requests to the resource metrics API with {@code
 * history=true}. They have the same path as a request for the current usage, so the same rules
 * authorize them. They are served here even if metrics-server serves the rest. Thread-safe.
 */
public final class UsageHistoryRoutes implements RequestDispatcher.PathRoute {
  /** Bounds the response to about 5 MB. */
  private static final int MAX_ITEMS = 2_000;

  /** Bounds what a kubelet can add to the response. */
  private static final int MAX_SAMPLES = 240;

  /** The annotation of a mirror pod that holds the UID of its static pod. */
  private static final String MIRROR = "kubernetes.io/config.mirror";

  private static final Logger LOG = LoggerFactory.getLogger(UsageHistoryRoutes.class);

  /** Short, because failures are not cached, and the response names the nodes that failed. */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final ResourceRegistry registry;
  private final KubeletConnector kubelets;
  private final KubeletStatsClient client;

  public UsageHistoryRoutes(ResourceRegistry registry, KubeletConnector kubelets) {
    this.registry = registry;
    this.kubelets = kubelets;
    this.client = new KubeletStatsClient(kubelets, TIMEOUT);
  }

  @Override
  public boolean serve(ApiRequest request) throws InterruptedException {
    ResourceType type = ResourceMetricsRoutes.typeOf(request.info());
    if (type == null || !"true".equals(request.query().get("history"))) {
      return false;
    }
    if (!type.allows(request.info().verb())) {
      throw ApiErrors.methodNotAllowed();
    }
    // Throws a clear error if no kubelet client certificate is configured.
    var _ = kubelets.client();
    Map<String, List<CachedObject>> byNode =
        select(request, type).stream()
            .collect(
                Collectors.groupingBy(
                    object -> ResourceMetricsRoutes.node(type, object),
                    TreeMap::new,
                    Collectors.toList()));
    String query =
        type.namespaced()
            ? "namespace=" + URLEncoder.encode(request.info().namespace(), StandardCharsets.UTF_8)
            : "only_node=true";
    request.respond(200, "application/json", Json.write(collect(byNode, query)));
    return true;
  }

  /** Returns the requested nodes or running pods. */
  private List<CachedObject> select(ApiRequest request, ResourceType type) {
    RequestInfo info = request.info();
    List<CachedObject> objects;
    if (info.verb().equals("get")) {
      CachedObject object = registry.resource(type.plural()).cached(info.namespace(), info.name());
      if (object == null) {
        throw ApiErrors.notFound(type.group(), type.plural(), info.name());
      }
      objects = List.of(object);
    } else {
      objects = ResourceMetricsRoutes.select(registry, request, type);
    }
    List<CachedObject> running =
        objects.stream()
            .filter(object -> !ResourceMetricsRoutes.node(type, object).isEmpty())
            .toList();
    if (running.size() > MAX_ITEMS) {
      throw ApiErrors.badRequest(
          "cannot return the usage history of %d %s, because the limit is %d: use a namespace or a label selector"
              .formatted(running.size(), type.plural(), MAX_ITEMS));
    }
    return running;
  }

  private JsonObject collect(Map<String, List<CachedObject>> byNode, String query)
      throws InterruptedException {
    JsonArray items = new JsonArray();
    JsonArray failedNodes = new JsonArray();
    try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
      Map<String, Future<List<JsonObject>>> results = new LinkedHashMap<>();
      byNode.forEach((node, objects) ->
          results.put(
              node,
              executor.submit(
                  () -> itemsOf(objects, client.get(node, "/stats/history?" + query)))));
      for (var result : results.entrySet()) {
        try {
          items.addAll(result.getValue().get());
        } catch (ExecutionException e) {
          LOG.info(
              "failed to read usage history node={} cause={}",
              result.getKey(),
              String.valueOf(e.getCause()));
          failedNodes.append(result.getKey());
        }
      }
    }
    return JsonObject.of("kind", "UsageHistory", "items", items, "failedNodes", failedNodes);
  }

  private static List<JsonObject> itemsOf(List<CachedObject> objects, JsonObject response) {
    Map<List<String>, JsonObject> pods = new HashMap<>();
    for (JsonObject pod : response.objects("pods")) {
      JsonObject reference = pod.ensureObject("podRef");
      pods.put(
          List.of(
              reference.string("namespace", ""),
              reference.string("name", ""),
              reference.string("uid", "")),
          pod);
    }
    List<JsonObject> items = new ArrayList<>();
    for (CachedObject object : objects) {
      JsonObject history =
          object.namespace().isEmpty()
              ? response.object("node")
              : pods.get(List.of(object.namespace(), object.name(), uidOnNode(object)));
      if (history != null) {
        items.add(item(object, history));
      }
    }
    return items;
  }

  private static String uidOnNode(CachedObject pod) {
    JsonObject metadata = pod.tree().ensureObject("metadata");
    return Objects.requireNonNullElse(
        metadata.stringAt("annotations", MIRROR), metadata.string("uid", ""));
  }

  private static JsonObject item(CachedObject object, JsonObject history) {
    JsonObject metadata = JsonObject.of("name", object.name());
    metadata.putUnlessEmpty("namespace", object.namespace());
    return new JsonObject()
        .put("metadata", metadata)
        .put("start", Timestamps.seconds(Instant.parse(history.string("start", ""))))
        .put("intervalSeconds", history.integer("intervalSeconds", 0))
        .put("cpuMicrocores", samples(history.ensureList("cpuMicrocores")))
        .put("memoryBytes", samples(history.ensureList("memoryBytes")));
  }

  private static JsonArray samples(JsonArray values) {
    JsonArray samples = new JsonArray();
    for (int i = 0; i < Math.min(values.size(), MAX_SAMPLES); i++) {
      samples.append(values.get(i) instanceof Long value && value >= 0 ? value : null);
    }
    return samples;
  }
}
