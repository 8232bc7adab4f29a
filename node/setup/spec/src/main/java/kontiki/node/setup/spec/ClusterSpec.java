package kontiki.node.setup.spec;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kontiki.base.files.DurableFiles;
import kontiki.node.proxy.ProxyMode;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;

/**
 * Describes the cluster on this host. It is written to the data directory before anything else, so
 * that even a partly created cluster is recognized.
 *
 * @param id a random ID that every process of the cluster carries
 * @param machineId the ID of the host it was created on
 * @param dataDirectory an absolute path
 * @param processes how its components are grouped into processes
 * @param kubeconfig the user's kubeconfig that holds its context; empty if none was written
 * @param network its addresses and CIDRs
 * @param ingress how external traffic reaches it
 * @param joined how this host's member joined etcd; empty if etcd was bootstrapped here
 * @param proxyMode how its nodes route Service traffic
 * @param outbound whether the nodes of {@code up} reach other networks through the host
 * @param arguments the flags that the user has added to its components
 */
public record ClusterSpec(
    String id,
    String machineId,
    Path dataDirectory,
    int members,
    int nodes,
    ProcessMode processes,
    Optional<Path> kubeconfig,
    NetworkSpec network,
    ExternalTrafficSettings ingress,
    Optional<EtcdJoinState> joined,
    ProxyMode proxyMode,
    boolean outbound,
    ComponentArguments arguments) {

  private static final String PROXY_MODE = "proxyMode";
  private static final String IP_FAMILY = "ipFamily";

  /** The environment variable that identifies a process's cluster. */
  public static final String CLUSTER_VARIABLE = "KONTIKI_CLUSTER";

  /** The environment variable that identifies a process's component. */
  public static final String COMPONENT_VARIABLE = "KONTIKI_COMPONENT";

  /** Creates the spec of an isolated cluster with the default proxy mode and no extra flags. */
  public ClusterSpec(
      String id,
      String machineId,
      Path dataDirectory,
      int members,
      int nodes,
      ProcessMode processes,
      Optional<Path> kubeconfig,
      NetworkSpec network,
      ExternalTrafficSettings ingress) {
    this(
        id,
        machineId,
        dataDirectory,
        members,
        nodes,
        processes,
        kubeconfig,
        network,
        ingress,
        Optional.empty(),
        ProxyMode.NFTABLES,
        false,
        ComponentArguments.NONE);
  }

  /** Creates the spec of a cluster started by {@code up}. */
  public ClusterSpec(
      String id,
      String machineId,
      Path dataDirectory,
      int members,
      int nodes,
      ProcessMode processes,
      Optional<Path> kubeconfig) {
    this(
        id,
        machineId,
        dataDirectory,
        members,
        nodes,
        processes,
        kubeconfig,
        NetworkSpec.DEVELOPMENT,
        ExternalTrafficSettings.DEVELOPMENT);
  }

  /** Returns the spec of a new cluster on this host, with a random ID. */
  public static ClusterSpec create(
      Path directory,
      int members,
      int nodes,
      ProcessMode processes,
      NetworkSpec network,
      ExternalTrafficSettings ingress)
      throws IOException {
    String id = UUID.randomUUID().toString();
    return new ClusterSpec(
        id,
        localMachineId(),
        directory,
        members,
        nodes,
        processes,
        Optional.empty(),
        network,
        ingress);
  }

  /** Returns the nodes on this host. */
  public List<LocalNode> localNodes() {
    return network.isHostNode() && runsNodes()
        ? List.of(new LocalNode(network.node(), network.address()))
        : IntStream.rangeClosed(1, nodes)
            .mapToObj(one ->
                new LocalNode(
                    slot().nodeName(one), slot().nodeAddress(network.families().getFirst(), one)))
            .toList();
  }

  /** Returns a local node's addresses, one for each of the cluster's IP families. */
  public List<String> addresses(LocalNode node) {
    return network.isHostNode()
        ? network.addresses()
        : network.families().stream()
            .map(family -> slot().inFamily(family, node.address()))
            .toList();
  }

  /**
   * Returns false for a migrated control plane whose host still runs kubeadm's kubelet. Kontiki
   * must then leave the host's container runtime and pod network alone.
   */
  public boolean runsNodes() {
    return nodes > 0;
  }

  /** Returns whether this host runs the control plane components. */
  public boolean hasControlPlane() {
    return members > 0;
  }

  /** Returns all ports that the cluster needs on the host's addresses. */
  public List<Integer> ports() {
    if (!network.isHostNode()) {
      return slot().hostPorts(members);
    }
    List<Integer> ports = new ArrayList<>();
    if (runsNodes()) {
      ports.addAll(List.of(ClusterNetworkDefaults.KUBELET_PORT, ClusterNetworkDefaults.PROXY_PORT));
    }
    if (ingress.gateway()) {
      ports.addAll(
          List.of(
              ClusterNetworkDefaults.HTTP_PORT,
              ClusterNetworkDefaults.HTTPS_PORT,
              ClusterNetworkDefaults.GATEWAY_PORT));
    }
    if (hasControlPlane()) {
      ports.addAll(slot().hostPorts(members));
      ports.remove((Integer) ClusterNetworkDefaults.API_PORT);
      ports.add(network.serverPort());
    }
    return ports;
  }

  /** Returns a sentence with the command that deletes this cluster's data. */
  public String teardownAdvice() {
    return HostClusters.LOCAL.teardownAdvice(this);
  }

  public Stream<Integer> memberNumbers() {
    return IntStream.rangeClosed(1, members).boxed();
  }

  /**
   * Returns the etcd endpoints that a control plane uses: its own members, or a remote one while
   * the local member is a learner, which serves no clients.
   */
  public List<String> etcdEndpoints() {
    return joined
        .flatMap(EtcdJoinState::voterEndpoint)
        .map(List::of)
        .orElseGet(() -> slot().etcdEndpoints(members));
  }

  public ClusterSlot slot() {
    return network.slot();
  }

  public ClusterDataDirLayout layout() {
    return new ClusterDataDirLayout(dataDirectory);
  }

  public ClusterSpec withKubeconfig(Path file) {
    return with(processes, Optional.of(file), ingress, joined, proxyMode, outbound, arguments);
  }

  public ClusterSpec withOutbound(boolean other) {
    return with(processes, kubeconfig, ingress, joined, proxyMode, other, arguments);
  }

  public ClusterSpec withArguments(ComponentArguments other) {
    return with(processes, kubeconfig, ingress, joined, proxyMode, outbound, other);
  }

  public ClusterSpec withProcesses(ProcessMode other) {
    return with(other, kubeconfig, ingress, joined, proxyMode, outbound, arguments);
  }

  public ClusterSpec withProxyMode(ProxyMode other) {
    return with(processes, kubeconfig, ingress, joined, other, outbound, arguments);
  }

  public ClusterSpec withGateway() {
    return with(
        processes, kubeconfig, ingress.withGateway(), joined, proxyMode, outbound, arguments);
  }

  public ClusterSpec withJoined(EtcdJoinState store) {
    return with(processes, kubeconfig, ingress, Optional.of(store), proxyMode, outbound, arguments);
  }

  public ClusterSpec withNetwork(NetworkSpec other) {
    return new ClusterSpec(
        id,
        machineId,
        dataDirectory,
        members,
        nodes,
        processes,
        kubeconfig,
        other,
        ingress,
        joined,
        proxyMode,
        outbound,
        arguments);
  }

  public ClusterSpec withNodes(int count) {
    return new ClusterSpec(
        id,
        machineId,
        dataDirectory,
        members,
        count,
        processes,
        kubeconfig,
        network,
        ingress,
        joined,
        proxyMode,
        outbound,
        arguments);
  }

  /** Returns the spec for restoring this cluster elsewhere, with a newly bootstrapped etcd. */
  public ClusterSpec movedTo(String newMachineId, Path directory, NetworkSpec newNetwork) {
    return new ClusterSpec(
        id,
        newMachineId,
        directory,
        members,
        nodes,
        processes,
        Optional.empty(),
        newNetwork,
        ingress,
        Optional.empty(),
        proxyMode,
        outbound,
        arguments);
  }

  private ClusterSpec with(
      ProcessMode processes,
      Optional<Path> kubeconfig,
      ExternalTrafficSettings ingress,
      Optional<EtcdJoinState> joined,
      ProxyMode proxyMode,
      boolean outbound,
      ComponentArguments arguments) {
    return new ClusterSpec(
        id,
        machineId,
        dataDirectory,
        members,
        nodes,
        processes,
        kubeconfig,
        network,
        ingress,
        joined,
        proxyMode,
        outbound,
        arguments);
  }

  /** Reads a spec; empty if the file does not exist. */
  public static Optional<ClusterSpec> read(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      return Optional.empty();
    }
    try {
      JsonObject json = Json.parseObject(Files.readAllBytes(file));
      JsonObject network = json.object("site");
      ClusterSlot slot =
          new ClusterSlot(json.string("name", ""), Math.toIntExact(json.integer("slot", 0)));
      return Optional.of(
          new ClusterSpec(
              required(json, "id"),
              required(json, "machine"),
              Path.of(required(json, "dataDirectory")),
              Math.toIntExact(json.integer("members", 1)),
              Math.toIntExact(json.integer("nodes", 1)),
              ProcessMode.of(json.string("processes", "")),
              Optional.ofNullable(json.string("kubeconfig")).map(Path::of),
              network == null
                  ? IpFamilyMode.of(json.string(IP_FAMILY, "")).network().inSlot(slot)
                  : NetworkSpec.of(network),
              new ExternalTrafficSettings(
                  json.bool("gateway"),
                  json.string(
                      "loadBalancerPool",
                      network == null
                          ? ExternalTrafficSettings.DEVELOPMENT.loadBalancerPool()
                          : "")),
              Optional.ofNullable(json.object("joined")).map(EtcdJoinState::of),
              ProxyMode.of(json.string(PROXY_MODE, ProxyMode.NFTABLES.flagValue())),
              json.bool("outbound"),
              ComponentArguments.of(json.ensureObject("arguments"))));
    } catch (IllegalArgumentException | TreeSyntaxException invalid) {
      throw new IOException(
          file + " is not a valid cluster spec: " + invalid.getMessage(), invalid);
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
            "machine", machineId,
            "dataDirectory", dataDirectory.toString(),
            "members", members,
            "nodes", nodes);
    if (slot().isNamed()) {
      json.put("name", slot().name()).put("slot", slot().number());
    }
    processes.flagValue().ifPresent(word -> json.put("processes", word));
    kubeconfig.ifPresent(path -> json.put("kubeconfig", path.toString()));
    if (network.isHostNode()) {
      json.put("site", network.toJson());
    } else if (!network.equals(NetworkSpec.DEVELOPMENT)) {
      json.put(IP_FAMILY, IpFamilyMode.of(network).flagValue());
    }
    if (ingress.gateway()) {
      json.put("gateway", true);
    }
    json.putUnlessEmpty("loadBalancerPool", ingress.loadBalancerPool());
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
    DurableFiles.write(file, Json.writeIndented(json));
  }

  /** Replaces a file by an atomic rename. */
  public static void writeAtomically(Path file, String text) throws IOException {
    DurableFiles.writeUnsynced(file, text.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns an ID for this host that is stable across reboots. */
  public static String localMachineId() throws IOException {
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
