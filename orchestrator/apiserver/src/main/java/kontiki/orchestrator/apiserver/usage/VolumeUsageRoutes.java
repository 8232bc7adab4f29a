package kontiki.orchestrator.apiserver.usage;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.http.ApiRequest;
import kontiki.orchestrator.apiserver.http.RequestDispatcher;
import kontiki.orchestrator.apiserver.outbound.KubeletConnector;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Says how much each PVC on a node's disk holds, and how much that disk has left. With {@code
 * disks=true}, a request for all namespaces also says what else fills each node's disks. A node is
 * trusted only about the volumes whose PVs name it. Thread-safe.
 */
public final class VolumeUsageRoutes implements RequestDispatcher.PathRoute {
  private static final Logger LOG = LoggerFactory.getLogger(VolumeUsageRoutes.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final List<String> VOLUME_FIELDS =
      List.of("usedBytes", "usedInodes", "measured", "limited");
  private static final List<String> DISK_FIELDS =
      List.of("id", "capacityBytes", "availableBytes", "inodes", "inodesFree");

  private final ResourceRegistry registry;
  private final KubeletStatsClient client;

  public VolumeUsageRoutes(ResourceRegistry registry, KubeletConnector kubelets) {
    this.registry = registry;
    this.client = new KubeletStatsClient(kubelets, TIMEOUT);
  }

  @Override
  public boolean serve(ApiRequest request) throws InterruptedException {
    if (!request.info().isForVolumeUsage()) {
      return false;
    }
    String namespace = request.info().namespace();
    boolean withDisks = namespace.isEmpty() && request.query().get("disks").equals("true");
    Map<String, List<JsonObject>> volumes = volumesByNode(namespace);
    if (withDisks) {
      registry.cache("nodes").all().forEach(node -> volumes.putIfAbsent(node.name(), List.of()));
    }
    JsonArray items = new JsonArray();
    JsonArray nodes = new JsonArray();
    JsonArray failedNodes = new JsonArray();
    try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
      Map<String, Future<JsonObject>> reports = new TreeMap<>();
      for (String node : volumes.keySet()) {
        reports.put(node, executor.submit(() -> report(node, withDisks)));
      }
      for (var each : reports.entrySet()) {
        String node = each.getKey();
        JsonObject report = new JsonObject();
        try {
          report = each.getValue().get();
          nodes.append(JsonObject.of("name", node, "filesystems", report.get("filesystems")));
        } catch (ExecutionException e) {
          LOG.debug("failed to read the disk usage node={} cause={}", node, e.toString());
          failedNodes.append(node);
        }
        items.addAll(withUsage(volumes.getOrDefault(node, List.of()), report));
      }
    }
    JsonObject response =
        JsonObject.of("kind", "VolumeUsageList", "items", items, "failedNodes", failedNodes)
            .putUnlessNull("nodes", withDisks ? nodes : null);
    request.respond(200, "application/json", Json.write(response));
    return true;
  }

  /** A tenant can name any PV in its PVC. Only the PV says whose it is. */
  private Map<String, List<JsonObject>> volumesByNode(String namespace) {
    Map<String, List<JsonObject>> byNode = new TreeMap<>();
    for (CachedObject each : registry.cache("persistentvolumes").all()) {
      JsonObject pv = each.tree();
      JsonObject claim = pv.objectOrEmpty("spec", "claimRef");
      String node =
          pv.stringOrEmpty("metadata", "annotations", "volume.kubernetes.io/selected-node");
      if (pv.stringOrEmpty("spec", "csi", "driver").equals("node-disk.kontiki.io")
          && pv.stringOrEmpty("status", "phase").equals("Bound")
          && !node.isEmpty()
          && (namespace.isEmpty() || namespace.equals(claim.string("namespace")))) {
        byNode
            .computeIfAbsent(node, _ -> new ArrayList<>())
            .add(
                JsonObject.of("namespace", claim.get("namespace"), "name", claim.get("name"))
                    .put("volume", pv.at("spec", "csi", "volumeHandle"))
                    .put("size", pv.at("spec", "capacity", "storage"))
                    .put("node", node));
      }
    }
    return byNode;
  }

  private JsonObject report(String name, boolean withDisks)
      throws IOException, InterruptedException {
    CachedObject node = registry.cache("nodes").getByName(name);
    boolean isUp =
        node != null
            && node.tree().objectOrEmpty("status").objects("conditions").stream()
                .anyMatch(condition ->
                    "Ready".equals(condition.string("type"))
                        && !"Unknown".equals(condition.string("status")));
    if (!isUp) {
      throw new IOException("the node is down, so a request would only time out");
    }
    return client.get(name, "/diskusage?all=" + withDisks);
  }

  private static List<JsonObject> withUsage(List<JsonObject> volumes, JsonObject report) {
    Map<String, JsonObject> measured = new HashMap<>();
    report.objects("volumes").forEach(each -> measured.put(each.stringOrEmpty("volume"), each));
    for (JsonObject volume : volumes) {
      JsonObject usage = measured.getOrDefault(volume.stringOrEmpty("volume"), new JsonObject());
      VOLUME_FIELDS.forEach(field -> volume.putUnlessNull(field, usage.get(field)));
      report.objects("filesystems").stream()
          .findFirst()
          .ifPresent(disk ->
              DISK_FIELDS.forEach(
                  field -> volume.ensureObject("disk").putUnlessNull(field, disk.get(field))));
    }
    return volumes;
  }
}
