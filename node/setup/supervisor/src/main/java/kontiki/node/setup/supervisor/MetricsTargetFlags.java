package kontiki.node.setup.supervisor;

import kontiki.node.setup.spec.ClusterNetworkDefaults;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;

/** The flags that let the API server and Prometheus reach the metrics of this host's components. */
final class MetricsTargetFlags {
  private static final String LOOPBACK = "127.0.0.1";

  private MetricsTargetFlags() {}

  static void addToApiServer(ComponentArgsBuilder arguments, ClusterSpec spec, PkiDirectory pki) {
    arguments
        .add(
            "--metrics-client-certificate",
            pki.certificate(CertificateSet.NODE, PkiDirectory.HEALTH))
        .add("--metrics-client-key", pki.key(CertificateSet.NODE, PkiDirectory.HEALTH))
        .add("--metrics-certificate-authority", pki.caCertificate(CertificateSet.NODE))
        .add("--metrics-proxy-port", ClusterNetworkDefaults.PROXY_PORT);
    target(arguments, "kube-controller-manager", LOOPBACK, spec.slot().controllersPort());
    target(arguments, "kube-scheduler", LOOPBACK, spec.slot().schedulerPort());
    if (listensOnAllAddresses(spec, "controllers")) {
      arguments.add("--metrics-service", "kube-controller-manager");
    }
    if (listensOnAllAddresses(spec, "scheduler")) {
      arguments.add("--metrics-service", "kube-scheduler");
    }
    spec.memberNumbers()
        .forEach(member -> target(arguments, "etcd", LOOPBACK, spec.slot().clientPort(member)));
    if (spec.ingress().gateway() && !spec.localNodes().isEmpty()) {
      String address = spec.localNodes().getFirst().address();
      target(arguments, "kontiki-gateway", address, ClusterNetworkDefaults.GATEWAY_PORT);
    }
  }

  /** Lets the controller manager or the scheduler accept tokens, if other hosts can reach it. */
  static void addDelegation(ComponentArgsBuilder arguments, ClusterSpec spec, String component) {
    if (listensOnAllAddresses(spec, component)) {
      arguments.add("--authorization-kubeconfig", spec.layout().kubeconfig(component));
    }
  }

  /** The user can set {@code --bind-address} only to the wildcard address. */
  private static boolean listensOnAllAddresses(ClusterSpec spec, String component) {
    return spec.arguments().of(component).stream()
        .anyMatch(flag -> flag.startsWith("bind-address="));
  }

  private static void target(ComponentArgsBuilder arguments, String job, String address, int port) {
    arguments.add("--metrics-target", job + "=" + IpAddresses.withPort(address, port));
  }
}
