package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import kontiki.base.metrics.Histogram;
import kontiki.base.metrics.LabeledMetric;
import kontiki.base.metrics.MetricsWriter;
import kontiki.node.kubelet.plan.PodRuntimeState;
import org.jspecify.annotations.Nullable;

/** The durations of pod syncs, pod starts and relists. Thread-safe. */
final class PodWorkerMetrics {
  private final LabeledMetric<Histogram> syncs =
      LabeledMetric.histogram(
          "kubelet_pod_worker_duration_seconds",
          "Duration of one sync of a pod.",
          Histogram::defaultSeconds,
          "operation_type");
  private final Histogram starts =
      Histogram.seconds(
          0.5, 1, 2, 3, 4, 5, 6, 8, 10, 20, 30, 45, 60, 120, 180, 240, 300, 360, 480, 600, 900,
          1200, 1800, 2700, 3600);
  private final Histogram relists = Histogram.defaultSeconds();
  private final Histogram relistIntervals = Histogram.defaultSeconds();

  // Confined to the relist thread.
  private OptionalLong lastRelistNanos = OptionalLong.empty();

  PodWorkerMetrics() {
    List.of("create", "update", "sync", "kill").forEach(syncs::labels);
  }

  /** Records a relist that started at the given {@link System#nanoTime} and has just finished. */
  void recordRelist(long startNanos) {
    relists.record(System.nanoTime() - startNanos);
    lastRelistNanos.ifPresent(last -> relistIntervals.record(startNanos - last));
    lastRelistNanos = OptionalLong.of(startNanos);
  }

  void write(MetricsWriter out) {
    syncs.write(out);
    out.histogram(
        "kubelet_pod_start_duration_seconds",
        "Time from first seeing a pod until it is running.",
        starts);
    out.histogram(
        "kubelet_pleg_relist_duration_seconds",
        "Duration of listing the runtime's pods and containers.",
        relists);
    out.histogram(
        "kubelet_pleg_relist_interval_seconds",
        "Time between the starts of two relists.",
        relistIntervals);
  }

  /** Returns the recorder for a pod that the kubelet sees for the first time. */
  PodRecorder newPod() {
    return new PodRecorder();
  }

  /** Records the syncs and the start of one pod. Used only by its worker thread. */
  final class PodRecorder {
    private final long firstSeenNanos = System.nanoTime();
    private @Nullable Pod lastSynced;
    private boolean hadNoContainers;
    private boolean startRecorded;

    /** Records a sync that started at the given {@link System#nanoTime} and has just finished. */
    void recordSync(PodWorkerMailbox.DesiredState desired, long startNanos) {
      String operation;
      if (desired.deleted() || desired.killRequest() != null) {
        operation = "kill";
      } else if (lastSynced == null) {
        operation = "create";
      } else {
        operation =
            Objects.equals(
                    lastSynced.getMetadata().getGeneration(),
                    desired.pod().getMetadata().getGeneration())
                ? "sync"
                : "update";
      }
      lastSynced = desired.pod();
      syncs.labels(operation).record(System.nanoTime() - startNanos);
    }

    /** Records the pod's start once, unless an earlier kubelet process created its containers. */
    void recordStart(PodRuntimeState before, @Nullable PodStatus after) {
      hadNoContainers |= before.containers().isEmpty();
      if (!startRecorded && after != null && "Running".equals(after.getPhase())) {
        startRecorded = true;
        if (hadNoContainers) {
          starts.record(System.nanoTime() - firstSeenNanos);
        }
      }
    }
  }
}
