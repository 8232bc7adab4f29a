package kontiki.node.proxy.network;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import kontiki.node.proxy.program.Surroundings;
import kontiki.node.proxy.rules.NftFamily;
import kontiki.node.proxy.rules.NftablesTable;
import kontiki.orchestrator.api.value.IpFamily;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies a {@link PodNetworkPlan}: the routes, the tunnel interface of the plan's mode, and the
 * CNI configuration for the container runtime. Routes carry their own protocol number, so no other
 * route is ever touched. Leftovers of other modes are removed, even those of an earlier process.
 * Not thread-safe.
 */
public final class PodNetwork {

  /** The bridge to which this node's pods are attached. */
  public static final String BRIDGE = "cni0";

  /** Marks the routes that belong to Kontiki (see rt_protos(5): 64 and up are free). */
  public static final String ROUTE_PROTOCOL = "75";

  /** The name prefix reserved for tunnel interfaces. */
  static final String LINKS = "kontiki";

  static final String CONFIGURATION_FILE = "10-kontiki.conflist";

  private static final Duration LOOK_AGAIN = Duration.ofSeconds(30);

  private static final Logger LOG = LoggerFactory.getLogger(PodNetwork.class);

  /** All inputs that determine the kernel's state. */
  private record Wanted(
      PodNetworkPlan plan, Optional<OtherPlugin> other, boolean startsPods, String credentials) {}

  private final Surroundings node;
  private final TunnelKeys keys;
  private final Path configurationFolder;
  private final Path dataFolder;
  private final SortedMap<PodNetworkMode, Way> ways = new TreeMap<>();
  private Optional<Way> present = Optional.empty();
  private Optional<Wanted> applied = Optional.empty();
  private final PodTrafficFilter filter;
  private SortedMap<String, String> unreachable = new TreeMap<>();
  private long lookAgainNanos;

  /**
   * Creates a pod network.
   *
   * @param node the network namespace of the node
   * @param configurationFolder the container runtime's CNI configuration directory
   * @param dataFolder where host-local stores its IP allocations
   * @param keys the WireGuard keys, for the encrypted mode
   */
  public PodNetwork(Surroundings node, Path configurationFolder, Path dataFolder, TunnelKeys keys) {
    this.node = node;
    this.keys = keys;
    this.configurationFolder = configurationFolder;
    this.dataFolder = dataFolder;
    this.filter = new PodTrafficFilter(node);
    ways.put(PodNetworkMode.ROUTES, new PlainWay());
    ways.put(PodNetworkMode.VXLAN, new VxlanWay(node));
    ways.put(PodNetworkMode.ENCRYPTED, new WireGuardWay(node, keys));
  }

  /**
   * Applies the plan's interfaces, routes and CNI configuration. An unchanged plan is compared with
   * the kernel again only after {@link #LOOK_AGAIN}, or when the node's certificates change.
   */
  public void apply(PodNetworkPlan plan) throws IOException {
    apply(plan, Optional.empty(), true);
  }

  /**
   * Applies the plan, and writes the CNI configuration only if {@code writeCniConfig} is set. With
   * a third-party plugin, writes that plugin's configuration and leaves routes and interfaces to
   * it.
   *
   * @throws UnreachableNodesException if everything succeeded except the routes to some nodes
   */
  public void apply(PodNetworkPlan plan, Optional<OtherPlugin> other, boolean startsPods)
      throws IOException {
    String credentials = plan.mode() == PodNetworkMode.ENCRYPTED ? keys.credentials() : "";
    Optional<Wanted> wanted = Optional.of(new Wanted(plan, other, startsPods, credentials));
    if (!applied.equals(wanted) || System.nanoTime() - lookAgainNanos >= 0) {
      applied = Optional.empty();
      change(other.isPresent() ? plan.alone() : plan, other, startsPods);
      applied = wanted;
      lookAgainNanos = System.nanoTime() + LOOK_AGAIN.toNanos();
    }
    if (!unreachable.isEmpty()) {
      throw new UnreachableNodesException(unreachable);
    }
  }

