package kontiki.node.proxy.network;

import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import kontiki.base.process.CommandRunner;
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
  private final String nodeAddress;

  /**
   * Creates an announcer for the network namespace in which the commands run.
   *
   * @param ip the command, such as {@code ip}
   * @param nodeAddress the node's IP, which identifies the interface to announce on
   */
  public LoadBalancerIpAnnouncer(List<String> ip, String nodeAddress) {
    this.ip = new NetworkNamespaceCommandRunner(ip);
    this.nodeAddress = nodeAddress;
  }

  /** Announces exactly these addresses. */
  public void apply(SortedSet<String> desired) throws IOException {
    SortedMap<String, String> current = listAddresses();
    for (String address : desired) {
      if (!current.containsKey(address)) {
        if (IpFamily.of(address) == IpFamily.IPV4) {
          ip.run("addr", "add", address + "/32", "dev", "lo", "label", LABEL);
          sendGratuitousArp(address);
        } else {
          addIpv6(address);
        }
        LOG.info("announcing load balancer IP: address={}", address);
      }
    }
    for (String address : current.keySet()) {
      if (!desired.contains(address)) {
        String cidr = address + "/" + IpFamily.of(address).bits();
        ip.run("addr", "del", cidr, "dev", current.getOrDefault(address, ""));
        LOG.info("withdrew load balancer IP: address={}", address);
      }
    }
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

  /**
   * Skips duplicate address detection, since no other host has the address. The kernel notifies
   * neighbors if it is configured to.
   */
  private void addIpv6(String address) throws IOException {
    ip.run(
        "addr",
        "add",
        address + "/128",
        "dev",
        nodeInterface(),
        "metric",
        METRIC,
        "nodad",
        "preferred_lft",
        "0");
  }

  /** Returns the interface that has the node's IP. */
  private String nodeInterface() throws IOException {
    String[] words = ip.run("-o", "addr", "show", "to", nodeAddress).strip().split("\\s+");
    if (words.length < 2) {
      throw new IOException("no interface has the node's address " + nodeAddress);
    }
    return words[1];
  }

  /** Without this, neighbors with a cached ARP entry keep sending to the previous node. */
  private void sendGratuitousArp(String address) throws IOException {
    CommandRunner.Result result =
        CommandRunner.tryRun(
            "",
            List.of(
                "busybox", "arping", "-U", "-c", "1", "-w", "1", "-I", nodeInterface(), address));
    if (!result.isSuccess()) {
      LOG.debug("gratuitous ARP failed: address={} reason={}", address, result.lastLine());
    }
  }
}
