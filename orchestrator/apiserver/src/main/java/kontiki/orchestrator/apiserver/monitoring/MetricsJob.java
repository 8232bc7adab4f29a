package kontiki.orchestrator.apiserver.monitoring;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** The Prometheus jobs, named as in kube-prometheus, and the only paths relayed for each. */
public enum MetricsJob {
  API_SERVER("apiserver", "/metrics", "/metrics/slis"),
  CONTROLLER_MANAGER("kube-controller-manager", "/metrics", "/metrics/slis"),
  SCHEDULER("kube-scheduler", "/metrics", "/metrics/slis"),
  OBJECT_STATE("kube-state-metrics", "/metrics/state"),
  ETCD("etcd", "/metrics"),
  GATEWAY("kontiki-gateway", "/metrics"),
  KUBELET(
      "kubelet",
      "/metrics",
      "/metrics/cadvisor",
      "/metrics/resource",
      "/metrics/probes",
      "/metrics/slis"),
  PROXY("kube-proxy", "/metrics"),
  DNS("kube-dns", "/metrics/dns");

  private final String label;
  private final String paths;

  MetricsJob(String label, String... paths) {
    this.label = label;
    this.paths = String.join(" ", paths);
  }

  /** Returns the value of the label {@code job}. */
  public String label() {
    return label;
  }

  List<String> paths() {
    return List.of(paths.split(" "));
  }

  /** Returns whether every node has an instance of this job, named after the node. */
  boolean runsOnEveryNode() {
    return this == KUBELET || this == PROXY || this == DNS;
  }

  public static Optional<MetricsJob> ofLabel(String label) {
    return Arrays.stream(values()).filter(job -> job.label.equals(label)).findFirst();
  }
}
