package kontiki.node.host.cluster;

import java.util.Arrays;
import java.util.List;
import kontiki.orchestrator.api.value.IpFamily;

/** The IP families of nodes, pods and Services in a cluster started by {@code up}. */
public enum IpFamilies {
  IPV4("ipv4", IpFamily.IPV4),
  IPV6("ipv6", IpFamily.IPV6),
  /** Dual-stack, IPv4 first. */
  DUAL("dual", IpFamily.IPV4, IpFamily.IPV6),
  DUAL_IPV6_FIRST("ipv6,ipv4", IpFamily.IPV6, IpFamily.IPV4);

  private final String word;
  private final Site site;

  IpFamilies(String word, IpFamily... families) {
    this.word = word;
    this.site = Site.development(List.of(families));
  }

  /**
   * Parses a flag value; the empty string means IPv4.
   *
   * @throws IllegalArgumentException if the value is unknown; the message lists the valid ones
   */
  public static IpFamilies of(String word) {
    return Arrays.stream(values())
        .filter(one -> one.word.equals(word.isEmpty() ? IPV4.word : word))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "--ip-family "
                    + word
                    + ": use ipv4, ipv6 or dual, or ipv6,ipv4 for both with IPv6 first"));
  }

  /** Returns the mode of a cluster started by {@code up}. */
  static IpFamilies of(Site site) {
    return Arrays.stream(values()).filter(one -> one.site.equals(site)).findFirst().orElseThrow();
  }

  /** Returns the value used with {@code --ip-family}. */
  public String word() {
    return word;
  }

  /** Returns the network spec that {@code up} uses in this mode. */
  public Site site() {
    return site;
  }
}
