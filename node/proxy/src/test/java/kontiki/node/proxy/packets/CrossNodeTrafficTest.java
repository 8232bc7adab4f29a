package kontiki.node.proxy.packets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import kontiki.node.proxy.network.CniConfigFiles;
import kontiki.node.proxy.network.PodNetwork;
import kontiki.node.proxy.network.PodNetworkMode;
import kontiki.node.proxy.network.PodNetworkPlan;
import kontiki.node.proxy.network.PodNetworkPlan.LocalNode;
import kontiki.node.proxy.network.PodNetworkPlan.NodeNetwork;
import kontiki.node.proxy.network.WireGuardKeys;
import kontiki.node.proxy.packets.PacketCapture.Packet;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.SignedText;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Inspects the packets between two nodes in each pod network mode. */
@Tag("long")
class CrossNodeTrafficTest {
  private static final String SECRET = "what one pod tells another";
  private static final String LAST = "this is all";
  private static final int TIMEOUT_MILLIS = 10_000;

  @TempDir private Path dir;

  /** The published key annotations, by node name. */
  private final Map<String, String> annotations = new HashMap<>();

  private PkiDirectory pki;

  @BeforeAll
  static void check() {
    assumeTrue(NetworkLab.isSupported(), "needs root, nft, nsenter and conntrack");
    assumeTrue(Files.exists(Path.of("/usr/bin/tcpdump")), "needs tcpdump");
  }

  @BeforeEach
  void certificates() {
    pki = certificates("pki");
  }

  private PkiDirectory certificates(String name) {
    ClusterPlan plan =
        ClusterPlan.of(
            List.of(),
            List.of(
                new ClusterPlan.NodePlan("n1", List.of()),
                new ClusterPlan.NodePlan("n2", List.of())),
            List.of());
    return PkiDirectory.create(
        dir.resolve(name), plan, Set.of(CertificateSet.NODE), InstantSource.system());
  }

  private PodNetwork network(TwoNodeNetwork lab, int number) {
    String name = "n" + number;
    WireGuardKeys keys =
        new WireGuardKeys(
            new WireGuardKeys.Identity(
                pki.certificate(CertificateSet.NODE, name),
                pki.key(CertificateSet.NODE, name),
                pki.caCertificate(CertificateSet.NODE)),
            annotation -> annotations.put(name, annotation),
            InstantSource.system());
    return new PodNetwork(
        lab.node(number),
        new CniConfigFiles(dir.resolve("cni" + number), dir.resolve("net.d" + number)),
        dir.resolve("ipam" + number),
        keys);
  }

  /** Pods are dual-stack, and the nodes reach each other over one IP family. */
  private PodNetworkPlan plan(TwoNodeNetwork lab, int number, PodNetworkMode mode, IpFamily outer) {
    List<NodeNetwork> nodes = new ArrayList<>();
    for (int each = 1; each <= 2; each++) {
      String address = lab.addresses.get(each - 1);
      nodes.add(
          new NodeNetwork(
              "n" + each,
              List.of("10.244." + each + ".0/24", "fd00:10:244:" + each + "::/64"),
              List.of(address, NetworkLab.ipv6Of(address)),
              annotations.getOrDefault("n" + each, "")));
    }
    String own = lab.addresses.get(number - 1);
    return PodNetworkPlan.of(
        mode,
        nodes,
        new LocalNode(
            "n" + number,
            outer == IpFamily.IPV4 ? own : NetworkLab.ipv6Of(own),
            List.of("10.244.0.0/16", "fd00:10:244::/56")));
  }

  private PodNetworkPlan plan(TwoNodeNetwork lab, int number, PodNetworkMode mode) {
    List<NodeNetwork> nodes = new ArrayList<>();
    for (int each = 1; each <= 2; each++) {
      nodes.add(
          new NodeNetwork(
              "n" + each,
              List.of("10.244." + each + ".0/24"),
              List.of(lab.addresses.get(each - 1)),
              annotations.getOrDefault("n" + each, "")));
    }
    return PodNetworkPlan.of(
        mode,
        nodes,
        new LocalNode("n" + number, lab.addresses.get(number - 1), List.of("10.244.0.0/16")));
  }

