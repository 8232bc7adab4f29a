package kontiki.orchestrator.cli.problems.checks;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.api.selector.LabelSelector;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Quantity;
import org.jspecify.annotations.Nullable;

/** Checks PVCs and PVs. */
record VolumeChecks(SnapshotIndex index, Findings found) {
  static final String PENDING = "KubePersistentVolumeClaimPending";
  private static final String ERRORS = "KubePersistentVolumeErrors";
  private static final int FREE_PERCENT_WARNING = 10;
  private static final int FREE_PERCENT_CRITICAL = 3;

  /** Makes a pod's problem a symptom of any of its PVCs that cannot be used. */
  static Diagnosis causedByPvcs(Diagnosis diagnosis, ObjectView pod) {
    Diagnosis linked = diagnosis;
    for (ObjectName pvc :
        PodReferences.pvcs(pod).stream().limit(SnapshotIndex.MAX_LISTED).toList()) {
      linked =
          linked.causedBy(pvc, PENDING).causedBy(pvc, ERRORS).causedBy(pvc, DeletionChecks.STUCK);
    }
    return linked;
  }

  void run(List<JsonObject> volumeStats) {
    Set<ObjectName> awaited =
        index.ofKind("Pod").stream()
            .filter(this::awaitsVolumes)
            .flatMap(pod -> PodReferences.pvcs(pod).stream())
            .collect(Collectors.toSet());
    Map<String, List<ObjectView>> volumes =
        index.ofKind("PersistentVolume").stream()
            .collect(Collectors.groupingBy(one -> one.text("spec", "storageClassName")));
    found.check(
        "PersistentVolumeClaim",
        pvc ->
            checkPvc(
                pvc,
                awaited.contains(pvc.reference()),
                volumes.getOrDefault(pvc.text("spec", "storageClassName"), List.of())));
    found.check("PersistentVolume", this::checkVolume);
    DiskChecks disks = DiskChecks.of(index);
    disks.run(index, found);
    Set<ObjectName> seen = new HashSet<>(disks.judgedClaims());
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
  }

  private void checkFree(
      String name, ObjectView claim, String what, @Nullable Long free, long total) {
    double percent = free == null || total <= 0 ? 100 : 100.0 * free / total;
    if (percent < FREE_PERCENT_WARNING) {
      Problem problem =
          index.problem(
              name,
              claim,
              new Diagnosis(
                  String.format(Locale.ROOT, "the volume has %.1f%% of its %s free", percent, what),
                  "delete data, or make the volume larger"));
      found.add(percent < FREE_PERCENT_CRITICAL ? problem.critical() : problem);
    }
  }

  /** Returns whether nothing but its volumes is known to keep a pod from being scheduled. */
  private boolean awaitsVolumes(ObjectView pod) {
    if (!pod.node().name().isEmpty()
        || !pod.text("spec", "schedulerName").equals("default-scheduler")) {
      return false;
    }
    String message = pod.condition("PodScheduled", "False").explanation();
    return index.isOlder(
            pod.created(),
            message.isEmpty()
                ? SnapshotIndex.MEDIUM_GRACE_PERIOD
                : SnapshotIndex.SHORT_GRACE_PERIOD)
        && (message.isEmpty()
            || Stream.of("unbound immediate", "volumes to bind", "VolumeBinding")
                .anyMatch(message::contains));
  }

  private void checkPvc(ObjectView pvc, boolean awaited, List<ObjectView> volumes) {
    String phase = pvc.text("status", "phase");
    if (phase.equals("Lost")) {
      found.add(
          index
              .problem(
                  ERRORS,
                  pvc,
                  new Diagnosis(
                      "the PVC has lost its PV " + pvc.text("spec", "volumeName"),
                      "restore the PV, or recreate the PVC and restore its data from a backup"))
              .critical());
    } else if (phase.equals("Pending")
        && index.isOlder(pvc.created(), SnapshotIndex.SHORT_GRACE_PERIOD)) {
      pending(pvc, awaited, volumes)
          .map(one -> one.key().isEmpty() ? one.withKey(pvc.namespace(), one.summary()) : one)
          .ifPresent(one -> found.add(index.problem(PENDING, pvc, one).withSince(pvc.created())));
    }
  }

