package kontiki.orchestrator.controllers.nodeipam;

import java.util.List;
import java.util.Optional;
import kontiki.orchestrator.api.value.IpFamily;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags for the cluster CIDR and the size of each node's pod CIDR. */
public final class NodeIpamFlags {
  private static final int DEFAULT_MASK_V4 = 24;
  private static final int DEFAULT_MASK_V6 = 64;

  @Option(
      names = "--cluster-cidr",
      defaultValue = "10.244.0.0/16",
      paramLabel = "CIDR",
      description = {
        "CIDR for all pod IPs (default: 10.244.0.0/16). For dual-stack, an IPv4 and an IPv6",
        "CIDR separated by a comma."
      })
  private String clusterCidr = "10.244.0.0/16";

  @Option(
      names = "--node-cidr-mask-size",
      paramLabel = "BITS",
      description = {
        "Prefix length of each node's pod CIDR (default: 24 for IPv4, 64 for IPv6).",
        "Single-stack only."
      })
  private @Nullable Integer mask;

  @Option(
      names = "--node-cidr-mask-size-ipv4",
      paramLabel = "BITS",
      description = "Prefix length of IPv4 node CIDRs, for dual-stack (default: 24).")
  private @Nullable Integer maskV4;

  @Option(
      names = "--node-cidr-mask-size-ipv6",
      paramLabel = "BITS",
      description = "Prefix length of IPv6 node CIDRs, for dual-stack (default: 64).")
  private @Nullable Integer maskV6;

  /**
   * Returns one CIDR set per IP family.
   *
   * @throws IllegalArgumentException if the flags are invalid or conflict
   */
  public List<PodCidrSet> cidrSets() {
    if (mask != null && clusterCidr.contains(",")) {
      throw new IllegalArgumentException(
          "--node-cidr-mask-size cannot be used with dual-stack: use --node-cidr-mask-size-ipv4 and"
              + " --node-cidr-mask-size-ipv6");
    }
    return PodCidrSet.parseAll(clusterCidr, this::mask);
  }

  private int mask(IpFamily family) {
    Integer familyMask = family == IpFamily.IPV4 ? maskV4 : maskV6;
    if (familyMask != null) {
      return familyMask;
    }
    return mask != null ? mask : defaultMask(family);
  }

  private static int defaultMask(IpFamily family) {
    return family == IpFamily.IPV4 ? DEFAULT_MASK_V4 : DEFAULT_MASK_V6;
  }

  /** Returns why {@code --cluster-cidr} is invalid with the default mask sizes, if it is. */
  public static Optional<String> problem(String clusterCidr) {
    try {
      var _ = PodCidrSet.parseAll(clusterCidr, NodeIpamFlags::defaultMask);
      return Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }
}
