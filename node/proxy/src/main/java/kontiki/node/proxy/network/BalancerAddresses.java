package kontiki.node.proxy.network;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import kontiki.node.proxy.program.Program;
import kontiki.node.proxy.program.Surroundings;
import kontiki.orchestrator.api.value.IpFamily;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assigns load balancer IPs to the node, so that it attracts their traffic; the Service rules then
 * forward it to pods. IPv4 addresses go on loopback, because Linux responds to ARP for any local
 * address. Neighbor discovery covers only the receiving interface, so IPv6 addresses go on the
 * node's interface, and are deprecated so that they are never used as a source. Not thread-safe.
 */
public final class BalancerAddresses {
  /** Marks the IPv4 addresses that Kontiki manages. */
  static final String LABEL = "lo:balancer";

  /** Marks the IPv6 addresses, which cannot have labels. */
  static final String METRIC = "7575";

  private static final Logger LOG = LoggerFactory.getLogger(BalancerAddresses.class);

  private final List<String> ip;
  private final String nodeAddress;

  /**
   * Creates an announcer for the network namespace in which the commands run.
   *
   * @param ip the command, such as {@code ip}
   * @param nodeAddress the node's IP, which identifies the interface to announce on
   */
  public BalancerAddresses(List<String> ip, String nodeAddress) {
    this.ip = List.copyOf(ip);
    this.nodeAddress = nodeAddress;
  }

  /** Announces exactly these addresses. */
  public void apply(SortedSet<String> wanted) throws IOException {
    SortedMap<String, String> there = present();
    for (String address : wanted) {
      if (!there.containsKey(address)) {
        if (IpFamily.of(address) == IpFamily.IPV4) {
          ip("addr", "add", address + "/32", "dev", "lo", "label", LABEL);
          tellNeighbours(address);
        } else {
          addSilently(address);
        }
        LOG.info("announcing load balancer IP: address={}", address);
      }
    }
    for (String address : there.keySet()) {
      if (!wanted.contains(address)) {
        String whole = address + "/" + IpFamily.of(address).bits();
        ip("addr", "del", whole, "dev", there.getOrDefault(address, ""));
        LOG.info("withdrew load balancer IP: address={}", address);
      }
    }
  }

  /** Withdraws all addresses. */
  public void remove() throws IOException {
    apply(new TreeSet<>());
  }

  /** Returns the interface of each managed address. */
  private SortedMap<String, String> present() throws IOException {
    SortedMap<String, String> present = new TreeMap<>();
    for (IpFamily family : Surroundings.families()) {
      String mark = family == IpFamily.IPV4 ? LABEL : METRIC;
      for (String line : ip(IpWords.family(family), "-o", "addr", "show").lines().toList()) {
        // 1: lo    inet 10.200.0.128/32 scope global lo:balancer
        // 2: eth0  inet6 fd00:10:200::80/128 metric 7575 scope global deprecated
        if (IpWords.has(line.replace("\\", ""), mark)) {
          String[] words = line.strip().split("\\s+");
          present.put(words[3].replaceAll("/.*", ""), words[1]);
        }
      }
    }
    return present;
  }

  /**
   * Skips duplicate address detection, since no other host has the address. The kernel notifies
   * neighbors if it is configured to.
   */
  private void addSilently(String address) throws IOException {
    ip(
        "addr",
        "add",
        address + "/128",
        "dev",
        link(),
        "metric",
        METRIC,
        "nodad",
        "preferred_lft",
        "0");
  }

  /** Returns the interface that has the node's IP. */
  private String link() throws IOException {
    String[] words = ip("-o", "addr", "show", "to", nodeAddress).strip().split("\\s+");
    if (words.length < 2) {
      throw new IOException("no interface has the node's address " + nodeAddress);
    }
    return words[1];
  }

  /** Without this, neighbors with a cached ARP entry keep sending to the previous node. */
  private void tellNeighbours(String address) throws IOException {
    Program.Result told =
        Program.attempt(
            "", List.of("busybox", "arping", "-U", "-c", "1", "-w", "1", "-I", link(), address));
    if (!told.isSuccess()) {
      LOG.debug("gratuitous ARP failed: address={} reason={}", address, told.lastLine());
    }
  }

  private String ip(String... arguments) throws IOException {
    List<String> command = new ArrayList<>(ip);
    command.addAll(List.of(arguments));
    return Program.run(command.toArray(String[]::new));
  }
}
