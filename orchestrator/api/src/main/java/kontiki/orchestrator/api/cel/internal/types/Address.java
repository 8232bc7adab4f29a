package kontiki.orchestrator.api.cel.internal.types;

import java.math.BigInteger;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import kontiki.orchestrator.api.cel.EvaluationException;
import kontiki.orchestrator.api.value.Cidr;
import kontiki.orchestrator.api.value.IpAddresses;

/** The value of CEL's IP and CIDR types. The prefix length is -1 for a plain IP address. */
public record Address(InetAddress address, int prefixLength) {
  /** Parses an IP address. IPv4-mapped IPv6 addresses are rejected. */
  public static Address ip(String text) {
    if (!IpAddresses.isAddress(text)) {
      throw new EvaluationException(
          "IP Address \"" + text + "\" parse error during conversion from string");
    }
    return new Address(literal(text), -1);
  }

  public static Address cidr(String text) {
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

  boolean isCidr() {
    return prefixLength >= 0;
  }

  public long family() {
    return address instanceof Inet6Address ? 6 : 4;
  }

  /** Returns whether this CIDR contains an address or all of another CIDR. */
  public boolean contains(Address other) {
    return toCidr().contains(other.toCidr());
  }

  /** Returns this CIDR with its host bits cleared. */
  public Address masked() {
    return new Address(InetAddress.ofLiteral(toCidr().addressAt(BigInteger.ZERO)), prefixLength);
  }

  private Cidr toCidr() {
    return isCidr() ? Cidr.of(address).withPrefixLength(prefixLength) : Cidr.of(address);
  }

  /** Returns the canonical string form (RFC 5952). */
  @Override
  public String toString() {
    String text = IpAddresses.text(address);
    return isCidr() ? text + "/" + prefixLength : text;
  }
}
