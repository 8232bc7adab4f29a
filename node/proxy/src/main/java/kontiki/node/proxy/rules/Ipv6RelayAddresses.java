package kontiki.node.proxy.rules;

import static kontiki.orchestrator.objects.network.IpAddressParser.RELAY_CIDR;

import java.io.IOException;
import java.math.BigInteger;
import kontiki.node.proxy.program.NetworkNamespaceCommandRunner;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.api.value.Sha256;

/**
 * Manages the node-local IPv6 addresses of IPVS virtual servers and userspace relays. They take the
 * place of 127.0.0.0/8, because IPv6 has only one loopback address and no route_localnet. {@link
 * NftBaseRules} drops direct connections to them. Not thread-safe.
 */
public final class Ipv6RelayAddresses {
  /** The address of userspace relays. A socket can bind only to an address of an interface. */
  public static final String LISTEN_ADDRESS = RELAY_CIDR.addressAt(BigInteger.ONE);

  private static final int KEPT_BITS = 16;

  private final NetworkNamespaceCommandRunner node;
  private final boolean hasIpv6;
  private boolean isApplied;

  /** Creates the manager for a cluster with or without IPv6. */
  public Ipv6RelayAddresses(NetworkNamespaceCommandRunner node, boolean hasIpv6) {
    this.node = node;
    this.hasIpv6 = hasIpv6;
  }

  /**
   * Returns the address of a virtual server: the prefix, a 64-bit hash, and the last group of the
   * ClusterIP. The hash separates ServiceCIDRs, and is the same after a restart.
   */
  static String virtualIp(String clusterIp, boolean isLocal) {
    BigInteger number = IpAddresses.number(clusterIp);
    BigInteger upper = number.shiftRight(KEPT_BITS);
    BigInteger hash = new BigInteger(1, Sha256.of(upper + "/" + isLocal), 0, Long.BYTES);
    BigInteger lastGroup = number.subtract(upper.shiftLeft(KEPT_BITS));
    return RELAY_CIDR.addressAt(hash.shiftLeft(KEPT_BITS).or(lastGroup));
  }

  /** On the first call, adds the addresses, or removes them if the cluster has no IPv6. */
  public void apply() throws IOException {
    if (!isApplied) {
      if (hasIpv6) {
        verify();
      } else {
        remove();
      }
      isApplied = true;
    }
  }

  /** Restores the addresses if they were removed externally. */
  public void verify() throws IOException {
    if (hasIpv6) {
      // The kernel avoids a deprecated address as the source of the node's own connections.
      String commands =
          """
          route replace local %s dev lo
          addr replace %s/128 dev lo nodad noprefixroute preferred_lft 0
          """;
      node.runWithInput(commands.formatted(RELAY_CIDR, LISTEN_ADDRESS), "ip", "-batch", "-");
    }
  }

  /** Removes the addresses, including those of an earlier process. */
  public void remove() throws IOException {
    isApplied = false;
    if (NetworkNamespaceCommandRunner.families().contains(IpFamily.IPV6)) {
      String commands =
          """
          addr flush dev lo to %1$s
          route flush table all exact %1$s
          """;
      node.runWithInput(commands.formatted(RELAY_CIDR), "ip", "-6", "-batch", "-");
    }
  }
}
