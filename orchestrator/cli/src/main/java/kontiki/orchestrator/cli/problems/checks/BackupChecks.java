package kontiki.orchestrator.cli.problems.checks;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import kontiki.orchestrator.api.backup.BackupCoverage;
import kontiki.orchestrator.api.table.HumanDuration;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.objects.volume.NodeDisk;

/** Reports the writable volumes that have no copy in a backup. */
public record BackupChecks(SnapshotIndex index, Findings found) {
  /** Is among the complete kinds of a snapshot if the status of backups could be read. */
  public static final String STATUS_IS_READ = "BackupStatus";

  static final String NAME = "KontikiVolumeNotBackedUp";
  static final String PROBLEM = "backup.kontiki.io/problem";

  /** A field added to the metadata of a workload or a pod: its volumes that no backup copies. */
  private static final String DIRECT_VOLUMES = "directVolumes";

  private static final ObjectName STATUS =
      new ObjectName("ConfigMap", "kube-system", "kontiki-backups");

  /** How long a new PVC may wait for a scheduled backup. */
  private static final Duration FIRST_COPY = Duration.ofDays(2);

  private static final String LABEL = BackupCoverage.EXCLUDE + "=true";

  /** Looks at the volume mounts, which is not possible once the object is trimmed. */
  static void addTo(ObjectView object) {
    if (object.reference().customGroup().isEmpty() && !BackupCoverage.isExcluded(object.json())) {
      List<String> volumes = BackupCoverage.directVolumes(object.kind(), object.json());
      if (!volumes.isEmpty()) {
        object.json().ensureObject("metadata").put(DIRECT_VOLUMES, JsonArray.copyOf(volumes));
      }
    }
  }

  void run() {
    // Another cluster has another program for backups.
    if (!index.isMissing(SettingChecks.KONTIKI_ROLE)) {
      found.check("PersistentVolumeClaim", this::checkPvc);
      found.check(
          index.all().stream().filter(one -> !one.isTerminating()), this::checkDirectVolumes);
    }
  }

  private void checkDirectVolumes(ObjectView object) {
    List<String> volumes = object.at("metadata").json().strings(DIRECT_VOLUMES);
    // Nothing was written by a workload whose pods have never started.
    boolean isStarting =
        object.isPod()
            ? object.text("status", "phase").equals("Pending")
            : !index.podsOf(object).isEmpty()
                && index.podsOf(object).stream()
                    .allMatch(pod -> pod.text("status", "phase").equals("Pending"));
    if (!volumes.isEmpty() && !isStarting) {
      String listed =
          String.join(" and ", volumes.stream().limit(SnapshotIndex.MAX_LISTED).toList());
      add(
          object,
          Problem.Severity.WARNING,
          new Diagnosis(
              "it writes to " + listed + ", which no backup copies",
              "move the data to a PVC of the default class (in Compose, a named volume); or back it up in another way, and label the %s %s"
                  .formatted(object.kind().toLowerCase(Locale.ROOT), LABEL)));
    }
  }

  private void checkPvc(ObjectView pvc) {
    String problem = pvc.text("metadata", "annotations", PROBLEM);
    Instant copied = pvc.time("metadata", "annotations", BackupCoverage.LAST_GOOD_COPY);
    String age =
        copied == null
            ? "the volume has no good copy in a backup"
            : "the volume's last good copy is from %s ago"
                .formatted(HumanDuration.of(Duration.between(copied, index.now())));
    if (problem.equals("failed") && !BackupCoverage.isExcluded(pvc.json())) {
      add(
          pvc,
          Problem.Severity.WARNING,
          new Diagnosis(
              age + ", because the last backup could not save it",
              "'kontiki backup ls' on a control plane shows why"));
      return;
    }
    if (copied != null || !BackupCoverage.needsCopy(pvc.json())) {
      return;
    }
    if (!problem.isEmpty() || isOfAnotherDriver(pvc)) {
      add(
          pvc,
          Problem.Severity.WARNING,
          new Diagnosis(
                  age + ", because backups copy no CSI, NFS, local or hostPath volume",
                  "back it up in another way, and label the PVC " + LABEL)
              .withKey(NAME, "class", pvc.text("spec", "storageClassName")));
    } else {
      checkFirstCopy(pvc);
    }
  }

  /** Returns false if the user may read neither the PV nor its class. */
  private boolean isOfAnotherDriver(ObjectView pvc) {
    ObjectView volume =
        index.find(new ObjectName("PersistentVolume", "", pvc.text("spec", "volumeName")));
    if (volume.exists()) {
      return !volume.text("spec", "csi", "driver").equals(NodeDisk.DRIVER);
    }
    ObjectName type = new ObjectName("StorageClass", "", pvc.text("spec", "storageClassName"));
    return type.name().isEmpty()
        || (index.isComplete("StorageClass", "")
            && !index.find(type).text("provisioner").equals(NodeDisk.DRIVER));
  }

  private void checkFirstCopy(ObjectView pvc) {
    if (index.isComplete(STATUS_IS_READ, "")
        && index.findWithoutReading(STATUS).text("data", "next-run").isEmpty()) {
      add(
          pvc,
          Problem.Severity.WARNING,
          new Diagnosis(
                  "the volume has no copy, because no full backups are scheduled",
                  "run 'kontiki backup configure DESTINATION' and 'kontiki backup create' on a"
                      + " control plane; if the data may be lost, label the PVC "
                      + LABEL)
              .withKey(NAME, "no schedule"));
      return;
    }
    boolean isLate = index.isOlder(pvc.created(), FIRST_COPY);
    add(
        pvc,
        isLate ? Problem.Severity.WARNING : Problem.Severity.INFO,
        new Diagnosis(
                "no backup has copied the volume yet",
                "run 'kontiki backup create' on a control plane; if the data may be lost, label the"
                    + " PVC "
                    + LABEL)
            .withKey(NAME, "first copy", isLate));
  }

  private void add(ObjectView object, Problem.Severity severity, Diagnosis diagnosis) {
    found.add(index.problem(NAME, object, diagnosis).withSeverity(severity).withWarning(null));
  }
}
