package kontiki.node.proxy.rules;

import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.value.Cidr;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.objects.network.IpAddressParser;

/**
 * The pod and Service CIDRs of a cluster in one IP family.
 *
 * @param cluster the pod CIDR
 * @param dnsAddress the IP in the Service CIDR on which the node serves DNS, unless a Service with
 *     that IP has endpoints; empty if there is none
 * @param masqueradesEgress whether pods reach addresses outside the pod CIDR with the node's IP
 */
public record ClusterCidrs(
    String cluster, String services, String dnsAddress, boolean masqueradesEgress) {

  public ClusterCidrs(String cluster, String services, String dnsAddress) {
    this(cluster, services, dnsAddress, true);
  }

  ClusterCidrs withEgressMasquerading(boolean enabled) {
    return new ClusterCidrs(cluster, services, dnsAddress, enabled);
  }

  /** Parses comma-separated CIDRs into one instance per IP family. */
  public static List<ClusterCidrs> all(String cluster, String services, String dnsAddress) {
    List<ClusterCidrs> all = new ArrayList<>();
    for (IpFamily family : IpFamily.values()) {
      List<String> podCidrs = family.among(List.of(cluster.split(",", -1)));
      List<String> serviceCidrs = family.among(List.of(services.split(",", -1)));
      if (podCidrs.size() != serviceCidrs.size() || podCidrs.size() > 1) {
        throw new IllegalArgumentException(
            "the pod CIDRs (%s) and Service CIDRs (%s) must have the same IP families, with one CIDR each"
                .formatted(cluster, services));
      }
      if (!podCidrs.isEmpty()) {
        boolean hasDns = !dnsAddress.isEmpty() && IpFamily.of(dnsAddress) == family;
        all.add(
            new ClusterCidrs(
                podCidrs.getFirst(), serviceCidrs.getFirst(), hasDns ? dnsAddress : ""));
      }
    }
    return List.copyOf(all);
  }

  /** Returns the CIDRs of pods, ClusterIPs and DNS, which nothing else may use. */
  public static List<Cidr> reserved(List<ClusterCidrs> all) {
    List<Cidr> reserved = new ArrayList<>();
    for (ClusterCidrs ranges : all) {
      reserved.add(IpAddressParser.requireCidr(ranges.cluster));
      reserved.add(IpAddressParser.requireCidr(ranges.services));
      IpAddressParser.parse(ranges.dnsAddress)
          .map(IpAddressParser::addressCidr)
          .ifPresent(reserved::add);
    }
    return reserved;
  }

  public IpFamily ipFamily() {
    return IpFamily.of(cluster);
  }

  NftFamily family() {
    return NftFamily.of(cluster);
  }
}
