package kontiki.node.kubelet.stats;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Writes PVC usage metrics under the upstream kubelet's names. Pure. */
final class PvcMetrics {
  /** A metric's name, its field in the Summary API, and its help text. */
  private record MetricDefinition(String name, String field, String help) {}

  private static final List<MetricDefinition> ALL =
      List.of(
          new MetricDefinition(
              "capacity_bytes", "capacityBytes", "Capacity in bytes of the volume"),
          new MetricDefinition(
              "available_bytes", "availableBytes", "Number of available bytes in the volume"),
          new MetricDefinition("used_bytes", "usedBytes", "Number of used bytes in the volume"),
          new MetricDefinition("inodes", "inodes", "Maximum number of inodes in the volume"),
          new MetricDefinition("inodes_free", "inodesFree", "Number of free inodes in the volume"),
          new MetricDefinition("inodes_used", "inodesUsed", "Number of used inodes in the volume"));

  private record PvcKey(String namespace, String name) {}

  private PvcMetrics() {}

  /**
   * Writes the metrics, once per PVC even if several pods use it.
   *
   * @param volumes volume stats in the format of the Summary API
   */
  static void write(MetricsTextWriter text, List<Map<String, Object>> volumes) {
    Map<PvcKey, Map<String, Object>> claims =
        new TreeMap<>(Comparator.comparing(PvcKey::namespace).thenComparing(PvcKey::name));
    for (Map<String, Object> volume : volumes) {
      if (volume.get("pvcRef") instanceof Map<?, ?> claim) {
        claims.putIfAbsent(
            new PvcKey(String.valueOf(claim.get("namespace")), String.valueOf(claim.get("name"))),
            volume);
      }
    }
    for (MetricDefinition each : ALL) {
      text.family("kubelet_volume_stats_" + each.name(), "gauge", each.help());
      claims.forEach((claim, volume) -> write(text, claim, volume.get(each.field())));
    }
    text.family(
        "kubelet_volume_stats_health_status_abnormal",
        "gauge",
        "Abnormal volume health status: 1 for an unhealthy volume, 0 for a healthy one");
    claims.forEach((claim, volume) -> {
      if (volume.get("volumeHealthStats") instanceof Map<?, ?> health) {
        write(text, claim, Boolean.TRUE.equals(health.get("abnormal")) ? 1 : 0);
      }
    });
  }

  private static void write(MetricsTextWriter text, PvcKey claim, @Nullable Object value) {
    if (value instanceof Number number) {
      text.sample(
          number.doubleValue(), "namespace", claim.namespace, "persistentvolumeclaim", claim.name);
    }
  }
}
