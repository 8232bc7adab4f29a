package kontiki.node.proxy.packets;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kontiki.base.process.CommandRunner;
import kontiki.node.proxy.network.PodSourceFilter;
import kontiki.node.proxy.program.NetworkNamespaceCommandRunner;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends raw frames from one pod, and checks which of them reach its neighbor. */
class PodSourcePacketTest {
  private static final String OWN = "10.244.1.2";
  private static final String NEIGHBOR = "10.244.1.3";
  private static final String BRIDGE = "10.244.1.1";
  private static final String OWN_MAC = "02:00:00:00:00:02";
  private static final String NEIGHBOR_MAC = "02:00:00:00:00:03";

  /**
   * Sends each argument as a frame from the first namespace, and prints the frames that arrive in
   * the second, up to the last. On one CPU, frames arrive in order.
   */
  private static final String EXCHANGE =
      """
      import ctypes, os, socket, sys
      os.sched_setaffinity(0, {min(os.sched_getaffinity(0))})
      def open_in(name):
          assert ctypes.CDLL(None).setns(os.open('/run/netns/' + name, os.O_RDONLY), 0) == 0
          one = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3))
          one.bind(('eth0', 0))
          one.settimeout(30)
          return one
      sender, receiver = map(open_in, sys.argv[1:3])
      for frame in sys.argv[3:]:
          sender.send(bytes.fromhex(frame))
      frame = ''
      while frame != sys.argv[-1]:
          frame = receiver.recv(2000).hex()
          print(frame)
      """;

  @TempDir Path results;
  private final Map<String, String> frames = new LinkedHashMap<>();
  private NetworkLab lab;
  private PodSourceFilter filter;

  @BeforeEach
  void build() throws IOException {
    assumeTrue(NetworkLab.isSupported(), "needs root, nft, nsenter and conntrack");
    assumeTrue(Files.isExecutable(Path.of("/usr/bin/python3")), "python3 is not installed");
    lab = new NetworkLab();
    filter = new PodSourceFilter(new NetworkNamespaceCommandRunner(lab.nodeCommand()), results);
    // The test's frames have no checksums, and only the filter may drop them.
    CommandRunner.run(
        lab.nodeCommand(
                "sysctl",
                "-qw",
                "net.bridge.bridge-nf-call-iptables=0",
                "net.bridge.bridge-nf-call-ip6tables=0")
            .toArray(String[]::new));
    NetworkLab.run("ip -n " + lab.podA + " link set eth0 address " + OWN_MAC);
    NetworkLab.run("ip -n " + lab.podB + " link set eth0 address " + NEIGHBOR_MAC);
    add("own IPv4", OWN_MAC, ipv4(OWN));
    add("own IPv6", OWN_MAC, advertisement(OWN, OWN));
    add("own ARP", OWN_MAC, arp(OWN));
    add("unused MAC", "02:00:00:00:00:09", ipv4(OWN));
    add("neighbor's IPv4", OWN_MAC, ipv4(NEIGHBOR));
    add("neighbor's IPv6", OWN_MAC, advertisement(NEIGHBOR, OWN));
    add("neighbor's ARP", OWN_MAC, arp(NEIGHBOR));
    add("neighbor's MAC", NEIGHBOR_MAC, ipv4(OWN));
    add("remote IPv4", OWN_MAC, ipv4(NetworkLab.REMOTE_POD));
    add("bridge's ARP", OWN_MAC, arp(BRIDGE));
    add("bridge's advertisement", OWN_MAC, advertisement(OWN, BRIDGE));
    add("VLAN 0", OWN_MAC, "81000000" + ipv4(OWN));
    add("own last", OWN_MAC, ipv4(OWN));
  }

  @AfterEach
  void close() throws IOException {
    if (lab != null) {
      lab.close();
    }
  }

