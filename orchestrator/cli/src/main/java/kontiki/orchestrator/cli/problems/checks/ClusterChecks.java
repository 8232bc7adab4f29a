package kontiki.orchestrator.cli.problems.checks;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.table.HumanDuration;
import kontiki.pki.ca.CertificateExpiries;

/** Checks nodes, certificates, the control plane and aggregated APIs. */
final class ClusterChecks {
  private static final Duration CERTIFICATE_WARNING = Duration.ofDays(30);
  private static final Duration CERTIFICATE_CRITICAL = Duration.ofDays(7);

  /** How long a new node or APIService may take to become ready. */
  private static final Duration STARTUP = Duration.ofMinutes(2);

  private static final Map<String, String> LEADER_LEASES =
      Map.of(
          "kube-scheduler",
          "KubeSchedulerDown",
          "kube-controller-manager",
          "KubeControllerManagerDown");

  private final SnapshotIndex index;
  private final List<Problem> found = new ArrayList<>();

  ClusterChecks(SnapshotIndex index) {
    this.index = index;
  }

  List<Problem> run() {
    for (ObjectView object : index.all()) {
      switch (object.kind()) {
        case "Node" -> checkNode(object);
        case "APIService" -> checkApiService(object);
        case "Lease" -> checkLease(object);
        case "ComponentStatus" -> checkDatastore(object);
        case "ConfigMap" -> checkBackups(object);
        default -> {}
      }
    }
    return found;
  }

  static boolean isDown(ObjectView node) {
    return node.exists() && !node.condition("Ready", "True").exists();
  }

  private void checkNode(ObjectView node) {
    ObjectView unknown = node.condition("Ready", "Unknown");
    boolean started = index.isOlder(node.created(), STARTUP);
    if (unknown.exists() || (started && isDown(node))) {
      ObjectView ready = unknown.exists() ? unknown : node.condition("Ready", "False");
      Problem problem =
          ready.exists()
              ? index.problem("KubeNodeNotReady", node, ready)
              : index.problem(
                  "KubeNodeNotReady", node, "the kubelet has never reported the node's status");
      // A cordoned node may be down for maintenance.
      found.add(node.isTrue("spec", "unschedulable") ? problem : problem.critical());
    }
    for (String type : List.of("MemoryPressure", "DiskPressure", "PIDPressure")) {
      ObjectView pressure = node.condition(type, "True");
      if (pressure.exists()) {
        found.add(index.problem("KubeNodePressure", node, pressure).withReason(type));
      }
    }
    ObjectView rotation = node.condition("LogRotationFailing", "True");
    if (rotation.exists()) {
      found.add(index.problem("KontikiLogRotationFailing", node, rotation));
    }
    ObjectView network = node.condition("NetworkUnavailable", "True");
    if (started && network.exists()) {
      found.add(index.problem("KubeNodeNetworkUnavailable", node, network).critical());
    }
    CertificateExpiries.parse(node.text("metadata", "annotations", CertificateExpiries.ANNOTATION))
        .all()
        .forEach(certificate -> checkCertificate(node, certificate));
  }

  private void checkCertificate(ObjectView node, CertificateExpiries.Expiry certificate) {
    Duration left = Duration.between(index.now(), certificate.notAfter());
    if (left.compareTo(CERTIFICATE_WARNING) < 0) {
      String when =
          left.isPositive()
              ? " expires in " + HumanDuration.of(left)
              : " expired " + HumanDuration.of(left.negated()) + " ago";
      Problem problem =
          index
              .problem("KontikiCertificateExpiresSoon", node, "certificate " + certificate + when)
              .withReason(certificate.toString())
              .withWarning(null);
      found.add(left.compareTo(CERTIFICATE_CRITICAL) < 0 ? problem.critical() : problem);
    }
  }

  private void checkApiService(ObjectView service) {
    ObjectView available = service.condition("Available", "False");
    if (available.exists() && index.isOlder(service.created(), STARTUP)) {
      found.add(index.problem("KubeAggregatedAPIDown", service, available));
    }
  }

  private void checkBackups(ObjectView status) {
    if (status.namespace().equals("kube-system") && status.name().equals("kontiki-backups")) {
      BackupProblem.of(status.json().objectOrEmpty("data"), index.now())
          .forEach(one -> found.add(index.problem(one.name(), status, one.cause())));
    }
  }

  private void checkLease(ObjectView lease) {
    String name = LEADER_LEASES.get(lease.name());
    Instant renewed = lease.time("spec", "renewTime");
    Duration allowed =
        SnapshotIndex.SHORT_GRACE_PERIOD.plusSeconds(lease.number("spec", "leaseDurationSeconds"));
    if (name != null
        && lease.namespace().equals("kube-system")
        && index.isOlder(renewed, allowed)) {
      found.add(
          index
              .problem(name, lease, "no " + lease.name() + " renews the leader lease")
              .critical()
              .withSince(renewed));
    }
  }

  /**
   * The other entries are skipped: Kubernetes probes them on its own host, where they may not run.
   */
  private void checkDatastore(ObjectView component) {
    for (ObjectView condition : component.list("conditions")) {
      if (component.name().startsWith("etcd-")
          && condition.text("type").equals("Healthy")
          && !condition.text("status").equals("True")) {
        String cause = (condition.text("message") + " " + condition.text("error")).strip();
        found.add(index.problem("DatastoreUnhealthy", component, cause).critical());
      }
    }
  }
}
