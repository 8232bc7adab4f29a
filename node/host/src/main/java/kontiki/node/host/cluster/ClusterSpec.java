package kontiki.node.host.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kontiki.node.proxy.ProxyMode;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Describes the cluster on this host. It is written to the data directory before anything else, so
 * that even a partly created cluster is recognized.
 *
 * @param id a random ID that every process of the cluster carries
 * @param machine the ID of the host it was created on
 * @param dataDirectory an absolute path
 * @param processes how its components are grouped into processes
 * @param kubeconfig the user's kubeconfig that holds its context; empty if none was written
 * @param site its addresses and CIDRs
 * @param waysIn how external traffic reaches it
 * @param joined how this host's member joined etcd; empty if etcd was bootstrapped here
 * @param proxyMode how its nodes route Service traffic
 * @param outbound whether the nodes of {@code up} reach other networks through the host
 * @param arguments the flags that the user has added to its components
 */
public record ClusterSpec(
    String id,
    String machine,
    Path dataDirectory,
    int members,
    int nodes,
    Processes processes,
    Optional<Path> kubeconfig,
    Site site,
    WaysIn waysIn,
    Optional<JoinedStore> joined,
    ProxyMode proxyMode,
    boolean outbound,
    ComponentArguments arguments) {

  private static final String PROXY_MODE = "proxyMode";
  private static final String IP_FAMILY = "ipFamily";

  /** The environment variable that identifies a process's cluster. */
  public static final String CLUSTER_VARIABLE = "KONTIKI_CLUSTER";

  /** The environment variable that identifies a process's component. */
  public static final String COMPONENT_VARIABLE = "KONTIKI_COMPONENT";

  /** Creates the spec of an isolated cluster without extra component flags. */
  public ClusterSpec(
      String id,
      String machine,
      Path dataDirectory,
      int members,
      int nodes,
      Processes processes,
      Optional<Path> kubeconfig,
      Site site,
      WaysIn waysIn,
      Optional<JoinedStore> joined,
      ProxyMode proxyMode) {
    this(
        id,
        machine,
        dataDirectory,
        members,
        nodes,
        processes,
        kubeconfig,
        site,
        waysIn,
        joined,
        proxyMode,
        false,
        ComponentArguments.NONE);
  }

  /** Creates a spec with the default proxy mode. */
  public ClusterSpec(
      String id,
      String machine,
      Path dataDirectory,
      int members,
      int nodes,
      Processes processes,
      Optional<Path> kubeconfig,
      Site site,
      WaysIn waysIn,
      Optional<JoinedStore> joined) {
    this(
        id,
        machine,
        dataDirectory,
        members,
        nodes,
        processes,
        kubeconfig,
        site,
        waysIn,
        joined,
        ProxyMode.NFTABLES);
  }

  /** Creates the spec of a cluster started by {@code up}. */
  public ClusterSpec(
      String id,
      String machine,
      Path dataDirectory,
      int members,
      int nodes,
      Processes processes,
      Optional<Path> kubeconfig) {
    this(
        id,
        machine,
        dataDirectory,
        members,
        nodes,
        processes,
        kubeconfig,
        Site.DEVELOPMENT,
        WaysIn.DEVELOPMENT,
        Optional.empty());
  }

  /**
   * Creates a spec without a gateway or load balancer pool, whose etcd, if any, was bootstrapped
   * here.
   */
  public ClusterSpec(
      String id,
      String machine,
      Path dataDirectory,
      int members,
      int nodes,
      Processes processes,
      Optional<Path> kubeconfig,
      Site site) {
    this(
        id,
        machine,
        dataDirectory,
        members,
        nodes,
        processes,
        kubeconfig,
        site,
        WaysIn.NONE,
        Optional.empty());
  }

  /** Returns the nodes on this host. */
  public List<NodePlace> places() {
    return site.isMachine()
        ? List.of(new NodePlace(site.node(), site.address()))
        : IntStream.rangeClosed(1, nodes)
            .mapToObj(one ->
                new NodePlace(
                    Addresses.nodeName(one),
                    Addresses.of(site.families().getFirst(), Addresses.nodeAddress(one))))
            .toList();
  }

  /** Returns a local node's addresses, one for each of the cluster's IP families. */
  public List<String> addresses(NodePlace place) {
    return site.isMachine()
        ? site.addresses()
        : site.families().stream().map(family -> Addresses.of(family, place.address())).toList();
  }

  /** Returns whether this host runs the control plane components. */
  public boolean hasControlPlane() {
    return members > 0;
  }

  /** Returns all ports that the cluster needs on the host's addresses. */
  public List<Integer> ports() {
    if (!site.isMachine()) {
      return Addresses.machinePorts(members);
    }
    List<Integer> ports = new ArrayList<>(List.of(Addresses.KUBELET_PORT, Addresses.PROXY_PORT));
    if (waysIn.gateway()) {
      ports.addAll(List.of(Addresses.HTTP_PORT, Addresses.HTTPS_PORT, Addresses.GATEWAY_PORT));
    }
    if (hasControlPlane()) {
      ports.addAll(Addresses.machinePorts(members));
      ports.remove((Integer) Addresses.API_PORT);
      ports.add(site.serverPort());
    }
    return ports;
  }

  /** Returns the name of the command that stops the cluster on this host and deletes its data. */
  public String ending() {
    return site.isMachine() ? "reset" : "down";
  }

  public Stream<Integer> memberNumbers() {
    return IntStream.rangeClosed(1, members).boxed();
  }

  public Layout layout() {
    return new Layout(dataDirectory);
  }

  public ClusterSpec withKubeconfig(Path file) {
    return new ClusterSpec(
        id,
        machine,
        dataDirectory,
        members,
        nodes,
        processes,
        Optional.of(file),
        site,
        waysIn,
        joined,
        proxyMode,
        outbound,
        arguments);
  }

  public ClusterSpec withOutbound(boolean other) {
    return with(other, arguments);
  }

  public ClusterSpec withArguments(ComponentArguments other) {
    return with(outbound, other);
  }

  public ClusterSpec withProcesses(Processes other) {
    return with(other, waysIn, joined, proxyMode);
  }

  public ClusterSpec withProxyMode(ProxyMode other) {
    return with(processes, waysIn, joined, other);
  }

  public ClusterSpec withGateway() {
    return with(processes, waysIn.withGateway(), joined, proxyMode);
  }

  public ClusterSpec withJoined(JoinedStore store) {
    return with(processes, waysIn, Optional.of(store), proxyMode);
  }

  /** Returns the spec for restoring this cluster elsewhere, with a newly bootstrapped etcd. */
  public ClusterSpec movedTo(String otherMachine, Path directory, Site there) {
    return new ClusterSpec(
        id,
        otherMachine,
        directory,
        members,
        nodes,
        processes,
        Optional.empty(),
        there,
        waysIn,
        Optional.empty(),
        proxyMode,
        outbound,
        arguments);
  }

  private ClusterSpec with(
      Processes spread, WaysIn ways, Optional<JoinedStore> store, ProxyMode mode) {
    return new ClusterSpec(
        id,
        machine,
        dataDirectory,
        members,
        nodes,
        spread,
        kubeconfig,
        site,
        ways,
        store,
        mode,
        outbound,
        arguments);
  }

  private ClusterSpec with(boolean isOutbound, ComponentArguments flags) {
    return new ClusterSpec(
        id,
        machine,
        dataDirectory,
        members,
        nodes,
        processes,
        kubeconfig,
        site,
        waysIn,
        joined,
        proxyMode,
        isOutbound,
        flags);
  }

  /** Reads a spec; empty if the file does not exist. */
  public static Optional<ClusterSpec> read(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      return Optional.empty();
    }
    try {
      JsonObject json = Json.parseObject(Files.readAllBytes(file));
      JsonObject site = json.object("site");
      return Optional.of(
          new ClusterSpec(
              required(json, "id"),
              required(json, "machine"),
              Path.of(required(json, "dataDirectory")),
              Math.toIntExact(json.integer("members", 1)),
              Math.toIntExact(json.integer("nodes", 1)),
              Processes.of(json.string("processes", "")),
              Optional.ofNullable(json.string("kubeconfig")).map(Path::of),
              site == null ? IpFamilies.of(json.string(IP_FAMILY, "")).site() : Site.of(site),
              new WaysIn(
                  json.bool("gateway"),
                  json.string(
                      "loadBalancerPool", site == null ? WaysIn.DEVELOPMENT.balancerPool() : "")),
              Optional.ofNullable(json.object("joined")).map(JoinedStore::of),
              ProxyMode.of(json.string(PROXY_MODE, ProxyMode.NFTABLES.flagValue())),
              json.bool("outbound"),
              ComponentArguments.of(json.ensureObject("arguments"))));
    } catch (IllegalArgumentException wrong) {
      throw new IOException(file + " is not a valid cluster spec: " + wrong.getMessage(), wrong);
    }
  }

  static String required(JsonObject json, String key) {
    String value = json.string(key);
    if (value == null || value.isEmpty()) {
      throw new IllegalArgumentException("missing field " + key);
    }
    return value;
  }

  /** Writes the spec atomically. */
  public void write(Path file) throws IOException {
    JsonObject json =
        JsonObject.of(
            "id", id,
            "machine", machine,
            "dataDirectory", dataDirectory.toString(),
            "members", members,
            "nodes", nodes);
    processes.word().ifPresent(word -> json.put("processes", word));
    kubeconfig.ifPresent(path -> json.put("kubeconfig", path.toString()));
    if (site.isMachine()) {
      json.put("site", site.toJson());
    } else if (!site.equals(Site.DEVELOPMENT)) {
      json.put(IP_FAMILY, IpFamilies.of(site).word());
    }
    if (waysIn.gateway()) {
      json.put("gateway", true);
    }
    if (!waysIn.balancerPool().isEmpty()) {
      json.put("loadBalancerPool", waysIn.balancerPool());
    }
    joined.ifPresent(store -> json.put("joined", store.toJson()));
    if (proxyMode != ProxyMode.NFTABLES) {
      json.put(PROXY_MODE, proxyMode.flagValue());
    }
    if (outbound) {
      json.put("outbound", true);
    }
    if (!arguments.equals(ComponentArguments.NONE)) {
      json.put("arguments", arguments.toJson());
    }
    writeWhole(file, new String(Json.writeIndented(json), StandardCharsets.UTF_8));
  }

  /** Replaces a file by an atomic rename. */
  public static void writeWhole(Path file, String text) throws IOException {
    Path fresh = file.resolveSibling("." + file.getFileName() + ".new");
    Files.writeString(fresh, text);
    Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }

  /** Returns an ID for this host that is stable across reboots. */
  public static String thisMachine() throws IOException {
    for (Path file : new Path[] {Path.of("/etc/machine-id"), Path.of("/etc/hostname")}) {
      if (Files.isReadable(file)) {
        String text = Files.readString(file).strip();
        if (!text.isEmpty()) {
          return text;
        }
      }
    }
    return "unknown";
  }
}
