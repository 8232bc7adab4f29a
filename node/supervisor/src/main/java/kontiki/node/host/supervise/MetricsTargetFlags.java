package kontiki.node.host.supervise;

import kontiki.node.host.cluster.ClusterNetworkDefaults;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;

/** The flags that tell an API server where the components of its host serve their metrics. */
final class MetricsTargetFlags {
  private static final String LOOPBACK = "127.0.0.1";

  private MetricsTargetFlags() {}

  static void addToApiServer(ComponentArgsBuilder arguments, ClusterSpec spec, PkiDirectory pki) {
    arguments
        .add(
            "--metrics-client-certificate",
            pki.certificate(CertificateSet.NODE, PkiDirectory.HEALTH))
        .add("--metrics-client-key", pki.key(CertificateSet.NODE, PkiDirectory.HEALTH))
        .add("--metrics-certificate-authority", pki.authority(CertificateSet.NODE))
        .add("--metrics-proxy-port", ClusterNetworkDefaults.PROXY_PORT);
    target(arguments, "kube-controller-manager", LOOPBACK, ClusterNetworkDefaults.CONTROLLERS_PORT);
    target(arguments, "kube-scheduler", LOOPBACK, ClusterNetworkDefaults.SCHEDULER_PORT);
    spec.memberNumbers()
        .forEach(member ->
            target(arguments, "etcd", LOOPBACK, ClusterNetworkDefaults.clientPort(member)));
    if (spec.ingress().gateway() && !spec.localNodes().isEmpty()) {
      String address = spec.localNodes().getFirst().address();
      target(arguments, "kontiki-gateway", address, ClusterNetworkDefaults.GATEWAY_PORT);
    }
  }

  private static void target(ComponentArgsBuilder arguments, String job, String address, int port) {
    arguments.add("--metrics-target", job + "=" + IpAddresses.withPort(address, port));
  }
}
