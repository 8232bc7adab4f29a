package kontiki.orchestrator.apiserver.registry;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import kontiki.orchestrator.api.value.Cidr;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;

/** A CIDR for Service cluster IPs. */
public record ServiceCidr(Cidr cidr) {
  /** At most 2 to this power addresses of a CIDR are used for allocation. */
  private static final int MAX_HOST_BITS = 62;

  /** Bounds on the number of addresses reserved for static allocation. */
  private static final long STATIC_BAND_MIN = 16;

  private static final long STATIC_BAND_MAX = 256;

  /**
   * Parses one CIDR, or a comma-separated pair with one of each IP family.
   *
   * @throws IllegalArgumentException if the text is invalid
   */
  public static List<ServiceCidr> parseAll(String cidrs) {
    List<ServiceCidr> ranges =
        Arrays.stream(cidrs.split(",", -1)).map(each -> parse(each.strip())).toList();
    if (ranges.size() > 2
        || ranges.stream().map(ServiceCidr::family).distinct().count() < ranges.size()) {
      throw new IllegalArgumentException(
          "\"" + cidrs + "\": specify one CIDR, or one IPv4 and one IPv6 CIDR");
    }
    return ranges;
  }

  /**
   * @throws IllegalArgumentException if the text is not a CIDR of a supported size
   */
  public static ServiceCidr parse(String cidr) {
    ServiceCidr range =
        of(cidr)
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "\"" + cidr + "\" is not a CIDR such as 10.96.0.0/16 or fd00:10:96::/112"));
    int shortest = range.family() == IpFamily.IPV4 ? 12 : 64;
    int longest = range.family().bits() - 2;
    if (range.cidr.prefixLength() < shortest || range.cidr.prefixLength() > longest) {
      throw new IllegalArgumentException(
          "\"%s\": the prefix must be from %d to %d bits long".formatted(cidr, shortest, longest));
    }
    return range;
  }

  /** Parses a CIDR of any size. Returns empty if the text is not a CIDR. */
  static Optional<ServiceCidr> of(String cidr) {
    return Cidr.parse(cidr).map(ServiceCidr::new);
  }

  public IpFamily family() {
    return cidr.family();
  }

  /** Returns the number of addresses used for allocation, including the CIDR's first and last. */
  long size() {
    return 1L << Math.min(cidr.hostBits(), MAX_HOST_BITS);
  }

  /** Returns the address at a zero-based offset. */
  String address(long number) {
    return cidr.addressAt(BigInteger.valueOf(number));
  }

  /** Returns whether a Service may use the address: any in the CIDR but the first and last. */
  boolean isAllocatable(String address) {
    if (!IpAddresses.isAddress(address) || IpFamily.of(address) != family()) {
      return false;
    }
    BigInteger number = IpAddresses.number(address);
    return number.compareTo(cidr.first()) > 0 && number.compareTo(cidr.last()) < 0;
  }

  /** Returns the first allocatable address, which belongs to the {@code kubernetes} Service. */
  public String first() {
    return address(1);
  }

  /** Returns the number of addresses at the start of the CIDR reserved for static allocation. */
  long staticBandSize() {
    return Math.min(Math.max(STATIC_BAND_MIN, size() / 16), Math.min(STATIC_BAND_MAX, size() / 4));
  }

  @Override
  public String toString() {
    return cidr.toString();
  }
}
