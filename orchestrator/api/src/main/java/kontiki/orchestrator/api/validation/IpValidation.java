package kontiki.orchestrator.api.validation;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.List;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;

/**
 * Validates fields that hold an IP address or a CIDR. Ambiguous notations are invalid, as in
 * Kubernetes with StrictIPCIDRValidation (KEP-4858). Stateless.
 */
final class IpValidation {
  private static final Pattern LEADING_ZEROS = Pattern.compile("(?<![0-9a-fA-F])0+(?=[0-9])");

  private IpValidation() {}

  /** Returns the errors of an IP address, which need not be in canonical form. */
  static List<String> ip(String text) {
    if (!IpAddresses.isAddress(text)) {
      return List.of(
          resemblesIp(text)
              ? "must not have leading 0s"
              : "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)");
    }
    return isV4Mapped(text) ? List.of("must not be an IPv4-mapped IPv6 address") : List.of();
  }

  /** Returns the errors of an IP address that must be in canonical form. */
  static List<String> canonicalIp(String text) {
    List<String> errors = ip(text);
    return errors.isEmpty() ? IpAddresses.problems(text) : errors;
  }

  /** Returns the errors of a CIDR, which need not be in canonical form. */
  static List<String> cidr(String text) {
    if (!IpAddresses.isCidr(text)) {
      return List.of(
          IpAddresses.isCidr(LEADING_ZEROS.matcher(text).replaceAll(""))
              ? "must not have leading 0s in IP or prefix length"
              : "must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)");
    }
    int slash = text.indexOf('/');
    String address = text.substring(0, slash);
    if (isV4Mapped(address)) {
      return List.of("must not have an IPv4-mapped IPv6 address");
    }
    int hostBits = IpFamily.of(address).bits() - Integer.parseInt(text.substring(slash + 1));
    int lowestBit = IpAddresses.number(address).getLowestSetBit();
    return lowestBit >= 0 && lowestBit < hostBits
        ? List.of("must not have bits set beyond the prefix length")
        : List.of();
  }

  /** Returns the errors of a CIDR that must be in canonical form. */
  static List<String> canonicalCidr(String text) {
    List<String> errors = cidr(text);
    return errors.isEmpty() && !canonical(text).equals(text)
        ? List.of("must be in canonical form (\"" + canonical(text) + "\")")
        : errors;
  }

  /** Returns the canonical form of a valid IP address or CIDR. */
  static String canonical(String text) {
    int end = text.indexOf('/') < 0 ? text.length() : text.indexOf('/');
    return IpAddresses.canonical(text.substring(0, end)) + text.substring(end);
  }

  /** Returns whether the text is an IP address, if leading zeros are ignored. */
  static boolean resemblesIp(String text) {
    return IpAddresses.isAddress(LEADING_ZEROS.matcher(text).replaceAll(""));
  }

  private static boolean isV4Mapped(String address) {
    return address.contains(":") && InetAddress.ofLiteral(address) instanceof Inet4Address;
  }
}