  private void change(PodNetworkPlan plan, Optional<OtherPlugin> other, boolean startsPods)
      throws IOException {
    Way way = Objects.requireNonNull(ways.get(plan.mode()));
    filter.apply(plan);
    SortedMap<String, String> wanted = way.prepare(plan);
    SortedMap<String, String> there = routes();
    unreachable = new TreeMap<>();
    wanted.forEach((range, to) -> {
      if (!to.equals(there.get(range))) {
        String peer = Objects.requireNonNull(plan.peers().get(range)).node();
        setRoute(range, to).ifPresent(error -> unreachable.put(peer, error));
      }
    });
    for (String gone : there.keySet()) {
      if (!wanted.containsKey(gone)) {
        node.run("ip", "route", "del", gone, "proto", ROUTE_PROTOCOL);
        LOG.info("route removed: pods={}", gone);
      }
    }
    removeLinks(node, way.link());
    if (!present.equals(Optional.of(way))) {
      removeOthers(way);
      present = Optional.of(way);
    }
    if (startsPods && !plan.ownRanges().isEmpty()) {
      writeConfiguration(
          other
              .map(OtherPlugin::configuration)
              .orElseGet(() -> CniConfiguration.text(plan.ownRanges(), dataFolder, way.mtu())));
    }
  }

  /**
   * Sets one route. Returns the error instead of throwing it, so that the other routes are still
   * set.
   */
  private Optional<String> setRoute(String range, String way) {
    List<String> words = new ArrayList<>(List.of("ip", "route", "replace", range));
    words.addAll(List.of(way.split(" ")));
    words.addAll(List.of("proto", ROUTE_PROTOCOL));
    try {
      node.run(words.toArray(String[]::new));
      LOG.info("route set: pods={} nextHop=\"{}\"", range, way);
      return Optional.empty();
    } catch (IOException refused) {
      return Optional.of(
          "no route to the pods %s: %s; for nodes on different network segments use --pod-network vxlan"
              .formatted(range, refused.getMessage()));
    }
  }

  private void removeOthers(Way way) throws IOException {
    for (Way other : ways.values()) {
      if (other != way) {
        other.remove();
      }
    }
  }

  /** Removes the routes, tunnel interfaces and bridge from a host that has left the cluster. */
  public static void remove(Surroundings node) throws IOException {
    for (IpFamily family : Surroundings.families()) {
      node.run("ip", IpWords.family(family), "route", "flush", "proto", ROUTE_PROTOCOL);
      new NftablesTable(node.command("nft"), NftFamily.of(family), WireGuardWay.TABLE).remove();
    }
    new PodTrafficFilter(node).remove();
    removeLinks(node, Optional.empty());
    if (links(node).contains(BRIDGE)) {
      node.run("ip", "link", "del", BRIDGE);
    }
  }

  private static void removeLinks(Surroundings node, Optional<String> but) throws IOException {
    for (String link : links(node)) {
      if (link.startsWith(LINKS) && !but.equals(Optional.of(link))) {
        node.run("ip", "link", "del", link);
        LOG.info("tunnel interface removed: link={}", link);
      }
    }
  }

  /**
   * Parses all interface names from lines such as {@code 7: cni0: <BROADCAST...} and {@code 8:
   * eth0@if9: <...}.
   */
  private static List<String> links(Surroundings node) throws IOException {
    return node.run("ip", "-o", "link", "show")
        .lines()
        .map(line -> line.split(":? |@")[1])
        .toList();
  }

  /** Reads Kontiki's routes to other nodes' pods from the kernel. */
  private SortedMap<String, String> routes() throws IOException {
    SortedMap<String, String> routes = new TreeMap<>();
    List<String> lines = new ArrayList<>();
    for (IpFamily family : Surroundings.families()) {
      node.run("ip", IpWords.family(family), "-o", "route", "show", "proto", ROUTE_PROTOCOL)
          .lines()
          .forEach(lines::add);
    }
    for (String line : lines) {
      String via = IpWords.after(line, "via");
      String link = IpWords.after(line, "dev");
      String way = via.isEmpty() ? "" : "via " + via;
      if (link.startsWith(LINKS)) {
        way = (way + " dev " + link).strip() + (IpWords.has(line, "onlink") ? " onlink" : "");
      }
      if (!way.isEmpty()) {
        routes.put(IpWords.first(line), way);
      }
    }
    return routes;
  }

  private void writeConfiguration(String text) throws IOException {
    Path file = configurationFolder.resolve(CONFIGURATION_FILE);
    if (Files.exists(file) && Files.readString(file).equals(text)) {
      return;
    }
    Files.createDirectories(configurationFolder);
    Path fresh = configurationFolder.resolve("." + CONFIGURATION_FILE + ".new");
    Files.writeString(fresh, text);
    Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    LOG.info("CNI configuration written: file={}", file);
  }
}
