package kontiki.orchestrator.api.value;

import java.math.BigInteger;
import java.net.InetAddress;
import java.util.Optional;
import kontiki.base.Internal;

/**
 * A CIDR without host bits. An IPv4-mapped CIDR is an IPv6 CIDR. Immutable.
 *
 * @param first the first address, as a number; the constructor clears its host bits
 */
@Internal
public record Cidr(IpFamily family, BigInteger first, int prefixLength) {
  public Cidr {
    int hostBits = family.bits() - prefixLength;
    first = first.shiftRight(hostBits).shiftLeft(hostBits);
  }

  /** Parses a CIDR. Returns empty if {@link IpAddresses#isCidr} rejects the text. */
  public static Optional<Cidr> parse(String text) {
    return IpAddresses.isCidr(text) ? Optional.of(parseValid(text)) : Optional.empty();
  }

  static Cidr parseValid(String text) {
    int slash = text.indexOf('/');
    return new Cidr(
        IpFamily.of(text),
        IpAddresses.number(text.substring(0, slash)),
        Integer.parseInt(text.substring(slash + 1)));
  }

  /** Returns the CIDR that contains only this address. */
  public static Cidr of(InetAddress address) {
    byte[] bytes = address.getAddress();
    IpFamily family = bytes.length == Integer.BYTES ? IpFamily.IPV4 : IpFamily.IPV6;
    return new Cidr(family, new BigInteger(1, bytes), family.bits());
  }

  /** Returns the CIDR of the given length that contains the first address of this one. */
  public Cidr withPrefixLength(int length) {
    return new Cidr(family, first, length);
  }

  public int hostBits() {
    return family.bits() - prefixLength;
  }

  public BigInteger last() {
    return first.add(BigInteger.ONE.shiftLeft(hostBits())).subtract(BigInteger.ONE);
  }

  /** Formats the address at a zero-based offset. */
  public String addressAt(BigInteger offset) {
    return IpAddresses.text(first.add(offset), family);
  }

  public boolean contains(Cidr other) {
    return family == other.family
        && prefixLength <= other.prefixLength
        && first.xor(other.first).bitLength() <= hostBits();
  }

  public boolean contains(InetAddress address) {
    return contains(of(address));
  }

  /** Throws IllegalArgumentException if the text is not an IP address. */
  public boolean contains(String address) {
    return contains(InetAddress.ofLiteral(address));
  }

  public boolean overlaps(Cidr other) {
    return contains(other) || other.contains(this);
  }

  /** Returns the canonical form. */
  @Override
  public String toString() {
    return IpAddresses.text(first, family) + "/" + prefixLength;
  }
}
