package kontiki.node.setup.maintenance.backup.restore;

import static kontiki.node.setup.maintenance.backup.restore.ClaimVolumes.nodeOf;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import java.util.function.Supplier;
import kontiki.base.time.Poller;
import kontiki.node.setup.maintenance.backup.BackupPlan;
import kontiki.node.setup.maintenance.backup.ClusterApi;
import kontiki.node.setup.maintenance.backup.PodGroups;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.objects.volume.NodeDisk;
import kontiki.orchestrator.objects.volume.VolumeDisk;
import kontiki.orchestrator.objects.volume.VolumeMove;
import kontiki.orchestrator.objects.volume.VolumeOwner;
import org.jspecify.annotations.Nullable;

/**
 * Makes the PVs of a restored datastore agree with the volumes on its running nodes, which are
 * newer. A volume that was created after the backup gets a PV, and one that was deleted after it
 * gets its data back. It deletes nothing, and is safe to run again. Used once.
 */
final class VolumeReconciler {
  private final ClusterApi api;
  private final HostCommands command;
  private final Supplier<List<JsonObject>> replacedPvs;
  private final List<String> failures = new ArrayList<>();
  private final Set<String> seen = new HashSet<>();
  private @Nullable List<JsonObject> earlier;

  /**
   * @param replacedPvs reads the PVs from before the restore, newest first; called at most once
   */
  VolumeReconciler(ClusterApi api, HostCommands command, Supplier<List<JsonObject>> replacedPvs) {
    this.api = api;
    this.command = command;
    this.replacedPvs = replacedPvs;
  }

  List<String> failures() {
    return failures;
  }

  /** Returns whether a node that has responded has a volume's directory. */
  boolean hasSeen(String handle) {
    return seen.contains(handle);
  }

  /** Returns NAMESPACE/NAME of a PV's PVC, or the PV's name if it has none. */
  static String claimOf(JsonObject pv) {
    JsonObject claim = pv.objectOrEmpty("spec", "claimRef");
    return claim.isEmpty()
        ? pv.stringOrEmpty("metadata", "name")
        : claim.stringOrEmpty("namespace") + "/" + claim.stringOrEmpty("name");
  }

