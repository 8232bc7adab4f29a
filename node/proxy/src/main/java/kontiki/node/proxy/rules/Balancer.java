package kontiki.node.proxy.rules;

import java.util.List;
import kontiki.node.proxy.input.Addresses;
import kontiki.node.proxy.input.Cidr;

/**
 * The load balancer settings of a Service.
 *
 * @param addresses its load balancer IPs
 * @param sourceRanges the allowed client CIDRs; empty allows all
 */
public record Balancer(List<String> addresses, List<String> sourceRanges) {
  public static final Balancer NONE = new Balancer(List.of(), List.of());

  public Balancer {
    addresses = List.copyOf(addresses);
    addresses.forEach(Addresses::require);
    sourceRanges = sourceRanges.stream().map(range -> Cidr.of(range).toString()).toList();
  }

  boolean isLimited() {
    return !sourceRanges.isEmpty();
  }
}
