package kontiki.node.setup.maintenance.backup.restore;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import kontiki.base.time.Deadline;
import kontiki.node.setup.maintenance.backup.BackupContext;
import kontiki.node.setup.maintenance.backup.BackupPlan;
import kontiki.node.setup.maintenance.backup.ClusterApi;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * The PVs whose PVCs in a namespace have been deleted. Stateless.
 *
 * @param isWanted selects PVCs by name
 */
record ReleasedPvs(BackupContext context, String namespace, Predicate<String> isWanted) {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration POLL = Duration.ofMillis(500);

  /** Returns those with the reclaim policy {@code Retain}. */
  List<JsonObject> retained() {
    return list("Retain").stream()
        .filter(pv -> !pv.objectOrEmpty("metadata").has("deletionTimestamp"))
        .toList();
  }

  /**
   * A node lists a deleted volume only after the request to delete it, just before its PV is gone.
   */
  void awaitDeletions() throws IOException {
    Deadline deadline = Deadline.after(context.host()::nanoTime, TIMEOUT);
    List<JsonObject> pending = beingDeleted();
    if (!pending.isEmpty()) {
      context.progress().accept("waiting for the nodes to keep the data of the deleted PVCs");
    }
    while (!pending.isEmpty()) {
      if (deadline.hasPassed()) {
        throw new IOException(
            "nothing was changed, because node %s has not released the deleted volume %s, which may have newer data than the backup: start that node, or use --backup-volumes"
                .formatted(
                    ClaimVolumes.nodeOf(pending.getFirst()),
                    BackupPlan.handleOf(pending.getFirst())));
      }
      context.host().sleep(POLL);
      pending = beingDeleted();
    }
  }

  private List<JsonObject> beingDeleted() {
    return list("Delete").stream()
        .filter(pv -> !BackupPlan.handleOf(pv).isEmpty() && !claimUid(pv).isEmpty())
        .toList();
  }

  private List<JsonObject> list(String reclaimPolicy) {
    List<JsonObject> pvs =
        context
            .api()
            .list(
                ClusterApi.PVS,
                "",
                pv ->
                    pv.stringOrEmpty("spec", "claimRef", "namespace").equals(namespace)
                        && isWanted.test(pv.stringOrEmpty("spec", "claimRef", "name"))
                        && pv.stringOrEmpty("spec", "persistentVolumeReclaimPolicy")
                            .equals(reclaimPolicy));
    if (pvs.isEmpty()) {
      return pvs;
    }
    List<JsonObject> pvcs = context.api().list(ClusterApi.in(namespace, NamespaceContent.PVCS));
    return pvs.stream().filter(pv -> pvcs.stream().noneMatch(pvc -> isFor(pv, pvc))).toList();
  }

  private static boolean isFor(JsonObject pv, JsonObject pvc) {
    return claimUid(pv).isEmpty()
        ? pv.stringOrEmpty("metadata", "name").equals(pvc.stringAt("spec", "volumeName"))
        : claimUid(pv).equals(pvc.stringAt("metadata", "uid"));
  }

  private static String claimUid(JsonObject pv) {
    return pv.stringOrEmpty("spec", "claimRef", "uid");
  }

  /** Lets a new PVC with the old one's namespace and name bind a retained PV, and no other PVC. */
  static void reserve(BackupContext context, JsonObject pv) {
    String name = pv.stringOrEmpty("metadata", "name");
    JsonObject claimRef = new JsonObject().put("uid", null).put("resourceVersion", null);
    context
        .api()
        .merge(
            ClusterApi.PVS + "/" + name,
            JsonObject.of(
                "metadata",
                JsonObject.of("resourceVersion", pv.at("metadata", "resourceVersion")),
                "spec",
                JsonObject.of("claimRef", claimRef)));
    context
        .progress()
        .accept(
            "PVC %s gets its retained PV %s back, with the data that it has now"
                .formatted(pv.at("spec", "claimRef", "name"), name));
  }
}
