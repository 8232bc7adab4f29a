package kontiki.node.setup.maintenance.backup;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import kontiki.orchestrator.api.backup.BackupCoverage;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.objects.volume.NodeDisk;

/**
 * Decides which volumes a backup copies. Pure.
 *
 * @param volumes by handle
 * @param omitted why a volume is left out, by its PVC
 */
public record BackupPlan(SortedMap<String, Planned> volumes, SortedMap<String, String> omitted) {
  public static final String EXCLUDE = BackupCoverage.EXCLUDE;

  /**
   * A volume to copy.
   *
   * @param claim its PVC as NAMESPACE/NAME, or its PV's name if it has none
   * @param hasData whether its directory must exist
   * @param hostPath the node's path to copy in place of its directory; empty for none
   */
  record Planned(
      String handle,
      String claim,
      String node,
      String capacity,
      boolean hasData,
      boolean isEphemeral,
      String hostPath) {}

  static BackupPlan of(List<JsonObject> pvs, List<JsonObject> pvcs) {
    Map<String, JsonObject> claims = new HashMap<>();
    pvcs.forEach(pvc -> claims.put(key(pvc), pvc));
    BackupPlan plan = new BackupPlan(new TreeMap<>(), new TreeMap<>());
    for (JsonObject pv : pvs) {
      String claim = claimOf(pv);
      JsonObject pvc = claims.getOrDefault(claim, new JsonObject());
      String node = pv.stringOrEmpty("metadata", "annotations", Claims.SELECTED_NODE);
      String handle = handleOf(pv);
      if (handle.isEmpty() || node.isEmpty()) {
        String driver = pv.stringOrEmpty("spec", "csi", "driver");
        plan.omitted.put(
            claim,
            driver.isEmpty()
                ? "is a local, hostPath or network volume"
                : "is a volume of the CSI driver " + driver);
      } else if (isExcluded(pvc)) {
        plan.omitted.put(claim, "has the label " + EXCLUDE);
      } else if (claim.contains("/") || !isBeingDeleted(pv)) {
        plan.volumes.put(
            handle,
            new Planned(
                handle,
                claim,
                node,
                pv.stringOrEmpty("spec", "capacity", "storage"),
                hasData(pv),
                isEphemeral(pvc),
                pvc.stringOrEmpty("metadata", "annotations", BackupCoverage.HOST_PATH)));
      }
    }
    return plan;
  }

  /**
   * Adds the volumes that have been deleted since an earlier plan. The datastore's snapshot is
   * taken between the two, so it may have those of either.
   */
  BackupPlan withVolumesOf(BackupPlan earlier) {
    SortedMap<String, Planned> all = new TreeMap<>(volumes);
    earlier.volumes.forEach((handle, gone) ->
        all.putIfAbsent(
            handle,
            new Planned(
                handle,
                gone.claim(),
                gone.node(),
                gone.capacity(),
                false,
                gone.isEphemeral(),
                gone.hostPath())));
    return new BackupPlan(all, omitted);
  }

  /** Returns the handle of a PV of the default class, or an empty string. */
  public static String handleOf(JsonObject pv) {
    String handle = pv.stringOrEmpty("spec", "csi", "volumeHandle");
    return pv.stringOrEmpty("spec", "csi", "driver").equals(NodeDisk.DRIVER)
            && NodeDisk.isHandle(handle)
        ? handle
        : "";
  }

  public static boolean hasData(JsonObject pv) {
    return !pv.stringOrEmpty("metadata", "annotations", NodeDisk.HAS_DATA).isEmpty();
  }

  public static boolean isExcluded(JsonObject pvc) {
    return BackupCoverage.isExcluded(pvc);
  }

  public static boolean isEphemeral(JsonObject pvc) {
    return BackupCoverage.isEphemeral(pvc);
  }

  /** Returns NAMESPACE/NAME. */
  public static String key(JsonObject object) {
    return object.stringOrEmpty("metadata", "namespace")
        + "/"
        + object.stringOrEmpty("metadata", "name");
  }

  /** A PV without a PVC counts as a namespace of its own. */
  public static String namespaceOf(String claim) {
    int slash = claim.indexOf('/');
    return slash < 0 ? claim : claim.substring(0, slash);
  }

  /** The PVC of a released PV is gone, and another one may have its name. */
  private static String claimOf(JsonObject pv) {
    JsonObject claim = pv.objectOrEmpty("spec", "claimRef");
    return !claim.isEmpty() && pv.stringOrEmpty("status", "phase").equals("Bound")
        ? claim.stringOrEmpty("namespace") + "/" + claim.stringOrEmpty("name")
        : pv.stringOrEmpty("metadata", "name");
  }

  private static boolean isBeingDeleted(JsonObject pv) {
    return pv.objectOrEmpty("metadata").has("deletionTimestamp")
        || (pv.stringOrEmpty("status", "phase").equals("Released")
            && pv.stringOrEmpty("spec", "persistentVolumeReclaimPolicy").equals("Delete"));
  }
}
