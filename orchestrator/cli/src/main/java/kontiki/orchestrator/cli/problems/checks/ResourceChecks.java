package kontiki.orchestrator.cli.problems.checks;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Quantity;
import org.jspecify.annotations.Nullable;

/** Checks volumes, quotas and objects that are being deleted. */
final class ResourceChecks {
  private static final int FREE_PERCENT_WARNING = 10;
  private static final int FREE_PERCENT_CRITICAL = 3;

  private final SnapshotIndex index;
  private final List<Problem> found = new ArrayList<>();

  ResourceChecks(SnapshotIndex index) {
    this.index = index;
  }

  List<Problem> run(List<JsonObject> volumeStats) {
    for (ObjectView object : index.all()) {
      switch (object.isTerminating() ? "Terminating" : object.kind()) {
        case "Terminating" -> checkDeletion(object);
        case "PersistentVolumeClaim" -> checkClaim(object);
        case "PersistentVolume" -> checkVolume(object);
        case "ResourceQuota" -> checkQuota(object);
        default -> {}
      }
    }
    Set<ObjectName> seen = new HashSet<>();
    for (JsonObject entry : volumeStats) {
      ObjectView stats = new ObjectView(entry);
      ObjectView claim =
          index.find(
              new ObjectName(
                  "PersistentVolumeClaim",
                  stats.text("pvcRef", "namespace"),
                  stats.text("pvcRef", "name")));
      boolean readOnly =
          claim.at("spec").json().strings("accessModes").equals(List.of("ReadOnlyMany"));
      if (claim.exists() && !readOnly && seen.add(claim.reference())) {
        checkFree(
            "KubePersistentVolumeFillingUp",
            claim,
            "space",
            stats.json().integer("availableBytes"),
            stats.number("capacityBytes"));
        checkFree(
            "KubePersistentVolumeInodesFillingUp",
            claim,
            "inodes",
            stats.json().integer("inodesFree"),
            stats.number("inodes"));
      }
    }
    return found;
  }

  private void checkFree(
      String name, ObjectView claim, String what, @Nullable Long free, long total) {
    double percent = free == null || total <= 0 ? 100 : 100.0 * free / total;
    if (percent < FREE_PERCENT_WARNING) {
      Problem problem =
          index.problem(
              name,
              claim,
              String.format(Locale.ROOT, "the volume has %.1f%% of its %s free", percent, what));
      found.add(percent < FREE_PERCENT_CRITICAL ? problem.critical() : problem);
    }
  }

  /** A pod's deletionTimestamp already includes its termination grace period. */
  private void checkDeletion(ObjectView object) {
    Instant due = object.time("metadata", "deletionTimestamp");
    if (!index.isOlder(due, SnapshotIndex.GRACE_PERIOD)) {
      return;
    }
    List<String> causes = new ArrayList<>();
    List<String> finalizers = object.at("metadata").json().strings("finalizers");
    if (!finalizers.isEmpty()) {
      causes.add("deletion waits for the finalizers " + String.join(", ", finalizers));
    } else if (object.kind().equals("Pod")) {
      causes.add(
          "node "
              + object.text("spec", "nodeName")
              + " has not confirmed that the pod has stopped");
    }
    if (object.kind().equals("Namespace")) {
      object.list("status", "conditions").stream()
          .filter(condition -> condition.text("status").equals("True"))
          .forEach(condition -> causes.add(condition.explanation()));
    }
    String cause = causes.isEmpty() ? "deletion has not finished" : String.join("; ", causes);
    found.add(
        index
            .problem("KubeObjectStuckTerminating", object, cause)
            .withReason(object.kind())
            .withSince(due));
  }

  private void checkClaim(ObjectView claim) {
    String phase = claim.text("status", "phase");
    if (phase.equals("Lost")) {
      String cause = "its volume " + claim.text("spec", "volumeName") + " no longer exists";
      found.add(index.problem("KubePersistentVolumeErrors", claim, cause).critical());
    }
    if (!phase.equals("Pending")) {
      return;
    }
    String className = claim.text("spec", "storageClassName");
    // A PVC of any other class may be waiting for its first pod, which is normal.
    boolean bindsImmediately =
        className.isEmpty()
            || index
                .find(new ObjectName("StorageClass", "", className))
                .text("volumeBindingMode")
                .equals("Immediate");
    if (index.lastWarning(claim) != null
        ? index.isOlder(claim.created(), SnapshotIndex.SHORT_GRACE_PERIOD)
        : bindsImmediately && index.isOlder(claim.created(), SnapshotIndex.GRACE_PERIOD)) {
      String cause =
          className.isEmpty()
              ? "the PVC has no StorageClass, and no PV matches it"
              : "no volume of StorageClass " + className + " has been provisioned or bound";
      found.add(
          index
              .problem("KubePersistentVolumeClaimPending", claim, cause)
              .withSince(claim.created()));
    }
  }

  private void checkVolume(ObjectView volume) {
    if (volume.text("status", "phase").equals("Failed")) {
      String cause = "the volume could not be reclaimed: " + volume.at("status").explanation();
      found.add(
          index
              .problem("KubePersistentVolumeErrors", volume, cause)
              .withSince(volume.time("status", "lastPhaseTransitionTime")));
    }
  }

  /** The API server has validated the quantities. */
  private void checkQuota(ObjectView quota) {
    List<String> exceeded = new ArrayList<>();
    for (String resource : quota.at("status", "hard").json().keys()) {
      String hard = quota.text("status", "hard", resource);
      String used = quota.text("status", "used", resource);
      if (!used.isEmpty()
          && !hard.isEmpty()
          && Quantity.parse(used).compareTo(Quantity.parse(hard)) > 0) {
        exceeded.add(resource + " uses " + used + " of " + hard);
      }
    }
    if (!exceeded.isEmpty()) {
      found.add(index.problem("KubeQuotaExceeded", quota, String.join(", ", exceeded)));
    }
  }
}