  /**
   * Handles the nodes whose kubelets respond within the timeout.
   *
   * @return the other nodes
   */
  List<String> reconcile(List<String> nodes, Duration timeout) throws InterruptedException {
    Map<String, List<String>> handles = new ConcurrentHashMap<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (String node : nodes) {
        var _ =
            threads.submit(
                () -> new Poller(timeout, Duration.ofSeconds(1)).await(() -> list(node, handles)));
      }
    }
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    handles.values().forEach(seen::addAll);
    Map<String, JsonObject> pvs = currentPvs();
    for (String node : nodes) {
      if (handles.containsKey(node)) {
        attempt("the volumes of node " + node, () -> reconcile(node, handles, pvs));
      }
    }
    return nodes.stream().filter(node -> !handles.containsKey(node)).toList();
  }

  /**
   * Recreates the PVs of the nodes that cannot be asked, as far as the replaced datastore has them.
   */
  void adoptUnseen(List<JsonObject> replaced, Predicate<String> isUnseenNode) {
    Map<String, JsonObject> pvs = currentPvs();
    for (JsonObject pv : replaced) {
      String handle = BackupPlan.handleOf(pv);
      if (!handle.isEmpty()
          && !pvs.containsKey(handle)
          && BackupPlan.hasData(pv)
          && isUnseenNode.test(nodeOf(pv))
          && !pv.objectOrEmpty("metadata").has("deletionTimestamp")) {
        attempt("volume " + handle, () -> recreate(pv));
      }
    }
  }

  private Map<String, JsonObject> currentPvs() {
    Map<String, JsonObject> pvs = new HashMap<>();
    api.list(ClusterApi.PVS).forEach(pv -> pvs.put(BackupPlan.handleOf(pv), pv));
    pvs.remove("");
    return pvs;
  }

  private static String kubelet(String node) {
    return ClusterApi.NODES + "/" + node + "/proxy";
  }

  private List<String> handlesOn(String node) {
    return VolumeDisk.of(api.get(kubelet(node) + "/volumedisk")).volumes().stream()
        .filter(NodeDisk::isHandle)
        .toList();
  }

  private boolean list(String node, Map<String, List<String>> handles) {
    try {
      handles.put(node, handlesOn(node));
      return true;
    } catch (ApiException notReachableYet) {
      return false;
    }
  }

  private void reconcile(
      String node, Map<String, List<String>> byNode, Map<String, JsonObject> pvs) {
    List<String> handles = byNode.getOrDefault(node, List.of());
    for (JsonObject deleted : api.get(kubelet(node) + "/deletedvolumes").objects("items")) {
      String handle = deleted.stringOrEmpty("volume");
      JsonObject pv = pvs.get(handle);
      if (pv != null
          && !deleted.has("replaces")
          && !handles.contains(handle)
          && nodeOf(pv).equals(node)
          && pv.stringOrEmpty("status", "phase").equals("Bound")) {
        attempt(claimOf(pv), () -> takeBack(node, pv, deleted));
      }
    }
    for (String handle : handles) {
      JsonObject pv = pvs.get(handle);
      if (pv == null) {
        attempt("volume %s of node %s".formatted(handle, node), () -> adopt(node, handle));
      } else if (hasMoved(handle, pv, node, byNode)) {
        attempt(claimOf(pv), () -> follow(node, pv));
      } else if (!nodeOf(pv).isEmpty() && !nodeOf(pv).equals(node)) {
        command.warn(
            "%s uses its volume on node %s, but node %s also has a directory %s, which may be newer"
                .formatted(claimOf(pv), nodeOf(pv), node, handle));
      }
    }
  }

  /** A node that cannot be asked may have the directory too, unless the newer PV says otherwise. */
  private boolean hasMoved(
      String handle, JsonObject pv, String node, Map<String, List<String>> byNode) {
    if (nodeOf(pv).isEmpty() || nodeOf(pv).equals(node)) {
      return false;
    }
    Map<String, List<String>> known = new HashMap<>(byNode);
    boolean isOldNodeKnown = known.containsKey(nodeOf(pv)) || list(nodeOf(pv), known);
    return known.values().stream().filter(handles -> handles.contains(handle)).count() == 1
        && (isOldNodeKnown || replaced(node, handle).isPresent());
  }

  private void follow(String node, JsonObject pv) {
    JsonObject moved =
        ClaimVolumes.pvOnNode(
            BackupPlan.handleOf(pv), api.get(ClusterApi.NODES + "/" + node), new JsonObject());
    JsonObject annotations =
        moved.objectOrEmpty("metadata", "annotations").put(VolumeMove.ANNOTATION, null);
    api.merge(
        ClusterApi.PVS + "/" + pv.stringOrEmpty("metadata", "name"),
        JsonObject.of(
            "metadata", JsonObject.of("annotations", annotations),
            "spec", JsonObject.of("nodeAffinity", moved.at("spec", "nodeAffinity"))));
    // The restored pods are on the old node, where they could never start.
    String claim = claimOf(pv);
    for (JsonObject pod :
        api.list(
            "/api/v1/pods",
            "spec.nodeName=" + nodeOf(pv),
            each -> PodGroups.claimsOf(each).contains(claim))) {
      if (RestoreOrder.hasController(pod)) {
        api.delete(
            ClusterApi.in(pod.stringOrEmpty("metadata", "namespace"), "pods")
                + "/"
                + pod.stringOrEmpty("metadata", "name"),
            pod.stringOrEmpty("metadata", "uid"));
      }
    }
    command.step(
        "%s stays on node %s, to which it has moved since the backup".formatted(claim, node));
  }

  /** Returns the PV that a node's volume had before the restore. */
  private Optional<JsonObject> replaced(String node, String handle) {
    if (earlier == null) {
      earlier = replacedPvs.get();
    }
    return earlier.stream()
        .filter(pv -> BackupPlan.handleOf(pv).equals(handle) && nodeOf(pv).equals(node))
        .findFirst();
  }

  private void takeBack(String node, JsonObject pv, JsonObject deleted) {
    String handle = BackupPlan.handleOf(pv);
    api.put(
        "%s/disks/%s/restore/%s".formatted(kubelet(node), handle, handle),
        VolumeOwner.of(deleted).toJson());
    command.step("%s: restored %s as it was when it was deleted".formatted(node, claimOf(pv)));
  }

  private void adopt(String node, String handle) {
    // The volume may have been deleted, with its PV, since it was listed.
    if (!handlesOn(node).contains(handle)) {
      return;
    }
    replaced(node, handle).ifPresentOrElse(this::recreate, () -> createReleased(node, handle));
  }

  /** A PV that names a PVC without its UID is reserved for the next PVC of that name. */
  private void recreate(JsonObject original) {
    JsonObject pv = original.deepCopy();
    pv.remove("status");
    JsonObject metadata = pv.ensureObject("metadata");
    List.of("uid", "resourceVersion", "creationTimestamp", "managedFields")
        .forEach(metadata::remove);
    List.of("deletionTimestamp", "deletionGracePeriodSeconds").forEach(metadata::remove);
    metadata.ensureObject("annotations").put(NodeDisk.HAS_DATA, "true");
    metadata.ensureObject("annotations").remove("pv.kubernetes.io/bound-by-controller");
    boolean wasBound = original.stringOrEmpty("status", "phase").equals("Bound");
    if (wasBound) {
      List.of("uid", "resourceVersion")
          .forEach(pv.ensureObject("spec").ensureObject("claimRef")::remove);
    } else {
      pv.ensureObject("spec").put("persistentVolumeReclaimPolicy", "Retain");
    }
    api.create(ClusterApi.PVS, pv.put("apiVersion", "v1").put("kind", "PersistentVolume"));
    command
        .out()
        .printf(
            "Is newer than the backup, and stays on node %s as PV %s%s: %s%n",
            nodeOf(pv),
            metadata.get("name"),
            wasBound ? " for the next PVC of this name" : "",
            claimOf(pv));
  }

  /** The PV is Released, so that no tenant gets the data before an administrator assigns it. */
  private void createReleased(String name, String handle) {
    JsonObject node = api.get(ClusterApi.NODES + "/" + name);
    // The size of the PVC is unknown. That of the disk satisfies any request.
    String size = node.objectOrEmpty("status", "capacity").string("ephemeral-storage", "1Ti");
    JsonObject spec =
        JsonObject.of("persistentVolumeReclaimPolicy", "Retain", "storageClassName", storageClass())
            .put("capacity", JsonObject.of("storage", size))
            .put("accessModes", JsonArray.of("ReadWriteOnce"))
            .put(
                "claimRef",
                JsonObject.of("namespace", "kube-system", "name", "unknown")
                    .put("uid", handle.substring(handle.indexOf('-') + 1)));
    api.create(ClusterApi.PVS, ClaimVolumes.pvOnNode(handle, node, spec));
    command
        .out()
        .printf(
            "Has no PVC in the backup, and stays on node %s as a Released PV: %s%n", name, handle);
  }

  private String storageClass() {
    return api.list("/apis/storage.k8s.io/v1/storageclasses").stream()
        .filter(one -> one.stringOrEmpty("provisioner").equals(NodeDisk.DRIVER))
        .map(one -> one.stringOrEmpty("metadata", "name"))
        .findFirst()
        .orElse("");
  }

  private void attempt(String what, Runnable step) {
    try {
      step.run();
    } catch (ApiException failed) {
      failures.add("cannot recover %s: %s".formatted(what, failed.getMessage()));
    }
  }
}