  private void apply(TwoNodeNetwork lab, PodNetworkMode mode) throws IOException {
    for (int number = 1; number <= 2; number++) {
      network(lab, number).apply(plan(lab, number, mode), Optional.empty(), true);
    }
  }

  /**
   * Sends a request from one pod to the other, and returns the packets captured on the first node's
   * interface.
   */
  private static List<Packet> exchange(TwoNodeNetwork lab) throws Exception {
    try (PacketCapture capture = new PacketCapture(lab.nodes.getFirst(), "eth0")) {
      assertThat(lab.tcp(lab.pods.getFirst(), TwoNodeNetwork.podAddress(2), 8080, TIMEOUT_MILLIS))
          .as("the pod's source address is preserved")
          .isEqualTo(SECRET + " 10.244.1.2");
      DatagramChannel last = lab.udp(lab.nodes.getFirst(), lab.addresses.get(1), 9);
      last.write(ByteBuffer.wrap(LAST.getBytes(StandardCharsets.UTF_8)));
      return capture.until(LAST);
    }
  }

  private static void serve(TwoNodeNetwork lab) throws Exception {
    lab.serveTcp(lab.pods.get(1), SECRET, TwoNodeNetwork.podAddress(2), 8080);
  }

  @Test
  void routesModeDoesNotEncapsulate() throws Exception {
    try (TwoNodeNetwork lab = new TwoNodeNetwork(false)) {
      serve(lab);
      apply(lab, PodNetworkMode.ROUTES);
      List<Packet> packets = exchange(lab);
      assertThat(packets)
          .anyMatch(packet -> packet.source().equals("10.244.1.2"))
          .anyMatch(packet -> packet.source().equals("10.244.2.2") && packet.has(SECRET))
          .allMatch(packet -> packet.udpPort() == 0);
    }
  }

  @Test
  void vxlanReachesNodesBehindRouter() throws Exception {
    try (TwoNodeNetwork lab = new TwoNodeNetwork(true)) {
      serve(lab);
      assertThatThrownBy(() -> apply(lab, PodNetworkMode.ROUTES))
          .hasMessageContaining("10.244.2.0/24")
          .hasMessageContaining("--pod-network vxlan");
      apply(lab, PodNetworkMode.VXLAN);
      List<Packet> packets = exchange(lab);
      assertThat(packets)
          .anyMatch(packet -> packet.has(SECRET))
          .allMatch(packet -> packet.udpPort() == 8472 && packet.source().startsWith("10.201."));
      assertThat(lab.tcp(lab.nodes.getFirst(), TwoNodeNetwork.podAddress(2), 8080, TIMEOUT_MILLIS))
          .as("traffic from the node also uses the tunnel")
          .isEqualTo(SECRET + " 10.244.1.0");
      assertThat(Files.readString(dir.resolve("cni1/10-kontiki.conflist")))
          .contains("\"mtu\": 1450");
    }
  }

  /** A node accepts the payload of a VXLAN packet regardless of its source address. */
  @Test
  void podCannotInjectPacketsIntoTunnel() throws Exception {
    try (TwoNodeNetwork lab = new TwoNodeNetwork(false)) {
      apply(lab, PodNetworkMode.VXLAN);
      // The VXLAN header of network 75, an Ethernet header for IPv4, and a text in place of a
      // packet.
      byte[] headers = HexFormat.of().parseHex("0800000000004b00" + "ffffffffffff0200000000010800");
      byte[] text = SECRET.repeat(4).getBytes(StandardCharsets.UTF_8);
      byte[] packet =
          ByteBuffer.allocate(headers.length + text.length).put(headers).put(text).array();
      try (PacketCapture capture = new PacketCapture(lab.nodes.get(1), "kontiki-vxlan")) {
        lab.udp(lab.pods.get(0), lab.addresses.get(1), 8472).write(ByteBuffer.wrap(packet));
        lab.udp(lab.pods.get(1), lab.addresses.get(1), 8472).write(ByteBuffer.wrap(packet));
        lab.udp(lab.pods.get(0), TwoNodeNetwork.podAddress(2), 9)
            .write(ByteBuffer.wrap(LAST.getBytes(StandardCharsets.UTF_8)));
        assertThat(capture.until(LAST)).noneMatch(one -> one.has(SECRET));
      }
    }
  }

