package kontiki.node.setup.maintenance.backup.simulation;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import kontiki.node.setup.host.system.FileTrees;
import kontiki.node.setup.host.system.MemoryFile;
import kontiki.node.setup.maintenance.backup.BackupContext;
import kontiki.node.setup.maintenance.backup.BackupPlan;
import kontiki.node.setup.maintenance.backup.ClusterApi;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.objects.volume.VolumeDisk;

/**
 * The API server of a simulated cluster, with the requests that it passes on to the kubelets: those
 * for their disks, and for the data that they keep of deleted PVCs.
 */
final class SimulatedKubelets implements ClusterApi {
  private static final long RESERVED_BYTES = 1L << 30;

  private record Kept(JsonObject item, MemoryFile data) {}

  private final SimulatedCluster cluster;
  private final MemoryApi api;
  private final List<Kept> kept = new ArrayList<>();

  Duration keepsDataFor = Duration.ofDays(1);

  SimulatedKubelets(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.api = cluster.api;
  }

  BackupContext context() {
    BackupContext plain = cluster.context();
    return new BackupContext(plain.host(), this, cluster, plain.layout(), plain.progress());
  }

  /** Deletes a bound PVC and its PV, and returns the data, which its node keeps. */
  MemoryFile deleteClaim(String claim) {
    JsonObject pvc = api.peek(SimulatedCluster.path(SimulatedCluster.PVCS, claim));
    JsonObject pv = cluster.pvOf(claim);
    SimulatedNode node = cluster.nodes.get(SimulatedCluster.nodeOf(pv));
    MemoryFile data = cluster.directoryOf(pv);
    JsonObject namespace = api.peek(NAMESPACES + "/" + BackupPlan.namespaceOf(claim));
    JsonObject metadata =
        JsonObject.of(
            "name", pvc.at("metadata", "name"), "namespace", namespace.at("metadata", "name"));
    JsonObject size = JsonObject.of("requests", JsonObject.of("storage", "2Gi"));
    JsonObject item =
        JsonObject.of("namespaceUid", namespace.at("metadata", "uid"), "node", node.name)
            .put(
                "pvc",
                JsonObject.of("metadata", metadata, "spec", JsonObject.of("resources", size)))
            .put("volume", BackupPlan.handleOf(pv))
            .put("deleted", cluster.clock.now().toString());
    kept.add(new Kept(item, data));
    node.host.link(volumes(node), BackupPlan.handleOf(pv), null);
    api.remove(PVS + "/" + BackupPlan.handleOf(pv));
    api.remove(SimulatedCluster.path(SimulatedCluster.PVCS, claim));
    return data;
  }

  private static MemoryFile volumes(SimulatedNode node) {
    return node.host.directory(SimulatedNode.LAYOUT.volumes(node.name));
  }

  @Override
  public JsonObject get(String path) {
    if (path.equals("/deletedvolumes/v1")) {
      List<String> failed =
          api.list(NODES).stream()
              .map(node -> node.stringAt("metadata", "name"))
              .filter(name -> !cluster.nodes.get(name).isUp)
              .toList();
      List<JsonObject> items =
          kept.stream().map(Kept::item).filter(item -> !failed.contains(item.get("node"))).toList();
      return JsonObject.of(
          "items", JsonArray.copyOf(items), "failedNodes", JsonArray.copyOf(failed));
    } else if (!path.endsWith("/proxy/volumedisk")) {
      return api.get(path);
    }
    SimulatedNode node = reach(path);
    try {
      FileTrees.Space space = node.host.trees().space(Path.of("/"));
      return new VolumeDisk(
              0,
              new VolumeDisk.Free(space.freeBytes(), RESERVED_BYTES),
              space.totalInodes() == 0
                  ? VolumeDisk.Free.UNLIMITED
                  : new VolumeDisk.Free(space.freeInodes(), 0),
              volumes(node).names(),
              keepsDataFor)
          .toJson();
    } catch (IOException failed) {
      throw new ApiException(500, "InternalError", failed.getMessage());
    }
  }

  private SimulatedNode reach(String path) {
    String nodePath = path.substring(0, path.indexOf("/proxy/"));
    SimulatedNode node = cluster.nodes.get(api.get(nodePath).stringAt("metadata", "name"));
    if (!node.isUp) {
      throw new ApiException(502, "BadGateway", "connection refused");
    }
    return node;
  }

  /** Handles {@code proxy/disks/HANDLE/restore/HANDLE}. */
  @Override
  public void put(String path, JsonObject body) {
    SimulatedNode node = reach(path);
    String[] handles =
        path.substring(path.indexOf("/disks/") + "/disks/".length()).split("/restore/", 2);
    if (node.volume(handles[0]) == null) {
      Kept found =
          kept.stream()
              .filter(each ->
                  handles[1].equals(each.item().get("volume"))
                      && node.name.equals(each.item().get("node")))
              .findFirst()
              .orElseThrow(() -> new ApiException(422, "Invalid", "no such deleted volume"));
      kept.remove(found);
      node.host.link(volumes(node), handles[0], found.data());
    }
  }

  @Override
  public List<JsonObject> list(
      String collection, String fieldSelector, Predicate<JsonObject> isWanted) {
    return api.list(collection, fieldSelector, isWanted);
  }

  @Override
  public JsonObject create(String collection, JsonObject object) {
    return api.create(collection, object);
  }

  @Override
  public void apply(String collection, JsonObject object) {
    api.apply(collection, object);
  }

  @Override
  public void merge(String path, JsonObject patch) {
    api.merge(path, patch);
  }

  @Override
  public void delete(String path, String uid) {
    api.delete(path, uid);
  }
}
