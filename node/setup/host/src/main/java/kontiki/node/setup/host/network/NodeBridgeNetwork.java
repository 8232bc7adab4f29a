package kontiki.node.setup.host.network;

import static kontiki.node.setup.spec.ClusterNetworkDefaults.BRIDGE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import kontiki.base.net.RestartSynDropRules;
import kontiki.base.process.CommandRunner;
import kontiki.node.setup.host.system.DirectoryTrees;
import kontiki.node.setup.host.system.HostMounts;
import kontiki.node.setup.spec.ClusterSlot;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.HostClusters;
import kontiki.node.setup.spec.LocalNode;
import kontiki.node.setup.spec.ProgressMarker;
import kontiki.orchestrator.api.value.IpFamily;

/**
 * The virtual network between the nodes of {@code up}: a bridge in its own network namespace, one
 * namespace per node, and a veth pair from the host to the bridge. The bridge is outside the host's
 * namespace so that other software's firewall rules cannot drop its packets. Outbound routes are
 * set up elsewhere.
 */
public final class NodeBridgeNetwork {

  private static final Path NAMESPACES = Path.of("/run/netns");
  private static final Path LINKS = Path.of("/sys/class/net");

  private NodeBridgeNetwork() {}

  public static Path namespace(String name) {
    return NAMESPACES.resolve(name);
  }

  /** Returns whether all parts of the cluster's network exist. */
  public static boolean isComplete(ClusterSpec spec) {
    if (spec.network().isHostNode()) {
      return !spec.runsNodes() || HostNetworkSetup.isPrepared();
    }
    return !ProgressMarker.NETWORK.isSet(spec.layout())
        && namespaceNames(spec).stream().allMatch(name -> Files.exists(namespace(name)))
        && Files.exists(LINKS.resolve(spec.slot().hostLink()));
  }

  /** Returns whether any part of the cluster's network exists. */
  public static boolean isPresent(ClusterSpec spec) {
    return spec.network().isHostNode()
        ? HostNetworkSetup.isPrepared()
        : !existingParts(spec).isEmpty();
  }

  /** Describes the existing namespaces and links that this cluster would create. */
  public static List<String> existingParts(ClusterSpec spec) {
    List<String> present = new ArrayList<>();
    for (String name : namespaceNames(spec)) {
      if (Files.exists(namespace(name))) {
        present.add("network namespace " + name);
      }
    }
    if (Files.exists(LINKS.resolve(spec.slot().hostLink()))) {
      present.add("link " + spec.slot().hostLink());
    }
    return present;
  }

  private static List<String> namespaceNames(ClusterSpec spec) {
    List<String> names = new ArrayList<>(List.of(spec.slot().bridgeNamespace()));
    spec.localNodes().forEach(place -> names.add(place.name()));
    return names;
  }

  /** Returns the marker file that records that Kontiki made /run/netns a mount point. */
  private static Path netnsMountMarker(ClusterSpec spec) {
    return spec.layout().run().resolve("made-netns");
  }

  /** Creates the network. A host that is itself the node keeps its existing network. */
  public static void build(ClusterSpec spec) throws IOException {
    if (spec.network().isHostNode()) {
      HostNetworkSetup.build(spec.network());
      return;
    }
    ProgressMarker.NETWORK.set(spec.layout());
    // Clusters pass the marker on, so that the last one to stop removes the mount.
    if (!HostMounts.isMountPoint(NAMESPACES)
        || HostClusters.LOCAL.activeExcept(spec.slot()).stream()
            .anyMatch(other -> Files.exists(netnsMountMarker(other)))) {
      Files.writeString(netnsMountMarker(spec), "");
    }
    String bridgeNamespace = spec.slot().bridgeNamespace();
    String hostLink = spec.slot().hostLink();
    List<String> namespaces = new ArrayList<>();
    namespaceNames(spec).forEach(name -> namespaces.add("netns add " + name));
    runIpBatch(List.of(), namespaces);
    runIpBatch(
        List.of("-n", bridgeNamespace),
        List.of(
            "link set lo up", "link add " + BRIDGE + " type bridge", "link set " + BRIDGE + " up"));
    List<String> links = new ArrayList<>();
    for (LocalNode place : spec.localNodes()) {
      links.add(nodeLink(bridgeNamespace, place.name()));
    }
    links.add(
        "link add %s type veth peer name khost-f netns %s".formatted(hostLink, bridgeNamespace));
    for (String address : spec.network().addresses()) {
      links.add("addr add %s dev %s".formatted(withPrefixLength(address), hostLink));
    }
    links.add("link set " + hostLink + " up");
    links.addAll(routes(spec));
    runIpBatch(List.of(), links);
    List<String> ports = new ArrayList<>(List.of("link set khost-f master " + BRIDGE + " up"));
    for (LocalNode place : spec.localNodes()) {
      ports.add(attachPort(place.name()));
    }
    runIpBatch(List.of("-n", bridgeNamespace), ports);
    for (LocalNode place : spec.localNodes()) {
      buildNode(spec, place);
    }
    ProgressMarker.NETWORK.clear(spec.layout());
  }

  /** Connects another node to the cluster's bridge. Replaces what an interrupted call has left. */
  public static void addNode(ClusterSpec spec, LocalNode place) throws IOException {
    String node = place.name();
    String bridgeNamespace = spec.slot().bridgeNamespace();
    removeNode(spec, node);
    runIpBatch(List.of(), List.of("netns add " + node, nodeLink(bridgeNamespace, node)));
    runIpBatch(List.of("-n", bridgeNamespace), List.of(attachPort(node)));
    buildNode(spec, place);
  }

