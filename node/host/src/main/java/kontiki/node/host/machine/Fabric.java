package kontiki.node.host.machine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import kontiki.node.host.cluster.Addresses;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.NodePlace;
import kontiki.node.proxy.program.CommandRunner;
import kontiki.orchestrator.api.value.IpFamily;

/**
 * The virtual network between the nodes of {@code up}: a bridge in its own network namespace, one
 * namespace per node, and a veth pair from the host to the bridge. The bridge is outside the host's
 * namespace so that other software's firewall rules cannot drop its packets. Outbound routes are
 * set up elsewhere.
 */
public final class Fabric {

  private static final Path NAMESPACES = Path.of("/run/netns");
  private static final Path LINKS = Path.of("/sys/class/net");

  private Fabric() {}

  public static Path namespace(String name) {
    return NAMESPACES.resolve(name);
  }

  /** Returns whether all parts of the cluster's network exist. */
  public static boolean isComplete(ClusterSpec spec) {
    if (spec.site().isMachine()) {
      return MachineNetwork.isPrepared();
    }
    return names(spec).stream().allMatch(name -> Files.exists(namespace(name)))
        && Files.exists(LINKS.resolve(Addresses.MACHINE_LINK));
  }

  /** Returns whether any part of the cluster's network exists. */
  public static boolean isPresent(ClusterSpec spec) {
    return spec.site().isMachine() ? MachineNetwork.isPrepared() : !present(spec.nodes()).isEmpty();
  }

  /**
   * Describes the namespaces and links that a cluster of this size would create and that already
   * exist.
   */
  public static List<String> present(int nodes) {
    List<String> present = new ArrayList<>();
    List<String> names = new ArrayList<>(List.of(Addresses.BRIDGE_NAMESPACE));
    for (int node = 1; node <= nodes; node++) {
      names.add(Addresses.nodeName(node));
    }
    for (String name : names) {
      if (Files.exists(namespace(name))) {
        present.add("network namespace " + name);
      }
    }
    if (Files.exists(LINKS.resolve(Addresses.MACHINE_LINK))) {
      present.add("link " + Addresses.MACHINE_LINK);
    }
    return present;
  }

  private static List<String> names(ClusterSpec spec) {
    List<String> names = new ArrayList<>(List.of(Addresses.BRIDGE_NAMESPACE));
    spec.places().forEach(place -> names.add(place.name()));
    return names;
  }

  /** Returns the marker file that records that this cluster made /run/netns a mount point. */
  private static Path madeMark(ClusterSpec spec) {
    return spec.layout().run().resolve("made-netns");
  }

  /** Creates the network. A host that is itself the node keeps its existing network. */
  public static void build(ClusterSpec spec) throws IOException {
    if (spec.site().isMachine()) {
      MachineNetwork.build(spec.site());
      return;
    }
    if (!Mounts.isMountPoint(NAMESPACES)) {
      Files.createDirectories(spec.layout().run());
      Files.writeString(madeMark(spec), "");
    }
    List<String> namespaces = new ArrayList<>();
    names(spec).forEach(name -> namespaces.add("netns add " + name));
    batch(List.of(), namespaces);
    String fabric = Addresses.BRIDGE_NAMESPACE;
    batch(
        List.of("-n", fabric),
        List.of(
            "link set lo up",
            "link add " + Addresses.BRIDGE + " type bridge",
            "link set " + Addresses.BRIDGE + " up"));
    List<String> links = new ArrayList<>();
    for (NodePlace place : spec.places()) {
      String node = place.name();
      links.add(
          "link add %s-f netns %s type veth peer name eth0 netns %s".formatted(node, fabric, node));
    }
    links.add(
        "link add %s type veth peer name khost-f netns %s"
            .formatted(Addresses.MACHINE_LINK, fabric));
    for (String address : spec.site().addresses()) {
      links.add("addr add %s dev %s".formatted(onBridge(address), Addresses.MACHINE_LINK));
    }
    links.add("link set " + Addresses.MACHINE_LINK + " up");
    links.addAll(routes(spec));
    batch(List.of(), links);
    List<String> ports =
        new ArrayList<>(List.of("link set khost-f master " + Addresses.BRIDGE + " up"));
    for (NodePlace place : spec.places()) {
      ports.add("link set " + place.name() + "-f master " + Addresses.BRIDGE + " up");
    }
    batch(List.of("-n", fabric), ports);
    for (NodePlace place : spec.places()) {
      buildNode(spec, place);
    }
  }

