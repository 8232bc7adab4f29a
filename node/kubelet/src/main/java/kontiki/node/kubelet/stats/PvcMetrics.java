package kontiki.node.kubelet.stats;

import java.util.List;
import java.util.Map;
import kontiki.base.metrics.MetricsWriter;
import kontiki.base.metrics.MetricsWriter.Family;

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

  private PvcMetrics() {}

  /** Writes the metrics from Summary API volume stats, once per PVC even if pods share it. */
  static void write(MetricsWriter out, List<Map<String, Object>> volumes) {
    Family abnormal =
        out.gauge(
            "kubelet_volume_stats_health_status_abnormal",
            "Abnormal volume health status: 1 for an unhealthy volume, 0 for a healthy one");
    for (Map<String, Object> volume : volumes) {
      if (!(volume.get("pvcRef") instanceof Map<?, ?> claim)) {
        continue;
      }
      String[] labels = {
        "namespace", String.valueOf(claim.get("namespace")),
        "persistentvolumeclaim", String.valueOf(claim.get("name"))
      };
      for (MetricDefinition each : ALL) {
        if (volume.get(each.field()) instanceof Number value) {
          out.gauge(
              "kubelet_volume_stats_" + each.name(), each.help(), value.doubleValue(), labels);
        }
      }
      if (volume.get("volumeHealthStats") instanceof Map<?, ?> health) {
        abnormal.sample(Boolean.TRUE.equals(health.get("abnormal")) ? 1 : 0, labels);
      }
    }
  }
}
