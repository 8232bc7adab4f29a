package kontiki.node.proxy.network;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import kontiki.node.proxy.program.NetworkNamespaceCommandRunner;
import kontiki.node.proxy.rules.NftFamily;
import kontiki.node.proxy.rules.NftablesTable;
import kontiki.orchestrator.api.value.Cidr;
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
  static final String LINK_PREFIX = "kontiki";

  private static final Duration RESYNC_INTERVAL = Duration.ofSeconds(30);

  /** Without other nodes, there are no routes to repair. */
  private static final Duration SOLE_NODE_RESYNC_INTERVAL = Duration.ofSeconds(60);

  private static final Logger LOG = LoggerFactory.getLogger(PodNetwork.class);

  /** All inputs that determine the kernel's state. */
  private record DesiredState(PodNetworkPlan plan, boolean replaced, String credentials) {}

  private final NetworkNamespaceCommandRunner node;
  private final WireGuardKeys keys;
  private final CniConfigFiles cniFiles;
  private final Path cniDataDir;
  private final SortedMap<PodNetworkMode, PodNetworkBackend> backends = new TreeMap<>();
  private Optional<PodNetworkBackend> activeBackend = Optional.empty();
  private Optional<DesiredState> applied = Optional.empty();
  private final PodNetworkTamperFilter filter;
  private SortedMap<String, String> unreachable = new TreeMap<>();
  private List<String> bridgeCidrs = List.of();
  private int mtu;
  private long nextResyncNanos;

  /**
   * Creates a pod network.
   *
   * @param node the network namespace of the node
   * @param cniFiles writes the CNI configuration
   * @param cniDataDir where host-local stores its IP allocations
   * @param keys the WireGuard keys, for the encrypted mode
   */
  public PodNetwork(
      NetworkNamespaceCommandRunner node,
      CniConfigFiles cniFiles,
      Path cniDataDir,
      WireGuardKeys keys) {
    this.node = node;
    this.keys = keys;
    this.cniFiles = cniFiles;
    this.cniDataDir = cniDataDir;
    this.filter = new PodNetworkTamperFilter(node);
    backends.put(PodNetworkMode.ROUTES, new HostGatewayBackend());
    backends.put(PodNetworkMode.VXLAN, new VxlanBackend(node));
    backends.put(PodNetworkMode.ENCRYPTED, new WireGuardBackend(node, keys));
  }

  /**
   * Applies the plan's interfaces and routes, and writes the CNI configuration only if {@code
   * writeCniConfig} is set. With a third-party plugin, writes that plugin's configuration, and
   * leaves routes and interfaces to it if it replaces the pod network. An unchanged plan is
   * compared with the kernel again only after {@link #RESYNC_INTERVAL}, or when the node's
   * certificates change.
   *
   * @throws NodeRoutesRejectedException if everything succeeded except the routes to some nodes
   */
  public void apply(PodNetworkPlan plan, Optional<ExternalCniPlugin> other, boolean writeCniConfig)
      throws IOException {
    String credentials = plan.mode() == PodNetworkMode.ENCRYPTED ? keys.credentials() : "";
    boolean replaced = other.filter(ExternalCniPlugin::replacesPodNetwork).isPresent();
    Optional<DesiredState> desired = Optional.of(new DesiredState(plan, replaced, credentials));

    if (!applied.equals(desired) || System.nanoTime() - nextResyncNanos >= 0) {
      applied = Optional.empty();
      boolean routedExternally =
          replaced || plan.mode() == PodNetworkMode.CLOUD || plan.mode() == PodNetworkMode.NONE;
      sync(routedExternally ? plan.withoutPeers() : plan);
      applied = desired;
      Duration interval = plan.peers().isEmpty() ? SOLE_NODE_RESYNC_INTERVAL : RESYNC_INTERVAL;
      nextResyncNanos = System.nanoTime() + interval.toNanos();
    }
    if (plan.mode() == PodNetworkMode.NONE && !replaced) {
      cniFiles.delete();
    } else if (writeCniConfig && !plan.localPodCidrs().isEmpty()) {
      cniFiles.write(CniConfiguration.render(plan.localPodCidrs(), cniDataDir, mtu), other);
      if (!replaced && !bridgeCidrs.equals(plan.localPodCidrs())) {
        removeStaleBridgeAddresses(plan.localPodCidrs());
        bridgeCidrs = plan.localPodCidrs();
      }
    }
    if (!unreachable.isEmpty()) {
      throw new NodeRoutesRejectedException(unreachable);
    }
  }

  private void sync(PodNetworkPlan plan) throws IOException {
    PodNetworkBackend way = Objects.requireNonNull(backends.get(plan.mode()));
    filter.apply(plan);
    SortedMap<String, String> desired = way.prepare(plan);
    SortedMap<String, String> current = routes();
    setRoutes(
        plan,
        Maps.filterEntries(
            desired, route -> !route.getValue().equals(current.get(route.getKey()))));
    removeRoutes(Sets.difference(current.keySet(), desired.keySet()));
    removeLinks(node, way.link());
    if (!activeBackend.equals(Optional.of(way))) {
      removeOtherBackends(way);
      activeBackend = Optional.of(way);
    }
    mtu = way.mtu();
  }

  /**
   * A Node that registers again may get other pod CIDRs, and another node its former ones. The
   * bridge plugin replaces an address only when a pod starts, and only for IPv4.
   */
  private void removeStaleBridgeAddresses(List<String> podCidrs) throws IOException {
    List<Cidr> own = podCidrs.stream().flatMap(cidr -> Cidr.parse(cidr).stream()).toList();
    for (String line : node.run("ip", "-o", "addr", "show", "scope", "global").lines().toList()) {
      // Such as "7: cni0    inet 10.244.1.1/24 ...".
      String[] words = line.split("\\s+", 5);
      if (words[1].equals(BRIDGE)
          && own.stream().noneMatch(cidr -> cidr.contains(words[3].split("/", 2)[0]))) {
        node.run("ip", "addr", "del", words[3], "dev", BRIDGE);
        LOG.info("bridge address removed: address={}", words[3]);
      }
    }
  }

  /** Records the routes that fail instead of throwing, so that the others are still set. */
  private void setRoutes(PodNetworkPlan plan, Map<String, String> nextHops) throws IOException {
    IpBatch batch = new IpBatch(node, "ip");
    nextHops.forEach((cidr, nextHop) -> batch.add(replaceRoute(cidr, nextHop)));
    Map<String, String> errors = batch.tryRun();
    unreachable = new TreeMap<>();
    nextHops.forEach((cidr, nextHop) -> {
      String error = errors.get(replaceRoute(cidr, nextHop));
      if (error == null) {
        LOG.info("route set: pods={} nextHop=\"{}\"", cidr, nextHop);
      } else {
        unreachable.put(
            Objects.requireNonNull(plan.peers().get(cidr)).node(),
            "no route to the pods %s: %s; for nodes on different network segments use --pod-network vxlan"
                .formatted(cidr, error));
      }
    });
  }

  private static String replaceRoute(String cidr, String nextHop) {
    return "route replace " + cidr + " " + nextHop + " proto " + ROUTE_PROTOCOL;
  }

  private void removeRoutes(Set<String> cidrs) throws IOException {
    IpBatch batch = new IpBatch(node, "ip");
    cidrs.forEach(cidr -> batch.add("route del " + cidr + " proto " + ROUTE_PROTOCOL));
    batch.run();
    cidrs.forEach(cidr -> LOG.info("route removed: pods={}", cidr));
  }

  private void removeOtherBackends(PodNetworkBackend way) throws IOException {
    for (PodNetworkBackend other : backends.values()) {
      if (other != way) {
        other.remove();
      }
    }
  }

  /** Removes the routes, tunnel interfaces and bridge from a host that has left the cluster. */
  public static void remove(NetworkNamespaceCommandRunner node) throws IOException {
    for (IpFamily family : NetworkNamespaceCommandRunner.families()) {
      node.run("ip", IpOutputParser.familyFlag(family), "route", "flush", "proto", ROUTE_PROTOCOL);
      new NftablesTable(node.command("nft"), NftFamily.of(family), WireGuardBackend.TABLE).remove();
    }
    new PodNetworkTamperFilter(node).remove();
    new PodSourceFilter(node, PodSourceFilter.CNI_RESULTS).remove();
    removeLinks(node, Optional.empty());
    if (links(node).contains(BRIDGE)) {
      node.run("ip", "link", "del", BRIDGE);
    }
  }

  private static void removeLinks(NetworkNamespaceCommandRunner node, Optional<String> except)
      throws IOException {
    for (String link : links(node)) {
      if (link.startsWith(LINK_PREFIX) && !except.equals(Optional.of(link))) {
        node.run("ip", "link", "del", link);
        LOG.info("tunnel interface removed: link={}", link);
      }
    }
  }

  /**
   * Parses all interface names from lines such as {@code 7: cni0: <BROADCAST...} and {@code 8:
   * eth0@if9: <...}.
   */
  private static List<String> links(NetworkNamespaceCommandRunner node) throws IOException {
    return node.run("ip", "-o", "link", "show")
        .lines()
        .map(line -> line.split(":? |@")[1])
        .toList();
  }

  /** Reads Kontiki's routes to other nodes' pods from the kernel. */
  private SortedMap<String, String> routes() throws IOException {
    SortedMap<String, String> routes = new TreeMap<>();
    List<String> lines = new ArrayList<>();
    for (IpFamily family : NetworkNamespaceCommandRunner.families()) {
      String flag = IpOutputParser.familyFlag(family);
      String listing = node.run("ip", flag, "-o", "route", "show", "proto", ROUTE_PROTOCOL);
      lines.addAll(listing.lines().toList());
    }
    for (String line : lines) {
      String via = IpOutputParser.after(line, "via");
      String link = IpOutputParser.after(line, "dev");
      String way = via.isEmpty() ? "" : "via " + via;
      if (link.startsWith(LINK_PREFIX)) {
        way =
            (way + " dev " + link).strip() + (IpOutputParser.has(line, "onlink") ? " onlink" : "");
      }
      if (!way.isEmpty()) {
        routes.put(IpOutputParser.first(line), way);
      }
    }
    return routes;
  }
}
