package kontiki.node.gateway.route;

import java.net.InetAddress;
import java.util.List;
import kontiki.orchestrator.api.value.Cidr;
import kontiki.orchestrator.api.value.IpFamily;

/** Parses and matches lists of CIDRs and single addresses. */
public final class CidrLists {
  private CidrLists() {}

  /** Parses a CIDR or a single address, or throws IllegalArgumentException if it is neither. */
  public static Cidr parseEntry(String text) {
    return Cidr.parse(text.contains("/") ? text : text + "/" + IpFamily.of(text).bits())
        .orElseThrow(() ->
            new IllegalArgumentException(
                "each entry must be an IP address or a CIDR such as 10.0.0.0/8"));
  }

  public static boolean anyContains(List<Cidr> cidrs, InetAddress address) {
    Cidr single = Cidr.of(address);
    return cidrs.stream().anyMatch(cidr -> cidr.contains(single));
  }
}