  private Optional<Diagnosis> pending(ObjectView pvc, boolean awaited, List<ObjectView> volumes) {
    ObjectName named = new ObjectName("PersistentVolume", "", pvc.text("spec", "volumeName"));
    ObjectName type = new ObjectName("StorageClass", "", pvc.text("spec", "storageClassName"));
    String provisioner = index.find(type).text("provisioner");
    Problem.Warning warning = index.lastWarning(pvc);
    if (!named.name().isEmpty()) {
      return Optional.of(
          index.isMissing(named)
              ? index.missing(pvc, named, "so the PVC cannot be bound")
              : noMatch(pvc, Stream.of(index.find(named)).filter(ObjectView::exists).toList()));
    }
    if (index.isMissing(type)) {
      // PVs that are created by hand need no StorageClass object.
      return Optional.of(
          volumes.isEmpty()
              ? index.missing(pvc, type, "so the PVC gets no volume")
              : noMatch(pvc, volumes));
    }
    // Any other PVC may be waiting for its first pod, which is normal.
    boolean due =
        awaited
            || type.name().isEmpty()
            || index.find(type).text("volumeBindingMode").equals("Immediate");
    if (due && (type.name().isEmpty() || provisioner.equals("kubernetes.io/no-provisioner"))) {
      return Optional.of(noMatch(pvc, volumes));
    }
    if (warning != null) {
      return Optional.of(
          new Diagnosis(
              "the PVC's volume cannot be provisioned: " + warning.message(),
              "correct the PVC or its StorageClass, or check the provisioner"));
    }
    return due && index.isOlder(pvc.created(), SnapshotIndex.MEDIUM_GRACE_PERIOD)
        ? Optional.of(
            new Diagnosis(
                    (provisioner.isEmpty() ? "the provisioner" : "provisioner " + provisioner)
                        + " of "
                        + type.title()
                        + " has not created a volume",
                    "check that this provisioner is installed and runs")
                .withKey(type)
                .causedBy(ClusterChecks.SCHEDULER, "")
                .causedBy(ClusterChecks.CONTROLLER_MANAGER, ""))
        : Optional.empty();
  }

  private Diagnosis noMatch(ObjectView pvc, List<ObjectView> volumes) {

    String type = pvc.text("spec", "storageClassName");
    List<ObjectView> compared =
        index.tryCharge(pvc.namespace(), volumes.size()) ? volumes : List.of();
    String closest =
        compared.stream()
            .min(
                Comparator.comparing((ObjectView one) -> one.at("spec", "claimRef").exists())
                    .thenComparing(one -> one.text("status", "phase").equals("Bound")))
            .map(one -> ": PV " + one.name() + " " + mismatch(pvc, one))
            .orElse("");
    return new Diagnosis(
        (type.isEmpty()
                ? "the PVC has no StorageClass, and no PV matches it"
                : "no PV of the class " + type + " matches the PVC")
            + closest,
        closest.contains(" is Released")
            ? "if this PVC should get that PV's data, remove spec.claimRef from the PV"
            : "provide a matching PV, or recreate the PVC with a StorageClass that provisions"
                + " volumes");
  }

  private static String mismatch(ObjectView pvc, ObjectView volume) {
    ObjectView wanted = pvc.at("spec");
    ObjectView offered = volume.at("spec");
    String size = offered.text("capacity", "storage");
    String request = wanted.text("resources", "requests", "storage");
    if (volume.text("status", "phase").equals("Released")) {
      return "is Released, and its claimRef still names the deleted PVC";
    }
    if (Quantity.parse(size).compareTo(Quantity.parse(request)) < 0) {
      return "has only " + size + " of the requested " + request;
    }
    if (!offered.json().strings("accessModes").containsAll(wanted.json().strings("accessModes"))) {
      return "has only the access modes "
          + String.join(", ", offered.json().strings("accessModes"));
    }
    for (String field : List.of("storageClassName", "volumeMode")) {
      if (!offered.text(field).equals(wanted.text(field))) {
        return "has the " + field + " \"" + offered.text(field) + "\"";
      }
    }
    if (offered.at("claimRef").exists()) {
      return "belongs to PVC %s/%s"
          .formatted(offered.text("claimRef", "namespace"), offered.text("claimRef", "name"));
    }
    if (!LabelSelector.of(wanted.at("selector").json()).matches(volume.labels())) {
      return "lacks the labels of the PVC's selector";
    }
    return offered.at("nodeAffinity").exists()
        ? "has a node affinity that no node for the pod satisfies"
        : "has not been bound";
  }

  private void checkVolume(ObjectView volume) {
    if (volume.text("status", "phase").equals("Failed")) {
      Diagnosis diagnosis =
          new Diagnosis(
              "the volume could not be reclaimed: " + volume.at("status").explanation(),
              "remove its storage by hand, then delete the PV");
      found.add(
          index
              .problem(ERRORS, volume, diagnosis)
              .withSince(volume.time("status", "lastPhaseTransitionTime")));
    }
  }
}
