package kontiki.node.kubelet.volume;

import io.fabric8.kubernetes.api.model.PersistentVolumeSpec;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import kontiki.base.metrics.Histogram;
import kontiki.base.metrics.LabeledMetric;
import kontiki.base.metrics.MetricsWriter;
import kontiki.node.kubelet.files.IoAction;
import kontiki.node.kubelet.runtime.PodPaths;

/**
 * The number of volumes by state, and the durations of mounts and unmounts. Thread-safe, if only
 * one thread at a time works on a pod.
 */
final class VolumeMetrics {
  static final String CSI = "kubernetes.io/csi";
  private static final String PROJECTED = "kubernetes.io/projected";
  private static final String MOUNT = "volume_mount";

  private final LabeledMetric<Histogram> durations =
      LabeledMetric.seconds(
          "storage_operation_duration_seconds",
          "Duration of volume operations.",
          new double[] {0.1, 0.25, 0.5, 1, 2.5, 5, 10, 15, 25, 50, 120, 300, 600},
          "migrated",
          "operation_name",
          "status",
          "volume_plugin");
  private final LabeledMetric<LongAdder> errors =
      LabeledMetric.counter(
          "storage_operation_errors_total",
          "Failed volume operations.",
          "operation_name",
          "volume_plugin");

  /** By pod UID and volume name. */
  private final Map<String, Map<String, VolumeState>> pods = new ConcurrentHashMap<>();

  private record VolumeState(String plugin, boolean mounted) {}

  VolumeMetrics() {
    // Nearly every pod has a projected volume, for its service account token.
    durations.labels("false", MOUNT, "success", PROJECTED);
    errors.labels(MOUNT, PROJECTED);
  }

  /** One attempt to mount or refresh a volume. */
  final class Mount {
    private final long startNanos = System.nanoTime();
    private final String uid;
    private final String name;
    private String plugin;

    private Mount(String uid, Volume volume) {
      this.uid = uid;
      this.name = volume.getName();
      this.plugin = plugin(volume);
    }

    /** Sets the plugin of a PVC, once its PV is known. */
    void boundTo(PersistentVolumeSpec spec) {
      if (spec.getCsi() != null) {
        plugin = CSI + ":" + spec.getCsi().getDriver();
      } else if (spec.getHostPath() != null) {
        plugin = "kubernetes.io/host-path";
      } else if (spec.getNfs() != null) {
        plugin = "kubernetes.io/nfs";
      } else if (spec.getLocal() != null) {
        plugin = "kubernetes.io/local-volume";
      }
    }

    /** Records the attempt, unless it is a successful refresh. */
    void finish(boolean succeeded) {
      Map<String, VolumeState> volumes = pods.computeIfAbsent(uid, _ -> new ConcurrentHashMap<>());
      VolumeState before = volumes.get(name);
      boolean wasMounted = before != null && before.mounted();
      if (!wasMounted) {
        volumes.put(name, new VolumeState(plugin, succeeded));
      }
      if (!wasMounted || !succeeded) {
        record(MOUNT, plugin, succeeded, startNanos);
      }
    }
  }

  Mount startMount(Pod pod, Volume volume) {
    return new Mount(pod.getMetadata().getUid(), volume);
  }

  /**
   * Runs an action that unmounts the pod's volumes whose plugin matches, and records it for each.
   */
  void unmount(String uid, Predicate<String> plugins, IoAction action) throws IOException {
    long startNanos = System.nanoTime();
    boolean succeeded = false;
    try {
      action.run();
      succeeded = true;
    } finally {
      Map<String, VolumeState> volumes = pods.getOrDefault(uid, Map.of());
      for (var volume : Map.copyOf(volumes).entrySet()) {
        VolumeState state = volume.getValue();
        if (plugins.test(state.plugin())) {
          if (state.mounted()) {
            record("volume_unmount", state.plugin(), succeeded, startNanos);
          }
          if (succeeded) {
            volumes.remove(volume.getKey());
          }
        }
      }
      if (volumes.isEmpty()) {
        pods.remove(uid);
      }
    }
  }

  private void record(String operation, String plugin, boolean succeeded, long startNanos) {
    durations
        .labels("false", operation, succeeded ? "success" : "fail-unknown", plugin)
        .record(System.nanoTime() - startNanos);
    errors.labels(operation, plugin).add(succeeded ? 0 : 1);
  }

  void write(MetricsWriter out) {
    durations.write(out);
    errors.write(out);
    Map<String, Integer> desired = new HashMap<>(Map.of(PROJECTED, 0));
    Map<String, Integer> actual = new HashMap<>(desired);
    pods.values()
        .forEach(volumes ->
            volumes
                .values()
                .forEach(volume -> {
                  desired.merge(volume.plugin(), 1, Integer::sum);
                  actual.merge(volume.plugin(), volume.mounted() ? 1 : 0, Integer::sum);
                }));
    var gauge =
        out.gauge(
            "volume_manager_total_volumes", "Volumes that pods need, and those that are mounted.");
    desired.forEach((plugin, count) ->
        gauge.sample(count, "plugin_name", plugin, "state", "desired_state_of_world"));
    actual.forEach((plugin, count) ->
        gauge.sample(count, "plugin_name", plugin, "state", "actual_state_of_world"));
  }

  /** An inline CSI volume's driver is omitted, because a pod can name any. */
  private static String plugin(Volume volume) {
    if (volume.getEmptyDir() != null) {
      return "kubernetes.io/empty-dir";
    } else if (volume.getHostPath() != null) {
      return "kubernetes.io/host-path";
    } else if (volume.getNfs() != null) {
      return "kubernetes.io/nfs";
    }
    return volume.getCsi() != null ? CSI : PodPaths.objectVolumePlugin(volume).orElse("n/a");
  }
}
