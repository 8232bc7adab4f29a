package kontiki.node.host.cluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import kontiki.pki.ca.ClusterPlan;

/** Determines the certificates that a control plane issues, and their SANs. */
public final class CertificateNames {

  private CertificateNames() {}

  /**
   * Returns the plan for this host. Its API server certificate also covers the other servers'
   * addresses, because traffic for an unreachable server may be redirected here.
   */
  public static ClusterPlan plan(ClusterSpec spec) throws IOException {
    Site site = spec.site();
    List<String> names = new ArrayList<>(site.addresses());
    names.addAll(site.names());
    if (!site.endpoint().isEmpty()) {
      names.add(ApiServers.host(site.endpoint()));
    }
    if (site.isMachine()) {
      ApiServers.read(spec).forEach(server -> names.add(ApiServers.host(server)));
    }
    List<String> member = site.isMachine() ? List.of(site.address()) : List.of();
    return new ClusterPlan(
        spec.memberNumbers()
            .map(number -> new ClusterPlan.Member(Addresses.memberName(number), member))
            .toList(),
        spec.places().stream()
            .map(place -> new ClusterPlan.NodePlan(place.name(), spec.addresses(place)))
            .toList(),
        names.stream().distinct().toList(),
        site.domain(),
        site.kubernetesAddress());
  }
}
