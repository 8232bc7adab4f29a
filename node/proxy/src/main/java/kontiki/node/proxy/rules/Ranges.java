package kontiki.node.proxy.rules;

import java.util.ArrayList;
import java.util.List;
import kontiki.node.proxy.input.Addresses;
import kontiki.node.proxy.input.Cidr;
import kontiki.orchestrator.api.value.IpFamily;

/**
 * The pod and Service CIDRs of a cluster in one IP family.
 *
 * @param cluster the pod CIDR
 * @param services the Service CIDR
 * @param names the IP in the Service CIDR on which the node serves DNS, unless a Service with that
 *     IP has endpoints; empty if there is none
 */
public record Ranges(String cluster, String services, String names) {
  /** Parses comma-separated CIDRs into one instance per IP family. */
  public static List<Ranges> all(String cluster, String services, String names) {
    List<Ranges> all = new ArrayList<>();
    for (IpFamily family : IpFamily.values()) {
      List<String> pods = family.among(List.of(cluster.split(",", -1)));
      List<String> ofServices = family.among(List.of(services.split(",", -1)));
      if (pods.size() != ofServices.size() || pods.size() > 1) {
        throw new IllegalArgumentException(
            "the pod CIDRs (%s) and Service CIDRs (%s) must have the same IP families, with one CIDR each"
                .formatted(cluster, services));
      }
      if (!pods.isEmpty()) {
        boolean hasNames = !names.isEmpty() && IpFamily.of(names) == family;
        all.add(new Ranges(pods.getFirst(), ofServices.getFirst(), hasNames ? names : ""));
      }
    }
    return List.copyOf(all);
  }

  /** Returns the CIDRs of pods, ClusterIPs and DNS, which nothing else may use. */
  public static List<Cidr> reserved(List<Ranges> all) {
    List<Cidr> reserved = new ArrayList<>();
    for (Ranges ranges : all) {
      reserved.add(Cidr.of(ranges.cluster));
      reserved.add(Cidr.of(ranges.services));
      Addresses.parse(ranges.names).map(Cidr::ofAddress).ifPresent(reserved::add);
    }
    return reserved;
  }

  NftFamily family() {
    return NftFamily.of(cluster);
  }
}
