package kontiki.node.gateway.route;

import java.math.BigInteger;
import java.net.InetAddress;
import java.util.List;
import kontiki.orchestrator.api.value.IpAddresses;

/**
 * A CIDR.
 *
 * @param network the bits of the prefix
 * @param addressBits 32 or 128
 */
public record CidrBlock(BigInteger network, int prefixBits, int addressBits) {
  /** Parses a CIDR or a single address, or throws IllegalArgumentException if it is neither. */
  public static CidrBlock parse(String text) {
    int bits = text.indexOf(':') < 0 ? 32 : 128;
    String cidr = text.indexOf('/') < 0 ? text + "/" + bits : text;
    if (!IpAddresses.isCidr(cidr)) {
      throw new IllegalArgumentException(
          "each entry must be an IP address or a CIDR such as 10.0.0.0/8");
    }
    int slash = cidr.indexOf('/');
    int prefix = Integer.parseInt(cidr.substring(slash + 1));
    return new CidrBlock(
        IpAddresses.number(cidr.substring(0, slash)).shiftRight(bits - prefix), prefix, bits);
  }

  public static boolean anyContains(List<CidrBlock> cidrs, InetAddress address) {
    byte[] bytes = address.getAddress();
    BigInteger number = new BigInteger(1, bytes);
    return cidrs.stream()
        .anyMatch(block ->
            block.addressBits == bytes.length * 8
                && number.shiftRight(block.addressBits - block.prefixBits).equals(block.network));
  }
}
