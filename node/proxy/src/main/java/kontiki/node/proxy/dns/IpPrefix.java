package kontiki.node.proxy.dns;

import java.net.InetAddress;

/** An IP prefix, such as {@code 10.96.0.0/16}. */
public record IpPrefix(InetAddress start, int prefixLength) {

  public IpPrefix {
    if (prefixLength < 0 || prefixLength > start.getAddress().length * Byte.SIZE) {
      throw new IllegalArgumentException(
          "a prefix of " + prefixLength + " bits is too long: " + start);
    }
  }

  /** Parses CIDR notation. */
  public static IpPrefix of(String text) {
    int slash = text.indexOf('/');
    if (slash < 0) {
      throw new IllegalArgumentException("not a CIDR: " + text);
    }
    return new IpPrefix(
        InetAddress.ofLiteral(text.substring(0, slash)),
        Integer.parseInt(text.substring(slash + 1)));
  }

  boolean contains(InetAddress address) {
    byte[] one = start.getAddress();
    byte[] other = address.getAddress();
    if (one.length != other.length) {
      return false;
    }
    for (int bit = 0; bit < prefixLength; bit++) {
      int mask = 0x80 >> bit % Byte.SIZE;
      if (((one[bit / Byte.SIZE] ^ other[bit / Byte.SIZE]) & mask) != 0) {
        return false;
      }
    }
    return true;
  }
}