  @Test
  void encryptedModeHidesPayload() throws Exception {
    assumeTrue(Files.exists(Path.of("/usr/bin/wg")), "needs wireguard-tools");
    try (TwoNodeNetwork lab = new TwoNodeNetwork(true)) {
      serve(lab);
      apply(lab, PodNetworkMode.ENCRYPTED);
      assertThat(annotations).as("each node publishes its key").containsOnlyKeys("n1", "n2");
      apply(lab, PodNetworkMode.ENCRYPTED);
      Map<String, String> reported = Map.copyOf(annotations);
      List<Packet> packets = exchange(lab);
      assertThat(packets)
          .hasSizeGreaterThan(4)
          .noneMatch(packet -> packet.has(SECRET))
          .allMatch(packet -> packet.udpPort() == 51820 && packet.source().startsWith("10.201."));
      assertThat(lab.tcp(lab.nodes.getFirst(), TwoNodeNetwork.podAddress(2), 8080, TIMEOUT_MILLIS))
          .isEqualTo(SECRET + " 10.244.1.0");
      apply(lab, PodNetworkMode.ENCRYPTED);
      assertThat(annotations).as("the keys are unchanged").isEqualTo(reported);

      apply(lab, PodNetworkMode.VXLAN);
      assertThat(lab.leftovers(1))
          .noneMatch(line -> line.matches(".*(kontiki[0-9a-f]{8}|tunnel).*"));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "ROUTES, IPV4",
    "VXLAN, IPV4",
    "VXLAN, IPV6",
    "ENCRYPTED, IPV4",
    "ENCRYPTED, IPV6",
  })
  void bothPodFamiliesUseSameBackend(PodNetworkMode mode, IpFamily outer) throws Exception {
    assumeTrue(NetworkLab.IS_DUAL_STACK, "needs IPv6");
    assumeTrue(Files.exists(Path.of("/usr/bin/wg")), "needs wireguard-tools");
    try (TwoNodeNetwork lab = new TwoNodeNetwork(mode != PodNetworkMode.ROUTES)) {
      List<String> pods =
          List.of(TwoNodeNetwork.podAddress(2), NetworkLab.ipv6Of(TwoNodeNetwork.podAddress(2)));
      for (String pod : pods) {
        lab.serveTcp(lab.pods.get(1), SECRET, pod, 8080);
      }
      // Keys are known from the second apply on, and a repeated apply must accept the existing
      // state.
      for (int round = 1; round <= 3; round++) {
        for (int number = 1; number <= 2; number++) {
          network(lab, number).apply(plan(lab, number, mode, outer), Optional.empty(), true);
        }
      }
      for (String pod : pods) {
        String here = pod.replace("244:2:", "244:1:").replace("244.2.", "244.1.");
        assertThat(lab.tcp(lab.pods.getFirst(), pod, 8080, TIMEOUT_MILLIS))
            .isEqualTo(SECRET + " " + here);
        if (mode != PodNetworkMode.ROUTES) {
          assertThat(lab.tcp(lab.nodes.getFirst(), pod, 8080, TIMEOUT_MILLIS))
              .as("traffic from the node also uses the tunnel")
              .startsWith(SECRET + " " + here.substring(0, here.length() - 1));
        }
      }
      PodNetwork.remove(lab.node(1));
      assertThat(lab.leftovers(1))
          .noneMatch(line -> line.contains("kontiki") || line.contains("proto 75"));
    }
  }

