package kontiki.orchestrator.controllers.loadbalancer;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import kontiki.orchestrator.api.value.Cidr;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;

/**
 * The ordered IP ranges from which LoadBalancer Services get their addresses. Pure.
 *
 * @param isDefault whether Services without a {@code loadBalancerClass} use this pool
 */
public record LoadBalancerAddressPool(List<Range> ranges, boolean isDefault) {
  /** An inclusive range of addresses of one IP family, as numbers. */
  record Range(IpFamily family, BigInteger first, BigInteger last) {
    boolean has(String address) {
      BigInteger number = IpAddresses.number(address);
      return IpFamily.of(address) == family
          && number.compareTo(first) >= 0
          && number.compareTo(last) <= 0;
    }
  }

  public LoadBalancerAddressPool {
    ranges = List.copyOf(ranges);
  }

  /**
   * Parses comma-separated ranges: {@code 192.168.1.240-192.168.1.250}, {@code 10.0.8.0/24}, {@code
   * fd00::f0-fd00::ff}, or a single address.
   *
   * @throws IllegalArgumentException if a range is invalid; the message shows the accepted formats
   */
  public static LoadBalancerAddressPool of(String text) {
    List<Range> ranges = new ArrayList<>();
    for (String part : text.split(",", -1)) {
      ranges.add(range(part.strip()));
    }
    return new LoadBalancerAddressPool(ranges, true);
  }

  public LoadBalancerAddressPool withDefault(boolean value) {
    return new LoadBalancerAddressPool(ranges, value);
  }

  private static Range range(String text) {
    IpFamily family = IpFamily.of(text);
    Optional<Cidr> cidr = Cidr.parse(text);
    if (cidr.isPresent()) {
      return new Range(family, cidr.get().first(), cidr.get().last());
    }
    int dash = text.indexOf('-');
    String first = dash < 0 ? text : text.substring(0, dash);
    String last = dash < 0 ? text : text.substring(dash + 1);
    if (IpAddresses.isAddress(first)
        && IpAddresses.isAddress(last)
        && IpFamily.of(first) == IpFamily.of(last)) {
      Range range = new Range(family, IpAddresses.number(first), IpAddresses.number(last));
      if (range.first().compareTo(range.last()) <= 0) {
        return range;
      }
    }
    throw new IllegalArgumentException(
        "invalid address range '"
            + text
            + "': use a form such as 192.168.1.240-192.168.1.250, 10.0.8.0/24 or"
            + " fd00::f0-fd00::ff");
  }

  /** Returns whether the pool contains the address. */
  public boolean has(String address) {
    return IpAddresses.isAddress(address) && ranges.stream().anyMatch(range -> range.has(address));
  }

  /** Returns whether the pool has any address of this family. */
  boolean has(IpFamily family) {
    return ranges.stream().anyMatch(range -> range.family() == family);
  }

  /** Returns the first free address of a family; empty if all are taken. */
  public Optional<String> next(IpFamily family, Set<String> taken) {
    for (Range range : ranges) {
      if (range.family() == family) {
        for (BigInteger one = range.first();
            one.compareTo(range.last()) <= 0;
            one = one.add(BigInteger.ONE)) {
          String address = IpAddresses.text(one, family);
          if (!taken.contains(address)) {
            return Optional.of(address);
          }
        }
      }
    }
    return Optional.empty();
  }
}
