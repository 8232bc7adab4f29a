package kontiki.orchestrator.cli.problems.checks;

import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import kontiki.base.text.Units;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.volume.VolumeUsageList;
import kontiki.orchestrator.objects.volume.DiskPart;

/** Checks the nodes' disks, and the volumes on them. A full disk is one problem of its node. */
public record DiskChecks(VolumeUsageList usage) {
  public static final String FULL = "KontikiDiskFull";

  /** The kind that stands for the usage in a snapshot. */
  private static final String KIND = "VolumeUsageList";

  private static final int FREE_PERCENT_WARNING = 10;
  private static final int FREE_PERCENT_CRITICAL = 3;
  private static final int MAX_USERS = 5;

  public JsonObject toSnapshotObject() {
    return JsonObject.of(
        "kind", KIND, "metadata", JsonObject.of("name", "all"), "usage", usage.json());
  }

  static DiskChecks of(SnapshotIndex index) {
    return new DiskChecks(
        new VolumeUsageList(
            index.ofKind(KIND).stream()
                .findFirst()
                .map(object -> object.json().objectOrEmpty("usage"))
                .orElseGet(JsonObject::new)));
  }

  /** Returns whether the disk of any volume is nearly full. */
  public boolean hasFullDisk() {
    return usage.volumes().stream().anyMatch(volume -> isFull(volume.disk()));
  }

  /**
   * Returns the PVCs whose free space says nothing about themselves, because it is their disk's.
   */
  Set<ObjectName> judgedClaims() {
    return usage.volumes().stream()
        .filter(volume -> !volume.isLimited() || isFull(volume.disk()))
        .map(DiskChecks::claimOf)
        .collect(Collectors.toSet());
  }

  void run(SnapshotIndex index, Findings found) {
    SortedMap<String, List<VolumeUsageList.Disk>> disks = new TreeMap<>();
    usage.nodes().forEach(node -> disks.put(node, usage.disksOf(node)));
    for (VolumeUsageList.Volume volume : usage.volumes()) {
      disks.putIfAbsent(volume.node(), List.of(volume.disk()));
      ObjectView claim = index.find(claimOf(volume));
      long used = volume.usedBytes().orElse(0L);
      if (claim.exists() && used > volume.requestedBytes()) {
        Diagnosis diagnosis =
            new Diagnosis(
                "the volume holds %s but requests only %s, so its pods are evicted first when the disk of node %s runs low"
                    .formatted(
                        Units.formatSize(used),
                        Units.formatSize(volume.requestedBytes()),
                        volume.node()),
                "delete data, or raise the PVC's request to what the volume needs");
        found.add(
            index.problem(
                "KontikiVolumeOverRequest",
                claim,
                diagnosis.causedBy(nodeOf(volume.node()), FULL)));
      }
    }
    disks.forEach((node, all) ->
        all.stream().filter(DiskChecks::isFull).forEach(disk -> found.add(full(node, disk))));
  }

  /** Makes a pod's crash a symptom of its node's disk, if its volumes have no space left there. */
  Diagnosis blameExhaustedDisk(ObjectView pod, Diagnosis crash) {
    return usage.volumes().stream()
        .filter(
            volume -> Math.min(volume.disk().freePercent(), volume.disk().freeInodesPercent()) < 1)
        .filter(volume -> PodReferences.pvcs(pod).contains(claimOf(volume)))
        .findFirst()
        .map(volume -> crash.causedBy(nodeOf(volume.node()), FULL))
        .orElse(crash);
  }

  private static boolean isFull(VolumeUsageList.Disk disk) {
    return Math.min(disk.freePercent(), disk.freeInodesPercent()) < FREE_PERCENT_WARNING;
  }

  private Problem full(String node, VolumeUsageList.Disk disk) {
    boolean isOfBytes = disk.freePercent() <= disk.freeInodesPercent();
    double percent = Math.min(disk.freePercent(), disk.freeInodesPercent());
    String summary =
        String.format(
            Locale.ROOT,
            "the disk %sof node %s has %.1f%% of its %s free",
            disk.mountPoint().isEmpty() ? "" : disk.mountPoint() + " ",
            node,
            percent,
            isOfBytes ? "space" : "inodes");
    Diagnosis diagnosis =
        new Diagnosis(
                summary + (isOfBytes ? largestUsers(disk) : ""),
                "see what fills it with 'kontiki ctl disks %s'. Then delete data, or take a volume to another node with 'kontiki ctl move'. A larger request adds no space"
                    .formatted(node))
            .withKey(FULL, disk.id());
    Problem.Severity severity =
        percent < FREE_PERCENT_CRITICAL ? Problem.Severity.CRITICAL : Problem.Severity.WARNING;
    ObjectName name = nodeOf(node);
    return new Problem(
        FULL,
        severity,
        name,
        name,
        disk.mountPoint(),
        diagnosis.summary(),
        null,
        null,
        null,
        diagnosis);
  }

  /** For one namespace, only its own volumes are known. */
  private String largestUsers(VolumeUsageList.Disk disk) {
    boolean isWhole = !disk.mountPoint().isEmpty();
    Map<String, Long> users = new LinkedHashMap<>();
    usage.volumes().stream()
        .filter(volume -> volume.disk().id().equals(disk.id()))
        .forEach(volume ->
            users.put(
                "PVC " + volume.namespace() + "/" + volume.claim(), volume.usedBytes().orElse(0L)));
    if (isWhole) {
      List<VolumeUsageList.Disk> views =
          usage.nodes().stream()
              .flatMap(node -> usage.disksOf(node).stream())
              .filter(view -> view.id().equals(disk.id()))
              .toList();
      for (DiskPart part : EnumSet.complementOf(EnumSet.of(DiskPart.VOLUMES))) {
        // The nodes of one host have their own kept data and images, and report the same of the
        // rest.
        LongSummaryStatistics bytes =
            views.stream().mapToLong(view -> view.bytesOf(part)).summaryStatistics();
        users.put(
            part.description(),
            part == DiskPart.KEPT || part == DiskPart.IMAGES ? bytes.getSum() : bytes.getMax());
      }
      long known = users.values().stream().mapToLong(Long::longValue).sum();
      users.put("other files", disk.usedBytes() - known);
    }
    String largest =
        users.entrySet().stream()
            .filter(user -> user.getValue() >= disk.capacityBytes() / 100)
            .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
            .limit(MAX_USERS)
            .map(user -> user.getKey() + " (" + Units.formatSize(user.getValue()) + ")")
            .collect(Collectors.joining(", "));
    return largest.isEmpty()
        ? isWhole ? "" : ", and these volumes use little of it"
        : (isWhole ? ", and its largest users are " : ", and among its users are ") + largest;
  }

  private static ObjectName nodeOf(String name) {
    return new ObjectName("Node", "", name);
  }

  private static ObjectName claimOf(VolumeUsageList.Volume volume) {
    return new ObjectName("PersistentVolumeClaim", volume.namespace(), volume.claim());
  }
}
