package kontiki.node.proxy.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.base.process.CommandRunner;
import kontiki.node.proxy.network.PodNetworkPlan.LocalNode;
import kontiki.node.proxy.network.PodNetworkPlan.NodeNetwork;
import kontiki.node.proxy.network.PodNetworkPlan.Peer;
import kontiki.node.proxy.program.NetworkNamespaceCommandRunner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PodNetworkTest {

  private static NodeNetwork node(String name, String range, String address) {
    return new NodeNetwork(
        name,
        Stream.of(range.split(",")).filter(text -> !text.isEmpty()).toList(),
        Stream.of(address.split(",")).filter(text -> !text.isEmpty()).toList(),
        "");
  }

  private static PodNetworkPlan plan(PodNetworkMode mode, List<NodeNetwork> nodes) {
    return PodNetworkPlan.of(
        mode, nodes, new LocalNode("kn1", "10.200.0.11", List.of("10.244.0.0/16")));
  }

  @Test
  void routesOnlyToNodesWithAddressAndPodCidr() {
    PodNetworkPlan plan =
        plan(
            PodNetworkMode.ROUTES,
            List.of(
                node("kn1", "10.244.1.0/24", "10.200.0.11"),
                node("kn2", "10.244.2.0/24", "10.200.0.12"),
                node("kn3", "10.244.3.0/24", ""),
                node("kn4", "", "10.200.0.14")));
    assertThat(plan.localPodCidrs()).containsExactly("10.244.1.0/24");
    assertThat(plan.peers()).isEqualTo(Map.of("10.244.2.0/24", new Peer("kn2", "10.200.0.12", "")));
  }

  @Test
  void secondFamilyHasOwnRoutesAndSharesTunnel() {
    List<NodeNetwork> nodes =
        List.of(
            node("kn1", "10.244.1.0/24,fd00:1::/64", "10.200.0.11,fd00::11"),
            node("kn2", "10.244.2.0/24,fd00:2::/64", "10.200.0.12,fd00::12"),
            node("kn3", "10.244.3.0/24,fd00:3::/64", "10.200.0.13"));
    PodNetworkPlan routes = plan(PodNetworkMode.ROUTES, nodes);
    assertThat(new HostGatewayBackend().prepare(routes))
        .isEqualTo(
            Map.of(
                "10.244.2.0/24",
                "via 10.200.0.12",
                "10.244.3.0/24",
                "via 10.200.0.13",
                "fd00:2::/64",
                "via fd00::12"));
    assertThat(CniConfiguration.render(routes.localPodCidrs(), Path.of("d"), 0))
        .contains("[[{ \"subnet\": \"10.244.1.0/24\" }], [{ \"subnet\": \"fd00:1::/64\" }]]");
    assertThat(plan(PodNetworkMode.VXLAN, nodes).peers())
        .containsEntry("fd00:2::/64", new Peer("kn2", "10.200.0.12", ""))
        .containsEntry("fd00:3::/64", new Peer("kn3", "10.200.0.13", ""));
  }

  @Test
  void cniConfigurationRequiresCidr() {
    assertThatThrownBy(
            () -> CniConfiguration.render(List.of("10.244.1.0/24\", \"x"), Path.of("d"), 0))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void installsRoutesWithoutTouchingOthers(@TempDir Path directory) throws IOException {
    assumeTrue("root".equals(System.getProperty("user.name")), "needs root");
    String name = "kr" + ProcessHandle.current().pid() % 100_000;
    CommandRunner.run("ip", "netns", "add", name);
    try {
      NetworkNamespaceCommandRunner surroundings =
          new NetworkNamespaceCommandRunner(List.of("nsenter", "--net=/run/netns/" + name, "--"));
      List<String> ip = List.of("ip", "-n", name);
      run(ip, "link", "add", "eth0", "type", "bridge");
      run(ip, "addr", "add", "10.200.0.11/24", "dev", "eth0");
      run(ip, "link", "set", "eth0", "up");
      // The bridge still has the addresses of pod CIDRs that the node had before.
      run(ip, "link", "add", "cni0", "type", "bridge");
      for (String address : List.of("10.244.1.1/24", "10.244.7.1/24", "fd00:7::1/64")) {
        run(ip, "addr", "add", address, "dev", "cni0");
      }
      run(ip, "route", "add", "10.9.0.0/16", "dev", "eth0");
      PodNetwork network =
          new PodNetwork(
              surroundings,
              new CniConfigFiles(directory.resolve("cni"), directory.resolve("net.d")),
              directory.resolve("ipam"),
              WireGuardKeys.NONE);
      network.apply(
          plan(
              PodNetworkMode.ROUTES,
              List.of(
                  node("kn1", "", "10.200.0.11"),
                  node("kn2", "10.244.2.0/24", "10.200.0.12"),
                  node("kn3", "10.244.3.0/24", "10.200.0.13"))),
          Optional.empty(),
          true);
      assertThat(run(ip, "route")).contains("10.244.2.0/24 via 10.200.0.12");
      assertThat(directory.resolve("cni")).doesNotExist();
      network.apply(
          plan(
              PodNetworkMode.ROUTES,
              List.of(
                  node("kn1", "10.244.1.0/24", "10.200.0.11"),
                  node("kn3", "10.244.3.0/24", "10.200.0.23"))),
          Optional.empty(),
          true);
      assertThat(run(ip, "route"))
          .contains("10.244.3.0/24 via 10.200.0.23", "10.9.0.0/16")
          .doesNotContain("10.244.2.0/24");
      assertThat(run(ip, "addr"))
          .contains("10.200.0.11/24", "10.244.1.1/24")
          .doesNotContain("10.244.7.1", "fd00:7::1");
      assertThat(Files.readString(directory.resolve("cni/10-kontiki.conflist")))
          .contains("\"subnet\": \"10.244.1.0/24\"")
          .contains("\"dataDir\": \"" + directory.resolve("ipam") + "\"");

      network.apply(
          plan(PodNetworkMode.CLOUD, List.of(node("kn3", "10.244.3.0/24", "10.200.0.23"))),
          Optional.empty(),
          true);
      assertThat(run(ip, "route")).contains("10.9.0.0/16").doesNotContain("10.244.");

      checkManyNodes(network, ip);
    } finally {
      CommandRunner.run("ip", "netns", "del", name);
    }
  }

  /** The routes take several batches, and two of the nodes are on another network segment. */
  private static void checkManyNodes(PodNetwork network, List<String> ip) throws IOException {
    List<NodeNetwork> nodes = new ArrayList<>();
    for (int i = 0; i < 2_500; i++) {
      String address = i == 7 || i == 2_400 ? "10.201.0.1" : "10.200.0.12";
      nodes.add(node("n" + i, "100.%d.%d.0/24".formatted(i / 256, i % 256), address));
    }
    assertThatThrownBy(
            () -> network.apply(plan(PodNetworkMode.ROUTES, nodes), Optional.empty(), true))
        .isInstanceOfSatisfying(
            NodeRoutesRejectedException.class,
            rejected -> {
              assertThat(rejected.errors()).containsOnlyKeys("n7", "n2400");
              assertThat(rejected.errors().get("n7"))
                  .containsPattern("100.0.7.0/24 .* failed: \\w");
            });
    assertThat(run(ip, "route", "show", "proto", PodNetwork.ROUTE_PROTOCOL).lines()).hasSize(2_498);
    network.apply(plan(PodNetworkMode.ROUTES, List.of()), Optional.empty(), true);
    assertThat(run(ip, "route", "show", "proto", PodNetwork.ROUTE_PROTOCOL)).isEmpty();
  }

  private static String run(List<String> ip, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(ip);
    command.addAll(List.of(arguments));
    return CommandRunner.run(command.toArray(String[]::new));
  }
}
