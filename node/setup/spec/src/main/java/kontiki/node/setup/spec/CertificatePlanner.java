package kontiki.node.setup.spec;

import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.PkiDirectory;

/** Determines the certificates that a control plane issues, and their SANs. */
public final class CertificatePlanner {

  private CertificatePlanner() {}

  /** Issues this host's missing and outdated certificates. */
  public static PkiDirectory issue(ClusterSpec spec, InstantSource clock) throws IOException {
    PkiDirectory pki = PkiDirectory.create(spec.layout().pki(), plan(spec), clock);
    if (spec.arguments().hasKubeadmNodes()) {
      pki.ensureKubeadmKubeletClient(clock);
    }
    return pki;
  }

  /**
   * Returns the plan for this host. Its API server certificate also covers the other servers'
   * addresses, because traffic for an unreachable server may be redirected here.
   */
  public static ClusterPlan plan(ClusterSpec spec) throws IOException {
    NetworkSpec network = spec.network();
    List<String> sans = new ArrayList<>(network.addresses());
    sans.addAll(network.extraSans());
    if (!network.endpoint().isEmpty()) {
      sans.add(SavedApiServerAddresses.host(network.endpoint()));
    }
    if (network.isHostNode()) {
      SavedApiServerAddresses.read(spec)
          .forEach(server -> sans.add(SavedApiServerAddresses.host(server)));
    }
    List<String> memberSans = network.isHostNode() ? List.of(network.address()) : List.of();
    return new ClusterPlan(
        spec.memberNumbers()
            .map(number ->
                new ClusterPlan.Member(ClusterNetworkDefaults.memberName(number), memberSans))
            .toList(),
        spec.localNodes().stream()
            .map(node -> new ClusterPlan.NodePlan(node.name(), spec.addresses(node)))
            .toList(),
        sans.stream().distinct().toList(),
        network.domain(),
        network.kubernetesAddress());
  }
}