  /** Removes what exists of one node's network. */
  public static void removeNode(ClusterSpec spec, String node) throws IOException {
    // The kernel would delete the link only some time after the namespace.
    String bridgeNamespace = spec.slot().bridgeNamespace();
    List<String> show = List.of("ip", "-n", bridgeNamespace, "link", "show", bridgePort(node));
    if (CommandRunner.tryRun("", show).isSuccess()) {
      CommandRunner.run("ip", "-n", bridgeNamespace, "link", "del", bridgePort(node));
    }
    removeNamespace(node);
  }

  private static String nodeLink(String bridgeNamespace, String node) {
    return "link add %s netns %s type veth peer name eth0 netns %s"
        .formatted(bridgePort(node), bridgeNamespace, node);
  }

  private static String attachPort(String node) {
    return "link set " + bridgePort(node) + " master " + BRIDGE + " up";
  }

  /** Omits the cluster's name, because interface names are limited to 15 characters. */
  private static String bridgePort(String node) {
    return node.substring(node.lastIndexOf('-') + 1) + "-f";
  }

  /** Appends the prefix length. Skips IPv6 duplicate address detection for this unique address. */
  private static String withPrefixLength(String address) {
    return IpFamily.of(address) == IpFamily.IPV4 ? address + "/24" : address + "/64 nodad";
  }

  /**
   * Routes the pod and service CIDRs through the first node, so that the API server can call
   * webhooks and proxy to pods. Without these routes that traffic would leave the host.
   */
  private static List<String> routes(ClusterSpec spec) {
    List<String> routes = new ArrayList<>();
    String node = spec.localNodes().getFirst().address();
    for (String cidrs : List.of(spec.network().serviceCidr(), spec.network().podCidr())) {
      for (String cidr : cidrs.split(",")) {
        routes.add(
            "route add %s via %s dev %s metric 4096"
                .formatted(
                    cidr, spec.slot().inFamily(IpFamily.of(cidr), node), spec.slot().hostLink()));
      }
    }
    return routes;
  }

  private static void buildNode(ClusterSpec spec, LocalNode place) throws IOException {
    List<String> settings = new ArrayList<>();
    List<String> addresses = new ArrayList<>(List.of("link set lo up"));
    List<String> routes = new ArrayList<>(List.of("link set eth0 up"));
    for (String cidr : spec.network().serviceCidr().split(",")) {
      IpFamily family = IpFamily.of(cidr);
      String address = spec.slot().inFamily(family, place.address());
      if (family == IpFamily.IPV6) {
        // New namespaces can inherit the host's settings, which may disable IPv6.
        settings.addAll(
            List.of(
                "net/ipv6/conf/all/disable_ipv6=0",
                "net/ipv6/conf/default/disable_ipv6=0",
                "net/ipv6/conf/all/accept_dad=0"));
      }
      settings.addAll(NodeSysctls.of(family, "eth0"));
      addresses.add("addr add " + withPrefixLength(address) + " dev eth0");
      // Without this route, connections from the node to a Service fail immediately.
      routes.add("route add " + cidr + " dev eth0 src " + address);
    }
    applySysctls(place.name(), settings);
    addresses.addAll(routes);
    runIpBatch(List.of("-n", place.name()), addresses);
  }

  private static void applySysctls(String name, List<String> settings) throws IOException {
    List<String> command =
        new ArrayList<>(List.of("nsenter", "--net=" + namespace(name), "--", "sysctl", "-qw"));
    command.addAll(settings);
    CommandRunner.run(command.toArray(String[]::new));
  }

  private static void runIpBatch(List<String> options, List<String> lines) throws IOException {
    List<String> command = new ArrayList<>(List.of("ip"));
    command.addAll(options);
    command.addAll(List.of("-batch", "-"));
    CommandRunner.runWithInput(String.join("\n", lines) + "\n", command.toArray(String[]::new));
  }

  /** Returns whether {@code kfab} is a bridge namespace that this class created. */
  public static boolean isOwnedByKontiki() throws IOException {
    String name = ClusterSlot.DEFAULT.bridgeNamespace();
    return Files.exists(namespace(name))
        && CommandRunner.tryRun("", List.of("ip", "-n", name, "link", "show", BRIDGE)).isSuccess();
  }

  /** Removes what exists of the network. Deleting a namespace also deletes its rules and routes. */
  public static void remove(ClusterSpec spec) throws IOException {
    if (spec.network().isHostNode()) {
      HostNetworkSetup.remove(spec);
      return;
    }
    if (Files.exists(LINKS.resolve(spec.slot().hostLink()))) {
      RestartSynDropRules.remove();
      CommandRunner.run("ip", "link", "del", spec.slot().hostLink());
    }
    for (String name : namespaceNames(spec).reversed()) {
      removeNamespace(name);
    }
    if (Files.exists(netnsMountMarker(spec))
        && Files.isDirectory(NAMESPACES)
        && DirectoryTrees.isEmpty(NAMESPACES)) {
      HostMounts.detachBelow(NAMESPACES);
      Files.delete(NAMESPACES);
    }
  }

  private static void removeNamespace(String name) throws IOException {
    if (Files.exists(namespace(name))) {
      CommandRunner.run("ip", "netns", "del", name);
    }
  }
}
