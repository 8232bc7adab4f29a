package kontiki.orchestrator.api.cel;

import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import kontiki.orchestrator.api.value.IpAddresses;
import org.jspecify.annotations.Nullable;

/**
 * The value of CEL's IP and CIDR types.
 *
 * @param bits the prefix length, or -1 for a plain IP address
 */
record Address(InetAddress address, int bits) {
  /** Parses an IP address. IPv4-mapped IPv6 addresses are rejected. */
  static Address ip(String text) {
    if (!IpAddresses.isAddress(text)) {
      throw new EvaluationException(
          "IP Address \"" + text + "\" parse error during conversion from string");
    }
    return new Address(literal(text), -1);
  }

  static Address cidr(String text) {
    if (!IpAddresses.isCidr(text)) {
      throw new EvaluationException(
          "network address parse error during conversion from string: \"" + text + "\"");
    }
    int slash = text.indexOf('/');
    return new Address(
        literal(text.substring(0, slash)), Integer.parseInt(text, slash + 1, text.length(), 10));
  }

  private static InetAddress literal(String text) {
    InetAddress address = InetAddress.ofLiteral(text);
    if (address instanceof Inet4Address && text.contains(":")) {
      throw new EvaluationException("IPv4-mapped IPv6 address \"" + text + "\" is not allowed");
    }
    return address;
  }

  boolean isRange() {
    return bits >= 0;
  }

  long family() {
    return address instanceof Inet6Address ? 6 : 4;
  }

  /** Returns whether this CIDR contains an address or all of another CIDR. */
  boolean contains(Address other) {
    return family() == other.family()
        && (!other.isRange() || other.bits >= bits)
        && Arrays.equals(masked(other.address, bits), masked(address, bits));
  }

  /** Returns this CIDR with its host bits cleared. */
  Address masked() {
    try {
      return new Address(InetAddress.getByAddress(masked(address, bits)), bits);
    } catch (UnknownHostException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  private static byte[] masked(InetAddress address, int bits) {
    byte[] bytes = address.getAddress();
    for (int i = 0; i < bytes.length; i++) {
      int left = Math.clamp(bits - 8L * i, 0, 8);
      bytes[i] &= (byte) (0xff00 >> left);
    }
    return bytes;
  }

  /** Returns the canonical string form (RFC 5952). */
  @Override
  public String toString() {
    String text = IpAddresses.text(address);
    return isRange() ? text + "/" + bits : text;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Address one && one.bits == bits && one.address.equals(address);
  }

  @Override
  public int hashCode() {
    return address.hashCode() * 31 + bits;
  }
}
