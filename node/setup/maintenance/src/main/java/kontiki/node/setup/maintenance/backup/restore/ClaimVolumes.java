package kontiki.node.setup.maintenance.backup.restore;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;
import kontiki.node.setup.maintenance.backup.BackupContext;
import kontiki.node.setup.maintenance.backup.BackupPlan;
import kontiki.node.setup.maintenance.backup.ClusterApi;
import kontiki.node.setup.maintenance.backup.Destination;
import kontiki.node.setup.maintenance.backup.Manifest.VolumeCopy;
import kontiki.node.setup.maintenance.backup.NodeChannel;
import kontiki.node.setup.maintenance.backup.NodeTask;
import kontiki.node.setup.maintenance.backup.VolumeSize;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.objects.volume.NodeDisk;
import kontiki.orchestrator.objects.volume.VolumeMove;
import kontiki.orchestrator.objects.volume.VolumeOwner;

/** Creates the PVs of restored PVCs, and fills their directories. Stateless. */
record ClaimVolumes(BackupContext context) {
  /**
   * Returns the PV for a PVC, and creates it if it is missing. No pod starts on it before its
   * directory is complete.
   *
   * @param pvc names the PV, which is also its handle
   * @param original the PV in the backup; empty if there is none
   */
  JsonObject ensurePv(JsonObject pvc, String handle, JsonObject original, String node)
      throws IOException {
    Optional<JsonObject> existing = context.api().find(ClusterApi.PVS, handle);
    if (existing.isPresent()) {
      return existing.get();
    }
    return context.api().create(ClusterApi.PVS, pv(pvc, handle, original, requireNode(node)));
  }

  JsonObject requireNode(String name) throws IOException {
    return context
        .api()
        .find(ClusterApi.NODES, name)
        .orElseThrow(
            () -> new IOException("there is no node " + name + ": choose one with --to-node"));
  }

  private static JsonObject pv(
      JsonObject pvc, String handle, JsonObject original, JsonObject node) {
    JsonObject claim = pvc.objectOrEmpty("spec").deepCopy();
    JsonObject spec =
        original.isEmpty()
            ? JsonObject.of("persistentVolumeReclaimPolicy", "Delete")
            : original.objectOrEmpty("spec").deepCopy();
    JsonObject claimRef =
        JsonObject.of(
            "namespace", pvc.at("metadata", "namespace"), "name", pvc.at("metadata", "name"));
    // The PV must match its PVC, which may differ from the one in the backup.
    spec.put("capacity", claim.objectOrEmpty("resources", "requests"))
        .put("accessModes", claim.get("accessModes"))
        .put("storageClassName", claim.string("storageClassName", ""))
        .put("claimRef", claimRef);
    return pvOnNode(handle, node, spec);
  }

  /** Returns the PV of a directory that has data, and adds the node and the driver to its spec. */
  static JsonObject pvOnNode(String handle, JsonObject node, JsonObject spec) {
    String name = node.stringOrEmpty("metadata", "name");
    String hostname = "kubernetes.io/hostname";
    JsonObject onNode =
        JsonObject.of("key", hostname, "operator", "In")
            .put(
                "values",
                JsonArray.of(node.objectOrEmpty("metadata", "labels").string(hostname, name)));
    JsonObject terms =
        JsonObject.of(
            "nodeSelectorTerms",
            JsonArray.of(JsonObject.of("matchExpressions", JsonArray.of(onNode))));
    spec.put("nodeAffinity", JsonObject.of("required", terms))
        .ensureObject("csi")
        .put("driver", NodeDisk.DRIVER)
        .put("volumeHandle", handle);
    JsonObject annotations =
        JsonObject.of("pv.kubernetes.io/provisioned-by", NodeDisk.DRIVER)
            .put(Claims.SELECTED_NODE, name)
            .put(NodeDisk.HAS_DATA, "true");
    return JsonObject.of("apiVersion", "v1", "kind", "PersistentVolume", "spec", spec)
        .put("metadata", JsonObject.of("name", handle, "annotations", annotations));
  }

