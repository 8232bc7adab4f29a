package kontiki.node.kubelet.logexport;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import kontiki.node.kubelet.logs.ContainerLog;
import kontiki.node.kubelet.logs.PodLogMetadata;

/**
 * The container instance that wrote a log.
 *
 * @param ownerKind the kind of the pod's top owner, such as Deployment
 * @param bytesPerLine about how much the metadata adds to each line of a request
 */
record LogOrigin(
    String namespace,
    String pod,
    String podUid,
    String container,
    int restartCount,
    Map<String, String> labels,
    String ownerKind,
    String ownerName,
    int bytesPerLine) {
  /** Every line carries the labels, so those beyond this total, in key order, are left out. */
  static final int MAX_LABEL_BYTES = 4096;

  private static final int BYTES_WITHOUT_LABELS = 400;
  private static final Set<String> WORKLOAD_KINDS =
      Set.of("Deployment", "ReplicaSet", "StatefulSet", "DaemonSet", "Job", "CronJob");

  static LogOrigin of(ContainerLog log) {
    PodLogMetadata pod = log.pod();
    Map<String, String> labels = new TreeMap<>();
    int labelBytes = 0;
    for (Map.Entry<String, String> label : new TreeMap<>(pod.labels()).entrySet()) {
      int bytes = label.getKey().length() + label.getValue().length();
      if (labelBytes + bytes > MAX_LABEL_BYTES) {
        break;
      }
      labelBytes += bytes;
      labels.put(label.getKey(), label.getValue());
    }
    return new LogOrigin(
        pod.namespace(),
        pod.name(),
        pod.uid(),
        log.container(),
        log.restartCount(),
        labels,
        pod.topOwner().kind(),
        pod.topOwner().name(),
        BYTES_WITHOUT_LABELS + labelBytes + pod.topOwner().name().length());
  }

  /** Returns the owner's kind in lowercase, if Filebeat and OpenTelemetry have a field for it. */
  Optional<String> workloadKind() {
    return WORKLOAD_KINDS.contains(ownerKind)
        ? Optional.of(ownerKind.toLowerCase(Locale.ROOT))
        : Optional.empty();
  }
}
