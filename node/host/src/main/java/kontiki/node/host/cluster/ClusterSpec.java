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
 * What a cluster on this machine is: written into its data directory before anything else, so that
 * even a half-made cluster is known as one.
 *
 * @param id random, of this cluster alone: every process of it bears it
 * @param machine the machine that it was made on
 * @param dataDirectory absolute
 * @param processes how its roles are spread over processes
 * @param kubeconfig the file of the user that bears the context; empty if none was written
 * @param site where it is reached, and what addresses it has
 * @param waysIn how it is reached from outside
 * @param joined how this machine's member came into the store; empty where the store began here
 * @param proxyMode how its nodes lead connections to services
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

  /** Environment variable that says to which cluster a process belongs. */
  public static final String CLUSTER_VARIABLE = "KONTIKI_CLUSTER";

  /** Environment variable that says which component a process is. */
  public static final String COMPONENT_VARIABLE = "KONTIKI_COMPONENT";

  /** An isolated one, with no flags of the user's. */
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

  /** One with the usual proxy. */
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

  /** A cluster of {@code up}. */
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

  /** One with no ways in but the ports of its nodes, whose store, if it has one, began here. */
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

  /** The nodes on this machine. */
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

  /** The addresses of a node of this machine, one of each family that the cluster has. */
  public List<String> addresses(NodePlace place) {
    return site.isMachine()
        ? site.addresses()
        : site.families().stream().map(family -> Addresses.of(family, place.address())).toList();
  }

  /** Whether the API server and all that belongs to it are on this machine. */
  public boolean hasControlPlane() {
    return members > 0;
  }

  /** Every port that it needs on the machine's own addresses. */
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

  /** The command that ends what there is of it here, and deletes it. */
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

  /** The same cluster in another place, where its store begins anew. */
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

  /** Reads a specification; empty if the file is not there. */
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
              ProxyMode.of(json.string(PROXY_MODE, ProxyMode.NFTABLES.word())),
              json.bool("outbound"),
              ComponentArguments.of(json.ensureObject("arguments"))));
    } catch (IllegalArgumentException wrong) {
      throw new IOException(file + " is not a cluster's description: " + wrong.getMessage(), wrong);
    }
  }

  static String required(JsonObject json, String key) {
    String value = json.string(key);
    if (value == null || value.isEmpty()) {
      throw new IllegalArgumentException("it has no " + key);
    }
    return value;
  }

  /** Writes it, whole or not at all. */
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
      json.put(PROXY_MODE, proxyMode.word());
    }
    if (outbound) {
      json.put("outbound", true);
    }
    if (!arguments.equals(ComponentArguments.NONE)) {
      json.put("arguments", arguments.toJson());
    }
    writeWhole(file, new String(Json.writeIndented(json), StandardCharsets.UTF_8));
  }

  /** Replaces a file by one move. */
  public static void writeWhole(Path file, String text) throws IOException {
    Path fresh = file.resolveSibling("." + file.getFileName() + ".new");
    Files.writeString(fresh, text);
    Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }

  /** What tells this machine from others: survives a restart. */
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