  /**
   * Appends the prefix length. The address is known to be unique, so IPv6 duplicate address
   * detection is skipped.
   */
  private static String onBridge(String address) {
    return IpFamily.of(address) == IpFamily.IPV4 ? address + "/24" : address + "/64 nodad";
  }

  /**
   * Routes the pod and service CIDRs through the first node, so that the API server can call
   * webhooks and proxy to pods. Without these routes that traffic would leave the host.
   */
  private static List<String> routes(ClusterSpec spec) {
    List<String> routes = new ArrayList<>();
    String node = spec.places().getFirst().address();
    for (String ranges : List.of(spec.site().serviceRange(), spec.site().podRange())) {
      for (String range : ranges.split(",")) {
        routes.add(
            "route add %s via %s dev %s metric 4096"
                .formatted(range, Addresses.of(IpFamily.of(range), node), Addresses.MACHINE_LINK));
      }
    }
    return routes;
  }

  private static void buildNode(ClusterSpec spec, NodePlace place) throws IOException {
    List<String> settings = new ArrayList<>();
    List<String> addresses = new ArrayList<>(List.of("link set lo up"));
    List<String> routes = new ArrayList<>(List.of("link set eth0 up"));
    for (String range : spec.site().serviceRange().split(",")) {
      IpFamily family = IpFamily.of(range);
      String address = Addresses.of(family, place.address());
      if (family == IpFamily.IPV6) {
        // New namespaces can inherit the host's settings, which may disable IPv6.
        settings.addAll(
            List.of(
                "net/ipv6/conf/all/disable_ipv6=0",
                "net/ipv6/conf/default/disable_ipv6=0",
                "net/ipv6/conf/all/accept_dad=0"));
      }
      settings.addAll(NodeSettings.of(family, "eth0"));
      addresses.add("addr add " + onBridge(address) + " dev eth0");
      // Without this route, connections from the node to a Service fail immediately.
      routes.add("route add " + range + " dev eth0 src " + address);
    }
    set(place.name(), settings);
    addresses.addAll(routes);
    batch(List.of("-n", place.name()), addresses);
  }

  private static void set(String name, List<String> settings) throws IOException {
    List<String> command =
        new ArrayList<>(List.of("nsenter", "--net=" + namespace(name), "--", "sysctl", "-qw"));
    command.addAll(settings);
    CommandRunner.run(command.toArray(String[]::new));
  }

  private static void batch(List<String> options, List<String> lines) throws IOException {
    List<String> command = new ArrayList<>(List.of("ip"));
    command.addAll(options);
    command.addAll(List.of("-batch", "-"));
    CommandRunner.runWithInput(String.join("\n", lines) + "\n", command.toArray(String[]::new));
  }

  /**
   * Returns whether {@code kfab} is a bridge namespace created by this class, rather than by other
   * software.
   */
  public static boolean isOurs() throws IOException {
    return Files.exists(namespace(Addresses.BRIDGE_NAMESPACE))
        && CommandRunner.tryRun(
                "",
                List.of("ip", "-n", Addresses.BRIDGE_NAMESPACE, "link", "show", Addresses.BRIDGE))
            .isSuccess();
  }

  /**
   * Removes the existing parts of the network. Deleting a namespace also deletes its rules and
   * routes.
   */
  public static void remove(ClusterSpec spec) throws IOException {
    if (spec.site().isMachine()) {
      MachineNetwork.remove(spec);
      return;
    }
    if (Files.exists(LINKS.resolve(Addresses.MACHINE_LINK))) {
      ConnectionHold.remove();
      CommandRunner.run("ip", "link", "del", Addresses.MACHINE_LINK);
    }
    for (String name : names(spec).reversed()) {
      removeNamespace(name);
    }
    if (Files.exists(madeMark(spec)) && Files.isDirectory(NAMESPACES)) {
      try (Stream<Path> others = Files.list(NAMESPACES)) {
        if (others.findAny().isPresent()) {
          return;
        }
      }
      Mounts.detachBelow(NAMESPACES);
      Files.delete(NAMESPACES);
    }
  }

  private static void removeNamespace(String name) throws IOException {
    if (Files.exists(namespace(name))) {
      CommandRunner.run("ip", "netns", "del", name);
    }
  }
}
