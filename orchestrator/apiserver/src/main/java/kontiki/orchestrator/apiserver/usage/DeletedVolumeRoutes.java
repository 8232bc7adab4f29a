package kontiki.orchestrator.apiserver.usage;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.http.ApiRequest;
import kontiki.orchestrator.apiserver.http.RequestDispatcher;
import kontiki.orchestrator.apiserver.outbound.KubeletConnector;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists (GET) and purges (DELETE) the volumes that kubelets keep for deleted PVCs. A request for
 * one namespace reaches only the volumes with that namespace's current UID. Thread-safe.
 */
public final class DeletedVolumeRoutes implements RequestDispatcher.PathRoute {
  private static final Logger LOG = LoggerFactory.getLogger(DeletedVolumeRoutes.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Pattern HANDLE = Pattern.compile("pvc-[0-9a-f-]{1,63}");

  /** Bounds the response to about 25 MB. */
  private static final int MAX_ITEMS = 10_000;

  private final ResourceRegistry registry;
  private final KubeletStatsClient client;

  public DeletedVolumeRoutes(ResourceRegistry registry, KubeletConnector kubelets) {
    this.registry = registry;
    this.client = new KubeletStatsClient(kubelets, TIMEOUT);
  }

  @Override
  public boolean serve(ApiRequest request) throws InterruptedException {
    if (!request.info().isForDeletedVolumes()) {
      return false;
    }
    // A consistent read: a stale cache could return the UID of an earlier namespace.
    Map<String, String> uids = new TreeMap<>();
    String namespace = request.info().namespace();
    for (CachedObject each :
        registry.reader().latest(registry.resource("namespaces"), "").objects()) {
      if (namespace.isEmpty() || namespace.equals(each.name())) {
        uids.put(each.name(), each.tree().stringOrEmpty("metadata", "uid"));
      }
    }
    if (!namespace.isEmpty() && uids.isEmpty()) {
      throw ApiErrors.notFound("", "namespaces", namespace);
    }
    String query = namespace.isEmpty() ? "" : "?namespaceUid=" + uids.get(namespace);
    JsonObject response = request.info().isMutating() ? purge(request, query) : list(query, uids);
    request.respond(200, "application/json", Json.write(response));
    return true;
  }

  private JsonObject list(String query, Map<String, String> namespaceUids)
      throws InterruptedException {
    JsonArray items = new JsonArray();
    JsonArray failedNodes = new JsonArray();
    try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
      TreeMap<String, Future<JsonObject>> responses = new TreeMap<>();
      for (CachedObject node : registry.cache("nodes").all()) {
        responses.put(
            node.name(), executor.submit(() -> client.get(node.name(), "/deletedvolumes" + query)));
      }
      while (!responses.isEmpty()) {
        var response = responses.pollFirstEntry();
        try {
          for (JsonObject item : response.getValue().get().objects("items")) {
            String uid = namespaceUids.get(item.stringOrEmpty("pvc", "metadata", "namespace"));
            boolean restorable = item.stringOrEmpty("namespaceUid").equals(uid);
            if ((restorable || query.isEmpty()) && items.size() < MAX_ITEMS) {
              items.append(item.put("node", response.getKey()).put("restorable", restorable));
            }
          }
        } catch (ExecutionException e) {
          LOG.debug(
              "failed to list deleted volumes node={} cause={}",
              response.getKey(),
              String.valueOf(e.getCause()));
          failedNodes.append(response.getKey());
        }
      }
    }
    return JsonObject.of("kind", "DeletedVolumeList", "items", items, "failedNodes", failedNodes)
        .put("truncated", items.size() == MAX_ITEMS);
  }

  private JsonObject purge(ApiRequest request, String query) throws InterruptedException {
    String node = request.query().get("node");
    String volume = request.query().get("volume");
    if (node.isEmpty() || !HANDLE.matcher(volume).matches()) {
      throw ApiErrors.badRequest("a purge needs the parameters node and volume of a listed item");
    }
    if (request.query().keys().contains("dryRun")) {
      throw ApiErrors.badRequest("a purge has no dry run");
    }
    try {
      if (!client.post(node, "/deletedvolumes/" + volume + "/purge" + query).bool("purged")) {
        throw ApiErrors.notFound("", "deletedvolumes", volume);
      }
    } catch (IOException e) {
      // The cause can have the node's address, which the user may not be allowed to see.
      LOG.warn("failed to purge volume={} node={} cause={}", volume, node, e.toString());
      throw ApiErrors.internal("node " + node + " did not confirm the purge: try again");
    }
    return JsonObject.of("purged", true);
  }
}