  static String handle(String uniqueText) {
    return "pvc-" + UUID.nameUUIDFromBytes(uniqueText.getBytes(StandardCharsets.UTF_8));
  }

  static String nodeOf(JsonObject pv) {
    return pv.stringOrEmpty("metadata", "annotations", Claims.SELECTED_NODE);
  }

  /** Returns the recorded owner, unless the PV has been given to another PVC since. */
  private static String ownerOf(JsonObject pv) {
    String owner = pv.stringOrEmpty("metadata", "annotations", NodeDisk.OWNER);
    return !owner.isEmpty()
            && VolumeOwner.of(Json.parseObject(owner))
                .pvcUid()
                .equals(pv.stringAt("spec", "claimRef", "uid"))
        ? owner
        : "";
  }

  /** Throws if kept data is on another node than the PV that an earlier run has created for it. */
  static void requireSameNode(JsonObject pv, KeptData data) throws IOException {
    if (data.isRetainedPv() || !nodeOf(pv).equals(data.node())) {
      throw new IOException(
          "nothing was changed, because the PVC already has another volume on node %s, and so cannot get the newer data of %s: delete the PVC first, or use --backup-volumes"
              .formatted(nodeOf(pv), data));
    }
  }

  /** Only the original PVC restores a bind mount in place. Another gets its files as a volume. */
  static boolean isInPlace(JsonObject pv, VolumeCopy copy) {
    JsonObject claim = pv.objectOrEmpty("spec", "claimRef");
    return !copy.details().hostPath().isEmpty()
        && copy.claim()
            .equals(claim.stringOrEmpty("namespace") + "/" + claim.stringOrEmpty("name"));
  }

  /** Throws if the PV is moving, or has moved since it was read. */
  private void requireNoMove(JsonObject pv, String outcome) throws IOException {
    Optional<JsonObject> now =
        context.api().find(ClusterApi.PVS, pv.stringOrEmpty("metadata", "name"));
    if (now.isPresent()
        && (!nodeOf(now.get()).equals(nodeOf(pv))
            || now.get().objectOrEmpty("metadata", "annotations").has(VolumeMove.ANNOTATION))) {
      throw new IOException(
          outcome + ", because the volume is moving to another node: restore it after the move");
    }
  }

  /** Restores a copy as the directory of a PV. */
  NodeTask.Restored fill(
      JsonObject pv,
      BackupSource.Whole backup,
      VolumeCopy copy,
      NodeTask.IfExists ifExists,
      VolumeOptions options)
      throws IOException {
    String node = nodeOf(pv);
    requireNoMove(pv, "nothing was changed");
    Destination destination =
        backup.repository().destination().withWorkerKeysOf(context.settings().read().destination());
    NodeTask task =
        new NodeTask(
            context.nodes().localNodes().contains(node) ? destination : destination.forWorkers(),
            copy.node(),
            backup.manifest().passwords().getOrDefault(copy.node(), ""),
            null,
            new NodeTask.Restore(
                copy.snapshot(),
                copy.handle(),
                BackupPlan.handleOf(pv),
                ifExists,
                options.checksSpace() ? VolumeSize.of(copy) : null,
                ownerOf(pv),
                NodeTask.HostPath.of(copy, isInPlace(pv, copy))));
    NodeTask.Restored restored =
        switch (context.nodes().tryRun(node, task, context.progress())) {
          case NodeChannel.Done(var result) -> result.restored();
          case NodeChannel.Failed(var cause) ->
              throw new IOException("node " + node + ": " + cause);
        };
    requireNoMove(pv, "the restored data may not be in use");
    if (restored == null) {
      throw new IOException("node " + node + ": it has not reported what it restored");
    } else if (restored.isNew()) {
      context.progress().accept(node + ": restored " + copy.describe(backup.manifest()));
    }
    return restored;
  }
}