  @Test
  void podSendsOnlyFromItsOwnAddresses() throws Exception {
    store(lab.podA, OWN_MAC, OWN);
    store(lab.podB, NEIGHBOR_MAC, NEIGHBOR);
    filter.apply(false);
    assertThat(delivered())
        .containsExactly("own IPv4", "own IPv6", "own ARP", "unused MAC", "own last");

    lab.serveTcp(lab.podB, "b", NEIGHBOR, 80);
    assertThat(lab.tcp(lab.podA, NEIGHBOR, 80, ReachabilityMatrix.ALLOWED_MILLIS))
        .isEqualTo("b " + OWN);

    filter.remove();
    assertThat(delivered()).containsExactlyElementsOf(frames.keySet());
  }

  @Test
  void newPodCannotUseTheAddressesOfOtherPods() throws IOException {
    store(lab.podB, NEIGHBOR_MAC, NEIGHBOR);
    // Another node of this host has the same address, and the runtime is still writing a file.
    store("elsewhere", OWN_MAC, OWN);
    Files.writeString(results.resolve(lab.podA), "{\"kind\": ");
    filter.apply(false);
    assertThat(delivered())
        .contains("own IPv4", "own IPv6", "own ARP", "remote IPv4")
        .noneMatch(name -> name.startsWith("neighbor's"));

    store(lab.podA, OWN_MAC, OWN);
    filter.apply(false);
    assertThat(delivered()).doesNotContain("remote IPv4");
  }

  @Test
  void restoresRulesThatAnotherProgramDeleted() throws IOException {
    store(lab.podA, OWN_MAC, OWN);
    filter.apply(true);
    CommandRunner.run(lab.nodeCommand("nft", "flush", "ruleset").toArray(String[]::new));
    filter.apply(true);
    assertThat(delivered()).doesNotContain("remote IPv4");
  }

  /** Writes what containerd stores for a pod, without the configuration and the arguments. */
  private void store(String pod, String mac, String address) throws IOException {
    Files.writeString(
        results.resolve(pod),
        """
        {"kind": "cniCacheV1", "ifName": "eth0", "networkName": "kontiki", "result": {
          "cniVersion": "0.4.0",
          "interfaces": [{"name": "cni0"}, {"name": "v%s"}, {"name": "eth0", "mac": "%s"}],
          "ips": [{"address": "%s/24", "interface": 2}, {"address": "%s/64", "interface": 2}]}}
        """
            .formatted(pod, mac, address, NetworkLab.ipv6Of(address)));
  }

  /** Adds a frame to a MAC address that the bridge does not know, so that every port gets it. */
  private void add(String name, String sourceMac, String content) {
    frames.put(name, "0200000000ff" + sourceMac.replace(":", "") + content + hexText(name));
  }

  private List<String> delivered() throws IOException {
    List<String> command =
        new ArrayList<>(List.of("/usr/bin/python3", "-c", EXCHANGE, lab.podA, lab.podB));
    command.addAll(frames.values());
    String received = CommandRunner.run(command.toArray(String[]::new));
    return frames.keySet().stream().filter(name -> received.contains(hexText(name))).toList();
  }

  private static String ipv4(String source) {
    return "0800" + "450000140000000040fd0000" + hexAddress(source) + hexAddress(NEIGHBOR);
  }

  private static String arp(String sender) {
    String mac = OWN_MAC.replace(":", "");
    return "0806" + "0001080006040002" + mac + hexAddress(sender) + mac + hexAddress(NEIGHBOR);
  }

  /** Returns a neighbor advertisement, with the IPv6 counterparts of two addresses. */
  private static String advertisement(String source, String target) {
    return "86dd"
        + "6000000000183aff"
        + hexAddress(NetworkLab.ipv6Of(source))
        + hexAddress(NetworkLab.ipv6Of(NEIGHBOR))
        + "8800000020000000"
        + hexAddress(NetworkLab.ipv6Of(target));
  }

  private static String hexAddress(String address) {
    return HexFormat.of().formatHex(InetAddress.ofLiteral(address).getAddress());
  }

  private static String hexText(String text) {
    return HexFormat.of().formatHex(text.getBytes(UTF_8));
  }
}
