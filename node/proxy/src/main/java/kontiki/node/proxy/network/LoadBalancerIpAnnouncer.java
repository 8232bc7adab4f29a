package kontiki.node.proxy.network;

import java.io.IOException;
import java.net.InetAddress;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import kontiki.base.platform.AddressAnnouncer;
import kontiki.node.proxy.program.NetworkNamespaceCommandRunner;
import kontiki.orchestrator.api.value.IpFamily;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assigns load balancer IPs to the node, so that it attracts their traffic; the Service rules then
 * forward it to pods. IPv4 addresses go on loopback, because Linux responds to ARP for any local
 * address. Neighbor discovery covers only the receiving interface, so IPv6 addresses go on the
 * node's interface, and are deprecated so that they are never used as a source. Not thread-safe.
 */
public final class LoadBalancerIpAnnouncer {
  /** Marks the IPv4 addresses that Kontiki manages. */
  static final String LABEL = "lo:balancer";

  /** Marks the IPv6 addresses, which cannot have labels. */
  static final String METRIC = "7575";

  private static final Logger LOG = LoggerFactory.getLogger(LoadBalancerIpAnnouncer.class);

  private final NetworkNamespaceCommandRunner ip;
  private final AddressAnnouncer neighbors;
  private final String nodeAddress;

  /**
   * @param nodeAddress the node's IP, which identifies the interface to announce on
   */
  public LoadBalancerIpAnnouncer(NetworkNamespaceCommandRunner node, String nodeAddress) {
    this.ip = new NetworkNamespaceCommandRunner(node.command("ip"));
    this.neighbors = new AddressAnnouncer(node.commandPrefix());
    this.nodeAddress = nodeAddress;
  }

  /**
   * Announces exactly these addresses. One that cannot be announced is removed again, so that the
   * next call repeats the attempt.
   *
   * @throws IOException if an address failed; the others are still applied
   */
  public void apply(SortedSet<String> desired) throws IOException {
    SortedMap<String, String> current = listAddresses();
    for (Map.Entry<String, String> held : current.entrySet()) {
      if (!desired.contains(held.getKey())) {
        delete(held.getKey(), held.getValue());
        LOG.info("withdrew load balancer IP: address={}", held.getKey());
      }
    }
    IOException failure = null;
    for (String address : desired) {
      try {
        if (!current.containsKey(address)) {
          add(address);
        }
      } catch (IOException e) {
        failure =
            new IOException(
                "cannot announce the load balancer IP " + address + ": " + e.getMessage(), e);
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  /**
   * Skips duplicate address detection, which would fail while the previous node has the address.
   */
  private void add(String address) throws IOException {
    String link = nodeInterface();
    boolean isIpv4 = IpFamily.of(address) == IpFamily.IPV4;
    if (isIpv4) {
      ip.run("addr", "add", address + "/32", "dev", "lo", "label", LABEL);
    } else {
      ip.run(
          "addr",
          "add",
          address + "/128",
          "dev",
          link,
          "metric",
          METRIC,
          "nodad",
          "preferred_lft",
          "0");
    }
    try {
      neighbors.announce(InetAddress.ofLiteral(address), link);
    } catch (IOException e) {
      delete(address, isIpv4 ? "lo" : link);
      throw e;
    }
    LOG.info("announcing load balancer IP: address={}", address);
  }

  private void delete(String address, String link) throws IOException {
    ip.run("addr", "del", address + "/" + IpFamily.of(address).bits(), "dev", link);
  }

  /** Withdraws all addresses. */
  public void remove() throws IOException {
    apply(new TreeSet<>());
  }

  /** Returns the interface of each managed address. */
  private SortedMap<String, String> listAddresses() throws IOException {
    SortedMap<String, String> interfaces = new TreeMap<>();
    for (IpFamily family : NetworkNamespaceCommandRunner.families()) {
      String mark = family == IpFamily.IPV4 ? LABEL : METRIC;
      for (String line :
          ip.run(IpOutputParser.familyFlag(family), "-o", "addr", "show").lines().toList()) {
        // 1: lo    inet 10.200.0.128/32 scope global lo:balancer
        // 2: eth0  inet6 fd00:10:200::80/128 metric 7575 scope global deprecated
        if (IpOutputParser.has(line.replace("\\", ""), mark)) {
          String[] words = line.strip().split("\\s+");
          interfaces.put(words[3].replaceAll("/.*", ""), words[1]);
        }
      }
    }
    return interfaces;
  }

  /** Returns the interface that has the node's IP. */
  private String nodeInterface() throws IOException {
    String[] words = ip.run("-o", "addr", "show", "to", nodeAddress).strip().split("\\s+");
    if (words.length < 2) {
      throw new IOException("no interface has the node's address " + nodeAddress);
    }
    return words[1];
  }
}