  @Test
  void sendsNothingToNodeWithUnverifiedKey() throws Exception {
    assumeTrue(Files.exists(Path.of("/usr/bin/wg")), "needs wireguard-tools");
    try (TwoNodeNetwork lab = new TwoNodeNetwork(false)) {
      serve(lab);
      apply(lab, PodNetworkMode.ROUTES);
      exchange(lab);
      apply(lab, PodNetworkMode.ENCRYPTED);
      String proven = annotations.getOrDefault("n2", "");
      String foreign =
          SignedText.sign(
              "wireguard key of node n2: " + proven.split(" ")[0],
              certificates("other").certificate(CertificateSet.NODE, "n2"),
              dir.resolve("other/node/n2.key"));
      for (String forged :
          List.of(
              proven.split(" ")[0],
              proven.split(" ")[0] + " " + foreign,
              annotations.getOrDefault("n1", ""))) {
        annotations.put("n2", forged);
        network(lab, 1).apply(plan(lab, 1, PodNetworkMode.ENCRYPTED), Optional.empty(), true);
        try (PacketCapture capture = new PacketCapture(lab.nodes.getFirst(), "eth0")) {
          assertThatThrownBy(() -> lab.tcp(lab.pods.getFirst(), TwoNodeNetwork.podAddress(2), 8080))
              .isInstanceOf(IOException.class);
          DatagramChannel last = lab.udp(lab.nodes.getFirst(), lab.addresses.get(1), 9);
          last.write(ByteBuffer.wrap(LAST.getBytes(StandardCharsets.UTF_8)));
          assertThat(capture.until(LAST)).isEmpty();
        }
      }
    }
  }

  @Test
  void modeChangeRemovesPreviousState() throws Exception {
    try (TwoNodeNetwork lab = new TwoNodeNetwork(false)) {
      serve(lab);
      apply(lab, PodNetworkMode.ROUTES);
      List<String> routed = lab.leftovers(1);
      apply(lab, PodNetworkMode.VXLAN);
      List<String> wrapped = lab.leftovers(1);
      assertThat(wrapped).anyMatch(line -> line.contains("kontiki-vxlan"));
      apply(lab, PodNetworkMode.ROUTES);
      assertThat(lab.leftovers(1)).isEqualTo(routed);

      // Simulates a crash after the interface was created, but before any route was changed.
      lab.node(1)
          .run(
              "ip", "link", "add", "kontiki-vxlan", "type", "vxlan", "id", "75", "dstport", "8472");
      apply(lab, PodNetworkMode.ROUTES);
      assertThat(lab.leftovers(1)).isEqualTo(routed);
      lab.node(1)
          .run(
              "ip", "link", "add", "kontiki-vxlan", "type", "vxlan", "id", "75", "dstport", "8472");
      apply(lab, PodNetworkMode.VXLAN);
      assertThat(lab.leftovers(1)).isEqualTo(wrapped);
      assertThat(exchange(lab)).anyMatch(packet -> packet.udpPort() == 8472);

      PodNetwork.remove(lab.node(1));
      assertThat(lab.leftovers(1))
          .noneMatch(line -> line.contains("kontiki") || line.contains("proto 75"));
    }
  }

  @Test
  void signsKeyAgainAfterCertificateRenewal() throws Exception {
    assumeTrue(Files.exists(Path.of("/usr/bin/wg")), "needs wireguard-tools");
    try (TwoNodeNetwork lab = new TwoNodeNetwork(false)) {
      PodNetwork network = network(lab, 1);
      network.apply(plan(lab, 1, PodNetworkMode.ENCRYPTED), Optional.empty(), true);
      PodNetworkPlan settled = plan(lab, 1, PodNetworkMode.ENCRYPTED);
      network.apply(settled, Optional.empty(), true);
      PkiDirectory next = certificates("next");
      Path certificate = pki.certificate(CertificateSet.NODE, "n1");
      Files.write(certificate, Files.readAllBytes(next.certificate(CertificateSet.NODE, "n1")));
      Files.write(
          pki.key(CertificateSet.NODE, "n1"),
          Files.readAllBytes(next.key(CertificateSet.NODE, "n1")));
      network.apply(settled, Optional.empty(), true);
      assertThat(annotations.get("n1")).contains(SignedText.signaturePrefix(certificate));
    }
  }
}
