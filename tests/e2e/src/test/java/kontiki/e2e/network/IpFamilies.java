package kontiki.e2e.network;

import java.util.List;

/** The IP families of a cluster. */
public enum IpFamilies {
  IPV4_FIRST("dual"),
  IPV6_FIRST("ipv6,ipv4"),
  IPV6_ONLY("ipv6");

  private final String flagValue;

  IpFamilies(String flagValue) {
    this.flagValue = flagValue;
  }

  /** Returns the flag of {@code up} that selects these families. */
  public String flag() {
    return "--ip-family=" + flagValue;
  }

  /** Returns the value for each of these families, with the primary family first. */
  public List<String> select(String ipv4, String ipv6) {
    return switch (this) {
      case IPV4_FIRST -> List.of(ipv4, ipv6);
      case IPV6_FIRST -> List.of(ipv6, ipv4);
      case IPV6_ONLY -> List.of(ipv6);
    };
  }

  /** Like {@link #select}, but separated by commas. */
  public String join(String ipv4, String ipv6) {
    return String.join(",", select(ipv4, ipv6));
  }
}
