package kontiki.node.setup.maintenance.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import kontiki.base.text.Units;
import kontiki.node.setup.host.system.ErrorText;
import kontiki.node.setup.maintenance.backup.Manifest.VolumeCopy;
import kontiki.orchestrator.api.backup.BackupCoverage;
import kontiki.orchestrator.api.table.HumanDuration;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;
import kontiki.orchestrator.client.ApiException;

/** Shows how well each PVC is protected: in the annotations of the PVC, and as a table. */
public final class VolumeReport {
  /** The time of a PVC's last good copy, in RFC 3339. */
  public static final String LAST_GOOD_COPY = BackupCoverage.LAST_GOOD_COPY;

  /** Why the last backup made no good copy of a PVC. The namespace's users can read it. */
  public static final String PROBLEM = "backup.kontiki.io/problem";

  static final String PVCS = "/api/v1/persistentvolumeclaims";

  private VolumeReport() {}

  /**
   * Returns the lines of a table, with its header. Pure.
   *
   * @param otherClaims PVCs to show even if the backup does not know them
   */
  public static List<List<String>> table(Manifest manifest, List<String> otherClaims, Instant now) {
    List<List<String>> rows = new ArrayList<>();
    Set<String> withoutCopy = new TreeSet<>(otherClaims);
    withoutCopy.addAll(manifest.unsaved().keySet());
    Set<String> current = new HashSet<>();
    for (VolumeCopy copy : manifest.volumes()) {
      withoutCopy.remove(copy.claim());
      current.add(copy.handle());
      String note = manifest.unsaved().getOrDefault(copy.claim(), copy.consistency().description());
      rows.add(row(copy, note, now));
    }
    CopyHistory retained = new CopyHistory(manifest.retained().stream(), Set.of());
    retained.handles().stream()
        .filter(handle -> !current.contains(handle))
        .flatMap(handle -> retained.best(handle).stream())
        .forEach(copy -> rows.add(row(copy, "deleted or left out since; this copy is kept", now)));
    for (String claim : withoutCopy) {
      String note = manifest.unsaved().getOrDefault(claim, "had no data at the last backup");
      rows.add(List.of(claim, "none", "-", note));
    }
    rows.sort(Comparator.comparing(List::getFirst));
    rows.addFirst(List.of("PVC", "LAST GOOD COPY", "SIZE", "NOTE"));
    return rows;
  }

  private static List<String> row(VolumeCopy copy, String note, Instant now) {
    return List.of(
        copy.subject(),
        copy.isGood() ? HumanDuration.of(Duration.between(copy.time(), now)) + " ago" : "none",
        copy.details().time() == 0 ? "-" : Units.formatSize(copy.details().bytes()),
        note);
  }

  /** Returns the PVCs that have a volume, as NAMESPACE/NAME. */
  public static List<String> boundClaims(ClusterApi api) {
    return api.list(PVCS, "", pvc -> !pvc.stringOrEmpty("spec", "volumeName").isEmpty()).stream()
        .map(BackupPlan::key)
        .toList();
  }

  /** Removes the annotations, when the cluster no longer takes backups to their destination. */
  public static void clear(BackupContext context) {
    annotate(context, context.api().list(PVCS), Map.of(), Map.of());
  }

  /**
   * Updates the annotations after a backup.
   *
   * @param pvcs as they were when the backup was planned
   */
  static void annotate(BackupContext context, List<JsonObject> pvcs, Manifest manifest) {
    Map<String, String> times = new HashMap<>();
    manifest.volumes().stream()
        .filter(VolumeCopy::isGood)
        .forEach(copy -> times.put(copy.claim(), Timestamps.seconds(copy.time())));
    annotate(context, pvcs, times, manifest.unsaved());
  }

  private static void annotate(
      BackupContext context,
      List<JsonObject> pvcs,
      Map<String, String> times,
      Map<String, String> unsaved) {
    for (JsonObject pvc : pvcs) {
      String claim = BackupPlan.key(pvc);
      JsonObject metadata = pvc.objectOrEmpty("metadata");
      // A cause can name the destination, which is not for tenants.
      String reason = BackupPlan.isExcluded(pvc) ? null : unsaved.get(claim);
      JsonObject wanted =
          new JsonObject()
              .put(LAST_GOOD_COPY, times.get(claim))
              .put(PROBLEM, reason != null && reason.startsWith("failed") ? "failed" : reason);
      JsonObject found = metadata.objectOrEmpty("annotations");
      if (wanted.keys().stream().allMatch(key -> Objects.equals(wanted.get(key), found.get(key)))) {
        continue;
      }
      String collection =
          ClusterApi.in(metadata.stringOrEmpty("namespace"), "persistentvolumeclaims");
      try {
        context
            .api()
            .merge(
                collection + "/" + metadata.stringOrEmpty("name"),
                JsonObject.of(
                    "metadata", JsonObject.of("uid", metadata.get("uid"), "annotations", wanted)));
      } catch (ApiException refused) {
        context
            .progress()
            .accept("warning: cannot annotate " + claim + ": " + ErrorText.of(refused));
      }
    }
  }
}
