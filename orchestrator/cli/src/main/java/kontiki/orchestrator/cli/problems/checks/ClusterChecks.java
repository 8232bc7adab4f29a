package kontiki.orchestrator.cli.problems.checks;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.table.HumanDuration;
import kontiki.pki.ca.CertificateExpiries;

/** Checks nodes, certificates and the control plane. */
record ClusterChecks(SnapshotIndex index, Findings found) {
  static final ObjectName SCHEDULER = new ObjectName("Lease", "kube-system", "kube-scheduler");
  static final ObjectName CONTROLLER_MANAGER =
      new ObjectName("Lease", "kube-system", "kube-controller-manager");

  private static final String CHECK_CONTROL_PLANE =
      "run 'kontiki status' on the control planes, and read the component's log";
  private static final Duration CERTIFICATE_WARNING = Duration.ofDays(30);
  private static final Duration CERTIFICATE_CRITICAL = Duration.ofDays(7);

  /** How long a new node may take to become ready. */
  private static final Duration STARTUP = Duration.ofMinutes(2);

  private static final Map<String, String> LEADER_LEASES =
      Map.of(
          "kube-scheduler",
          "KubeSchedulerDown",
          "kube-controller-manager",
          "KubeControllerManagerDown");

  void run() {
    found.check(index.ofKind("Node").stream(), this::checkNode);
    found.check("CertificateSigningRequest", this::checkSigningRequest);
    found.check("Lease", this::checkLease);
    found.check("ComponentStatus", this::checkDatastore);
    found.check("ConfigMap", this::checkBackups);
    found.check(
        UnreadableObjectProblem.KIND, one -> found.add(UnreadableObjectProblem.toProblem(one)));
  }

  static Diagnosis causedByNode(Diagnosis diagnosis, ObjectName node) {
    return diagnosis
        .causedBy(node, "KubeNodeNotReady")
        .causedBy(node, "KubeNodeNetworkUnavailable");
  }

  static boolean isDown(ObjectView node) {
    return node.exists() && !node.condition("Ready", "True").exists();
  }

  private void checkNode(ObjectView node) {
    String title = "node " + node.name();
    ObjectView unknown = node.condition("Ready", "Unknown");
    boolean started = index.isOlder(node.created(), STARTUP);
    if (unknown.exists() || (started && isDown(node))) {
      ObjectView ready = unknown.exists() ? unknown : node.condition("Ready", "False");
      Diagnosis diagnosis =
          unknown.exists() || !ready.exists()
              ? new Diagnosis(
                  "the kubelet of " + title + " does not report its status",
                  "check that the host and its kubelet run and can reach the API server; delete the"
                      + " Node if the host is gone")
              : new Diagnosis(
                  title + " is not ready: " + ready.explanation(),
                  "run 'kontiki doctor' on the host, and read the kubelet's log");
      Problem problem = index.problem("KubeNodeNotReady", node, ready, diagnosis);
      // A cordoned node may be down for maintenance.
      found.add(node.isTrue("spec", "unschedulable") ? problem : problem.critical());
    }
    for (String type : List.of("MemoryPressure", "DiskPressure", "PIDPressure")) {
      ObjectView pressure = node.condition(type, "True");
      if (pressure.exists()) {
        String resource =
            type.startsWith("Disk") ? "disk space" : type.startsWith("PID") ? "PIDs" : "memory";
        Diagnosis diagnosis =
            new Diagnosis(
                title + " is short of " + resource + ", so it evicts pods",
                "free " + resource + " on the node, and limit the pods that use the most");
        if (type.startsWith("Disk")) {
          diagnosis = diagnosis.causedBy(node.reference(), DiskChecks.FULL);
        }
        found.add(index.problem("KubeNodePressure", node, pressure, diagnosis).withReason(type));
      }
    }
    ObjectView rotation = node.condition("LogRotationFailing", "True");
    if (rotation.exists()) {
      found.add(
          index.problem(
              "KontikiLogRotationFailing",
              node,
              rotation,
              new Diagnosis(
                  title + " cannot rotate container logs",
                  "check the node's container runtime and disk")));
    }
    ObjectView network = node.condition("NetworkUnavailable", "True");
    if (started && network.exists()) {
      found.add(
          index
              .problem(
                  "KubeNodeNetworkUnavailable",
                  node,
                  network,
                  new Diagnosis(
                          title + " has no working pod network",
                          "check the node's proxy or network plugin")
                      .causedBy(node.reference(), "KubeNodeNotReady"))
              .critical());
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
              .problem(
                  "KontikiCertificateExpiresSoon",
                  node,
                  new Diagnosis(
                      "certificate " + certificate + when,
                      "renew it; 'kontiki pki list' on the host shows all certificates"))
              .withReason(certificate.toString())
              .withWarning(null);
      found.add(left.compareTo(CERTIFICATE_CRITICAL) < 0 ? problem.critical() : problem);
    }
  }

  private void checkSigningRequest(ObjectView request) {
    ObjectView approved = request.condition("Approved", "True");
    String signer = request.text("spec", "signerName");
    boolean decided =
        !request.text("status", "certificate").isEmpty()
            || request.condition("Denied", "True").exists()
            || request.condition("Failed", "True").exists();
    if (!decided
        && index.isOlder(
            approved.exists() ? approved.transition() : request.created(),
            SnapshotIndex.MEDIUM_GRACE_PERIOD)) {
      Diagnosis diagnosis =
          approved.exists()
              ? new Diagnosis(
                  "signer " + signer + " has not issued the approved certificate",
                  "check signerName, and that this signer runs")
              : new Diagnosis(
                  "a certificate request to " + signer + " waits for approval",
                  "check the requester and the names, then approve or deny it");
      found.add(
          "KubeCertificateRequestPending",
          "",
          request,
          diagnosis.withKey("signer", signer, approved.exists()));
    }
  }

  private void checkBackups(ObjectView status) {
    if (status.namespace().equals("kube-system") && status.name().equals("kontiki-backups")) {
      BackupProblem.of(status.json().objectOrEmpty("data"), index.now())
          .forEach(one ->
              found.add(
                  index.problem(one.name(), status, new Diagnosis(one.cause(), one.nextStep()))));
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
              .problem(
                  name,
                  lease,
                  new Diagnosis(
                      "no " + lease.name() + " renews the leader lease", CHECK_CONTROL_PLANE))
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
        found.add(
            index
                .problem(
                    "DatastoreUnhealthy",
                    component,
                    new Diagnosis(
                        "a datastore member is not healthy: " + cause, CHECK_CONTROL_PLANE))
                .withCause(cause)
                .critical());
      }
    }
  }
}
