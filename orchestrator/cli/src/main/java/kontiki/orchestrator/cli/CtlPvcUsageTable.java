package kontiki.orchestrator.cli;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.output.TableFormatter;
import kontiki.orchestrator.cli.volume.VolumeUsageList;
import org.jspecify.annotations.Nullable;

/** Builds a meta.k8s.io Table of PVCs with their pods, nodes, and used and free space. Pure. */
final class CtlPvcUsageTable {
  private static final String NONE = "<none>";
  private static final String[] UNITS = {"", "Ki", "Mi", "Gi", "Ti", "Pi", "Ei"};

  private final Map<String, JsonObject> volumes = new HashMap<>();
  private final Map<String, SortedSet<String>> pods = new HashMap<>();
  private final Map<String, SortedSet<String>> nodes = new TreeMap<>();
  private final Map<String, VolumeUsageList.Volume> onDisks = new HashMap<>();
  private final Map<String, JsonObject> volumeStats = new HashMap<>();

  /** Creates a table from all known PVs and the pods in the namespaces of the PVCs. */
  CtlPvcUsageTable(Collection<JsonObject> volumes, Collection<JsonObject> pods) {
    volumes.forEach(volume -> this.volumes.put(name(volume), volume));
    pods.stream().filter(CtlPvcUsageTable::isActive).forEach(this::addPod);
  }

  private static String name(JsonObject object) {
    return String.valueOf(object.stringAt("metadata", "name"));
  }

  private static String key(@Nullable String namespace, @Nullable String name) {
    return namespace + "/" + name;
  }

  private static String key(JsonObject claim) {
    return key(claim.stringAt("metadata", "namespace"), name(claim));
  }

  /** Completed pods no longer use their volumes. */
  private static boolean isActive(JsonObject pod) {
    String phase = pod.stringAt("status", "phase");
    return !"Succeeded".equals(phase) && !"Failed".equals(phase);
  }

  private void addPod(JsonObject pod) {
    String node = pod.stringAt("spec", "nodeName");
    for (JsonObject volume : pod.ensureObject("spec").objects("volumes")) {
      String claim = volume.stringAt("persistentVolumeClaim", "claimName");
      if (volume.has("ephemeral")) {
        claim = name(pod) + "-" + volume.string("name", "");
      }
      if (claim != null) {
        String key = key(pod.stringAt("metadata", "namespace"), claim);
        pods.computeIfAbsent(key, _ -> new TreeSet<>()).add(name(pod));
        if (node != null) {
          nodes.computeIfAbsent(key, _ -> new TreeSet<>()).add(node);
        }
      }
    }
  }

  /** Returns the nodes with PVCs in use whose usage only the Summary API has. */
  SortedSet<String> nodesWithUnknownUsage() {
    return nodes.entrySet().stream()
        .filter(claim -> !onDisks.containsKey(claim.getKey()))
        .flatMap(claim -> claim.getValue().stream())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Adds the usage of the volumes on the nodes' disks. */
  void addUsage(List<VolumeUsageList.Volume> usage) {
    usage.forEach(volume -> onDisks.put(key(volume.namespace(), volume.claim()), volume));
  }

  /** Adds the volume stats from a kubelet's Summary API (v1alpha1) response. */
  void addVolumeStats(JsonObject summary) {
    for (JsonObject pod : summary.objects("pods")) {
      for (JsonObject volume : pod.objects("volume")) {
        JsonObject claim = volume.object("pvcRef");
        if (claim != null) {
          volumeStats.put(key(claim.string("namespace"), claim.string("name")), volume);
        }
      }
    }
  }

  /** Returns the table, to be printed by {@link TableFormatter}. */
  JsonObject build(List<JsonObject> claims) {
    JsonArray rows = new JsonArray();
    for (JsonObject claim : claims) {
      rows.add(
          JsonObject.of("cells", cells(claim), "object", JsonObject.of("metadata", meta(claim))));
    }
    JsonArray columns = new JsonArray();
    Stream.of("Claim", "Status", "Size", "Used", "Free", "Class", "Node", "Pods")
        .forEach(column -> columns.add(JsonObject.of("name", column)));
    return JsonObject.of("columnDefinitions", columns, "rows", rows);
  }

  private static JsonObject meta(JsonObject claim) {
    return JsonObject.of("namespace", claim.stringAt("metadata", "namespace"));
  }

  private JsonArray cells(JsonObject claim) {
    String key = key(claim);
    Optional<VolumeUsageList.Volume> onDisk = Optional.ofNullable(onDisks.get(key));
    String size = claim.stringAt("status", "capacity", "storage");
    return JsonArray.of(
        name(claim),
        text(claim.stringAt("status", "phase")),
        text(size == null ? claim.stringAt("spec", "resources", "requests", "storage") : size),
        bytes(onDisk.flatMap(VolumeUsageList.Volume::usedBytes), key, "usedBytes"),
        bytes(onDisk.flatMap(VolumeUsageList.Volume::freeBytes), key, "availableBytes"),
        text(claim.stringAt("spec", "storageClassName")),
        onDisk
            .map(VolumeUsageList.Volume::node)
            .orElseGet(
                () -> joinNames(nodes.containsKey(key) ? nodes.get(key) : affinityValues(claim))),
        joinNames(pods.get(key)));
  }

  private static String text(@Nullable String value) {
    return value == null ? NONE : value;
  }

  private static String joinNames(@Nullable Collection<String> names) {
    return names == null || names.isEmpty() ? NONE : String.join(",", names);
  }

  private String bytes(Optional<Long> onDisk, String claim, String field) {
    return onDisk
        .or(() -> Optional.ofNullable(volumeStats.get(claim)).map(stats -> stats.integer(field)))
        .map(CtlPvcUsageTable::formatBytes)
        .orElse("-");
  }

  /** Returns the nodes or zones in the PV's node affinity, shown for a PVC that no pod uses. */
  private List<String> affinityValues(JsonObject claim) {
    JsonObject volume = volumes.get(String.valueOf(claim.stringAt("spec", "volumeName")));
    JsonObject required =
        volume == null ? null : volume.objectAt("spec", "nodeAffinity", "required");
    List<String> values = new ArrayList<>();
    if (required != null) {
      for (JsonObject term : required.objects("nodeSelectorTerms")) {
        term.objects("matchExpressions").stream()
            .filter(each -> "In".equals(each.string("operator")))
            .forEach(each -> values.addAll(each.strings("values")));
      }
    }
    return values;
  }

  /** Formats a size as a readable quantity, such as {@code 812Mi} or {@code 1.4Gi}. */
  static String formatBytes(long bytes) {
    double value = bytes;
    int unit = 0;
    while (value >= 1024 && unit < UNITS.length - 1) {
      value /= 1024;
      unit++;
    }
    String digits = unit == 0 || value >= 10 ? "%.0f" : "%.1f";
    return String.format(Locale.ROOT, digits, value) + UNITS[unit];
  }
}
