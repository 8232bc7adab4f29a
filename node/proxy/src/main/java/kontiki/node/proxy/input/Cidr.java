package kontiki.node.proxy.input;

import java.math.BigInteger;
import java.net.InetAddress;
import java.util.Optional;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;
import org.jspecify.annotations.Nullable;

/** A CIDR without host bits. {@link #toString} returns its canonical form. */
public record Cidr(IpFamily family, BigInteger first, int prefixLength) {
  private static final int MAPPED_PREFIX_LENGTH = 96;
  private static final BigInteger MAPPED_PREFIX = BigInteger.valueOf(0xffff);

  public Cidr {
    int hostBits = family.bits() - prefixLength;
    first = first.shiftRight(hostBits).shiftLeft(hostBits);
  }

  /**
   * Parses a CIDR as Kubernetes does: surrounding white space and host bits are dropped, and an
   * IPv4-mapped CIDR becomes IPv4. Returns empty if it is invalid.
   */
  public static Optional<Cidr> parse(@Nullable String text) {
    String cidr = text == null ? "" : text.strip();
    if (!IpAddresses.isCidr(cidr)) {
      return Optional.empty();
    }
    int slash = cidr.indexOf('/');
    BigInteger address = IpAddresses.number(cidr.substring(0, slash));
    int length = Integer.parseInt(cidr.substring(slash + 1));
    if (length >= MAPPED_PREFIX_LENGTH && address.shiftRight(Integer.SIZE).equals(MAPPED_PREFIX)) {
      BigInteger ipv4 = address.subtract(MAPPED_PREFIX.shiftLeft(Integer.SIZE));
      return Optional.of(new Cidr(IpFamily.IPV4, ipv4, length - MAPPED_PREFIX_LENGTH));
    }
    return Optional.of(new Cidr(IpFamily.of(cidr), address, length));
  }

  /** Like {@link #parse}, but throws IllegalArgumentException if the CIDR is invalid. */
  public static Cidr of(@Nullable String text) {
    return parse(text)
        .orElseThrow(() ->
            new IllegalArgumentException(ProxySkippedObjectWarning.quote(text) + " is not a CIDR"));
  }

  /** Returns the single-address CIDR for an address accepted by {@link IpAddressParser#parse}. */
  public static Cidr ofAddress(String address) {
    byte[] bytes = InetAddress.ofLiteral(address).getAddress();
    IpFamily family = bytes.length == Integer.BYTES ? IpFamily.IPV4 : IpFamily.IPV6;
    return new Cidr(family, new BigInteger(1, bytes), family.bits());
  }

  public BigInteger last() {
    return first
        .add(BigInteger.ONE.shiftLeft(family.bits() - prefixLength))
        .subtract(BigInteger.ONE);
  }

  public boolean contains(Cidr other) {
    return family == other.family
        && prefixLength <= other.prefixLength
        && first.xor(other.first).bitLength() <= family.bits() - prefixLength;
  }

  /** Returns whether this CIDR contains an address accepted by {@link IpAddressParser#parse}. */
  public boolean contains(String address) {
    return contains(ofAddress(address));
  }

  public boolean overlaps(Cidr other) {
    return contains(other) || other.contains(this);
  }

  @Override
  public String toString() {
    return IpAddresses.text(first, family) + "/" + prefixLength;
  }
}
