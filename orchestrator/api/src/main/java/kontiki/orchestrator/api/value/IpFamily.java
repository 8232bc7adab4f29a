package kontiki.orchestrator.api.value;

import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** An IP family, named as in {@code Service.spec.ipFamilies}. */
public enum IpFamily {
  IPV4("IPv4", 32),
  IPV6("IPv6", 128);

  private final String apiName;
  private final int bits;

  IpFamily(String apiName, int bits) {
    this.apiName = apiName;
    this.bits = bits;
  }

  /** Returns the family of an address or CIDR. */
  public static IpFamily of(String address) {
    return address.indexOf(':') < 0 ? IPV4 : IPV6;
  }

  /** Returns the distinct families of a comma-separated list of CIDRs, in order. */
  public static List<IpFamily> ofAll(String cidrs) {
    return Stream.of(cidrs.split(",")).map(IpFamily::of).distinct().toList();
  }

  /** Returns the family with the given API name, which must be valid. */
  public static IpFamily named(String apiName) {
    return apiName.equals(IPV6.apiName) ? IPV6 : IPV4;
  }

  /** Returns the family's name in the API. */
  public String apiName() {
    return apiName;
  }

  /** Returns the address length in bits. */
  public int bits() {
    return bits;
  }

  public IpFamily other() {
    return this == IPV4 ? IPV6 : IPV4;
  }

  /** Returns the addresses reordered so that those of this family come first. */
  public List<String> first(Collection<String> addresses) {
    return Stream.of(this, other()).flatMap(family -> family.among(addresses).stream()).toList();
  }

  /** Returns the distinct addresses or CIDRs of this family, in order. */
  public List<String> among(Collection<String> addresses) {
    return addresses.stream().filter(address -> of(address) == this).distinct().toList();
  }
}
