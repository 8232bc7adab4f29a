package kontiki.orchestrator.apiserver.usage;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
 * Lists (GET) and purges (DELETE) the data that kubelets keep of deleted PVCs and replaced volumes,
 * and gives replaced data back to its PVC (POST). A request for one namespace reaches only the data
 * with that namespace's current UID. Thread-safe.
 */
public final class DeletedVolumeRoutes implements RequestDispatcher.PathRoute {
  private static final Logger LOG = LoggerFactory.getLogger(DeletedVolumeRoutes.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Pattern HANDLE = Pattern.compile("pvc-[0-9a-f-]{1,63}");

  private static final String OWNER = "node-disk.kontiki.io/owner";
  private static final String SELECTED_NODE = "volume.kubernetes.io/selected-node";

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
    String uid = uids.getOrDefault(namespace, "");
    JsonObject response = request.info().isMutating() ? change(request, uid) : list(uid, uids);
    request.respond(200, "application/json", Json.write(response));
    return true;
  }

  /** Returns a node's items of a namespace, or of all if the UID is empty. */
  private List<JsonObject> itemsOf(String node, String namespaceUid)
      throws IOException, InterruptedException {
    String query = namespaceUid.isEmpty() ? "" : "?namespaceUid=" + namespaceUid;
    List<JsonObject> items = new ArrayList<>();
    for (JsonObject item : client.get(node, "/deletedvolumes" + query).objects("items")) {
      if (item.stringOrEmpty("namespaceUid").isEmpty()) {
        currentOwner(node, item)
            .ifPresent(owner ->
                item.put("namespaceUid", owner.get("namespaceUid")).put("pvc", owner.get("pvc")));
      }
      if (namespaceUid.isEmpty() || namespaceUid.equals(item.stringOrEmpty("namespaceUid"))) {
        items.add(item);
      }
    }
    return items;
  }

  /**
   * Returns the owner that is recorded on the PV of some replaced data. Returns empty if that PVC
   * is gone, or did not have the data: the PV may have been given to another tenant since.
   */
  private Optional<JsonObject> currentOwner(String node, JsonObject item) {
    JsonObject pv = cached("persistentvolumes", item.stringOrEmpty("replaces"));
    JsonObject annotations = pv.objectOrEmpty("metadata", "annotations");
    JsonObject claim = pv.objectOrEmpty("spec", "claimRef");
    JsonObject pvc =
        cached(
                "persistentvolumeclaims",
                claim.stringOrEmpty("namespace") + "/" + claim.stringOrEmpty("name"))
            .objectOrEmpty("metadata");
    if (!annotations.has(OWNER) || !node.equals(annotations.string(SELECTED_NODE))) {
      return Optional.empty();
    }
    JsonObject owner = Json.parseObject(annotations.stringOrEmpty(OWNER));
    String uid = owner.stringOrEmpty("pvc", "metadata", "uid");
    String recorded = item.stringOrEmpty("pvc", "metadata", "uid");
    boolean hadTheData =
        recorded.isEmpty()
            ? pvc.stringOrEmpty("creationTimestamp").compareTo(item.stringOrEmpty("deleted")) <= 0
            : recorded.equals(uid);
    return hadTheData && uid.equals(pvc.string("uid")) && uid.equals(claim.string("uid"))
        ? Optional.of(owner)
        : Optional.empty();
  }

  private JsonObject cached(String resource, String key) {
    CachedObject found = registry.cache(resource).getByName(key);
    return found == null ? new JsonObject() : found.tree();
  }

  private JsonObject list(String namespaceUid, Map<String, String> namespaceUids)
      throws InterruptedException {
    JsonArray items = new JsonArray();
    JsonArray moved = new JsonArray();
    JsonArray failedNodes = new JsonArray();
    try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
      TreeMap<String, Future<List<JsonObject>>> responses = new TreeMap<>();
      for (CachedObject node : registry.cache("nodes").all()) {
        responses.put(node.name(), executor.submit(() -> itemsOf(node.name(), namespaceUid)));
      }
      while (!responses.isEmpty()) {
        var response = responses.pollFirstEntry();
        try {
          for (JsonObject item : response.getValue().get()) {
            String uid = namespaceUids.get(item.stringOrEmpty("pvc", "metadata", "namespace"));
            boolean restorable = item.stringOrEmpty("namespaceUid").equals(uid);
            // A client that looks for the data of a deleted PVC must not find an outdated copy.
            JsonArray list = item.bool("moved") ? moved : items;
            if ((restorable || namespaceUid.isEmpty()) && list.size() < MAX_ITEMS) {
              list.append(item.put("node", response.getKey()).put("restorable", restorable));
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
        .put("moved", moved)
        .put("truncated", items.size() == MAX_ITEMS);
  }

  private JsonObject change(ApiRequest request, String namespaceUid) throws InterruptedException {
    boolean isUndo = request.method().equals("POST");
    String action = isUndo ? "undo" : "purge";
    String done = isUndo ? "undone" : "purged";
    String node = request.query().get("node");
    String volume = request.query().get("volume");
    if (node.isEmpty() || !HANDLE.matcher(volume).matches()) {
      throw ApiErrors.badRequest(
          "the " + action + " needs the parameters node and volume of a listed item");
    }
    if (request.query().keys().contains("dryRun")) {
      throw ApiErrors.badRequest("the " + action + " has no dry run");
    }
    try {
      JsonObject item =
          itemsOf(node, namespaceUid).stream()
              .filter(each -> volume.equals(each.string("volume")))
              .findFirst()
              .orElseThrow(() -> ApiErrors.notFound("", "deletedvolumes", volume));
      if (isUndo && currentOwner(node, item).isEmpty()) {
        throw ApiErrors.badRequest(
            "the PVC that had this data no longer has its volume: delete the PVC of that name, and"
                + " try again");
      }
      // The name of replaced data is unique, and its node may not know its owner.
      String query = item.has("replaces") ? "" : "?namespaceUid=" + namespaceUid;
      if (!client.post(node, "/deletedvolumes/" + volume + "/" + action + query).bool(done)) {
        throw ApiErrors.notFound("", "deletedvolumes", volume);
      }
    } catch (IOException e) {
      // The cause can have the node's address, which the user may not be allowed to see.
      LOG.warn("failed to {} volume={} node={} cause={}", action, volume, node, e.toString());
      throw ApiErrors.internal("node " + node + " did not confirm the " + action + ": try again");
    }
    return JsonObject.of(done, true);
  }
}
