package kontiki.orchestrator.api.value;

import java.math.BigInteger;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Parses and formats IP addresses and CIDRs without DNS lookups. */
public final class IpAddresses {
  private static final int IPV6_GROUPS = 8;
  private static final Pattern HEX_GROUP = Pattern.compile("[0-9a-fA-F]{1,4}");

  private IpAddresses() {}

  public static boolean isAddress(String text) {
    return isV4(text) || isV6(text);
  }

  /** Returns whether the text is a dotted IPv4 address without leading zeros. */
  public static boolean isV4(String text) {
    String[] parts = text.split("\\.", -1);
    if (parts.length != 4) {
      return false;
    }
    for (String part : parts) {
      if (!isShortDecimal(part) || Integer.parseInt(part) > 255) {
        return false;
      }
    }
    return true;
  }

  /**
   * Matches one to three digits without a leading zero. Avoids a regular expression because
   * policies can have thousands of addresses.
   */
  private static boolean isShortDecimal(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) < '0' || text.charAt(i) > '9') {
        return false;
      }
    }
    return text.length() == 1 || text.length() > 1 && text.length() <= 3 && text.charAt(0) != '0';
  }

  public static boolean isV6(String text) {
    int gap = text.indexOf("::");
    if (text.indexOf(':') < 0 || gap >= 0 && text.indexOf("::", gap + 1) >= 0) {
      return false;
    }
    int parts = 0;
    String[] halves =
        gap < 0
            ? new String[] {text}
            : new String[] {text.substring(0, gap), text.substring(gap + 2)};
    for (int i = 0; i < halves.length; i++) {
      int count = countGroups(halves[i], i == halves.length - 1);
      if (count < 0) {
        return false;
      }
      parts += count;
    }
    return gap < 0 ? parts == IPV6_GROUPS : parts < IPV6_GROUPS;
  }

  /**
   * Returns the number of 16-bit groups, or -1 if the text is invalid. The end of an address may be
   * in IPv4 notation.
   */
  private static int countGroups(String text, boolean end) {
    if (text.isEmpty()) {
      return 0;
    }
    String[] parts = text.split(":", -1);
    int count = 0;
    for (int i = 0; i < parts.length; i++) {
      if (end && i == parts.length - 1 && isV4(parts[i])) {
        count += 2;
      } else if (HEX_GROUP.matcher(parts[i]).matches()) {
        count++;
      } else {
        return -1;
      }
    }
    return count;
  }

  /** Formats an address in canonical form (RFC 5952). */
  public static String text(InetAddress address) {
    return address instanceof Inet6Address ? v6(address.getAddress()) : address.getHostAddress();
  }

  /** Returns the canonical form of an IPv6 address, and any other text unchanged. */
  public static String canonical(String text) {
    return isV6(text) ? text(InetAddress.ofLiteral(text)) : text;
  }

  /** Formats a numeric address in canonical form. */
  public static String text(BigInteger number, IpFamily family) {
    byte[] bytes = new byte[family.bits() / 8];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = number.shiftRight(family.bits() - 8 * (i + 1)).byteValue();
    }
    try {
      // Avoid InetAddress.getByAddress() for IPv6: it converts IPv4-mapped addresses to IPv4.
      return family == IpFamily.IPV6 ? v6(bytes) : InetAddress.getByAddress(bytes).getHostAddress();
    } catch (UnknownHostException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  private static String v6(byte[] bytes) {
    List<String> parts = new ArrayList<>();
    for (int i = 0; i < bytes.length; i += 2) {
      parts.add(Integer.toHexString((bytes[i] & 0xff) << 8 | bytes[i + 1] & 0xff));
    }
    int from = 0;
    int longest = 1;
    for (int i = 0; i < parts.size(); i++) {
      int end = i;
      while (end < parts.size() && parts.get(end).equals("0")) {
        end++;
      }
      if (end - i > longest) {
        from = i;
        longest = end - i;
      }
    }
    return longest == 1
        ? String.join(":", parts)
        : String.join(":", parts.subList(0, from))
            + "::"
            + String.join(":", parts.subList(from + longest, parts.size()));
  }

  /** Joins a host and port as in a URL, with brackets around an IPv6 address. */
  public static String withPort(String host, long port) {
    return inUrl(host) + ":" + port;
  }

  /** Formats a host for use in a URL, with brackets around an IPv6 address. */
  public static String inUrl(String host) {
    return host.indexOf(':') < 0 ? host : "[" + host + "]";
  }

  /** Returns Kubernetes' error messages if the text is not an IP address in canonical form. */
  public static List<String> problems(String text) {
    if (!isAddress(text)) {
      return List.of("must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)");
    }
    InetAddress address = InetAddress.ofLiteral(text);
    if (address instanceof Inet4Address && text.contains(":")) {
      return List.of("must not be an IPv4-mapped IPv6 address");
    }
    String canonical = text(address);
    return canonical.equals(text)
        ? List.of()
        : List.of("must be in canonical form (\"" + canonical + "\")");
  }

  /** Returns whether the text is a CIDR: an address, a slash and a prefix length. */
  public static boolean isCidr(String text) {
    int slash = text.indexOf('/');
    if (slash < 0) {
      return false;
    }
    String address = text.substring(0, slash);
    String bits = text.substring(slash + 1);
    if (!isShortDecimal(bits)) {
      return false;
    }
    int count = Integer.parseInt(bits);
    return isV4(address) ? count <= 32 : isV6(address) && count <= 128;
  }

  /** Returns whether the first CIDR is a strict subset of the second. Both must be valid. */
  public static boolean isStrictlyWithin(String cidr, String other) {
    return isWithin(cidr, other) && !isWithin(other, cidr);
  }

  /** Returns whether the first CIDR is contained in or equal to the second. Both must be valid. */
  public static boolean isWithin(String cidr, String other) {
    return Cidr.parseValid(other).contains(Cidr.parseValid(cidr));
  }

  /** Converts an address, which must be valid, to a number. */
  public static BigInteger number(String address) {
    if (isV4(address)) {
      long number = 0;
      for (String part : address.split("\\.", -1)) {
        number = number << 8 | Integer.parseInt(part);
      }
      return BigInteger.valueOf(number);
    }
    int gap = address.indexOf("::");
    String head = gap < 0 ? address : address.substring(0, gap);
    String tail = gap < 0 ? "" : address.substring(gap + 2);
    int explicitGroups = countGroups(head, gap < 0) + countGroups(tail, true);
    BigInteger number = append(BigInteger.ZERO, head);
    return append(number.shiftLeft(16 * (IPV6_GROUPS - explicitGroups)), tail);
  }

  private static BigInteger append(BigInteger number, String text) {
    BigInteger result = number;
    for (String part : text.isEmpty() ? new String[0] : text.split(":", -1)) {
      result =
          isV4(part)
              ? result.shiftLeft(32).or(number(part))
              : result.shiftLeft(16).or(new BigInteger(part, 16));
    }
    return result;
  }
}
