package kontiki.node.proxy.rules;

import java.util.List;
import kontiki.orchestrator.objects.network.IpAddressParser;

/**
 * The load balancer settings of a Service.
 *
 * @param addresses its load balancer IPs
 * @param sourceRanges the allowed client CIDRs; empty allows all
 */
public record LoadBalancerInfo(List<String> addresses, List<String> sourceRanges) {
  public static final LoadBalancerInfo NONE = new LoadBalancerInfo(List.of(), List.of());

  public LoadBalancerInfo {
    addresses = List.copyOf(addresses);
    addresses.forEach(IpAddressParser::require);
    sourceRanges =
        sourceRanges.stream().map(range -> IpAddressParser.requireCidr(range).toString()).toList();
  }

  boolean hasSourceRanges() {
    return !sourceRanges.isEmpty();
  }
}
