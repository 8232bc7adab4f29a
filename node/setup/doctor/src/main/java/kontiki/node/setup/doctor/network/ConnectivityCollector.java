package kontiki.node.setup.doctor.network;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeCondition;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import kontiki.node.proxy.peers.ConnectivityProbeTarget;
import kontiki.node.proxy.peers.NodeConnectivityProber;
import kontiki.node.proxy.peers.NodeProbeResult;
import kontiki.node.setup.spec.ClusterNetworkDefaults;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.client.ListOptions;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.ReachabilityProbe;
import kontiki.pki.transport.TlsIdentity;

/** Asks every node which peers it can reach, using this host's node-to-node certificate. */
public final class ConnectivityCollector {
  private static final int MAX_CONCURRENT_REQUESTS = 64;

  private static final int OK = 200;

  private final ClusterSpec cluster;
  private final PkiDirectory pki;

  public ConnectivityCollector(ClusterSpec cluster) {
    this.cluster = cluster;
    this.pki = PkiDirectory.open(cluster.layout().pki());
  }

  /** A node as listed by the API server. */
  private record RegisteredNode(ConnectivityProbeTarget peer, Optional<String> notReadyReason) {}

  /**
   * Queries all nodes. Takes a few seconds if a node does not respond.
   *
   * @throws IOException if this host has no node-to-node certificate
   */
  public ConnectivityReport collect() throws IOException, InterruptedException {
    TlsIdentity clientIdentity = identity();
    List<RegisteredNode> nodes;
    String incompleteReason = "";
    try {
      nodes = listNodes();
    } catch (ApiException unavailable) {
      incompleteReason =
          "Cannot list the nodes, so only those on this host are shown: "
              + unavailable.getMessage();
      nodes =
          cluster.localNodes().stream()
              .map(place ->
                  new RegisteredNode(
                      new ConnectivityProbeTarget(place.name(), place.address()), Optional.empty()))
              .toList();
    }
    List<NodeConnectivity> views = new ArrayList<>();
    try (ExecutorService executor =
        Executors.newFixedThreadPool(
            MAX_CONCURRENT_REQUESTS, Thread.ofVirtual().name("survey-", 0).factory())) {
      List<Future<NodeConnectivity>> futures =
          nodes.stream().map(node -> executor.submit(() -> query(clientIdentity, node))).toList();
      for (Future<NodeConnectivity> response : futures) {
        views.add(response.get());
      }
    } catch (ExecutionException failed) {
      throw new IOException("cannot query the nodes: " + failed.getCause(), failed);
    }
    return new ConnectivityReport(views, incompleteReason);
  }

  private TlsIdentity identity() throws IOException {
    String name = cluster.hasControlPlane() ? PkiDirectory.HEALTH : cluster.network().node();
    if (!Files.exists(pki.certificate(CertificateSet.NODE, name))) {
      throw new IOException(
          "this host has no node-to-node certificate yet ("
              + pki.certificate(CertificateSet.NODE, name)
              + "): it is issued within an hour of startup, once the control plane runs this"
              + " release too");
    }
    return TlsIdentity.load(
        pki.certificate(CertificateSet.NODE, name),
        pki.key(CertificateSet.NODE, name),
        pki.caCertificate(CertificateSet.NODE));
  }

  private List<RegisteredNode> listNodes() throws IOException {
    KubeConfig kubeconfig =
        cluster.hasControlPlane()
            ? new KubeconfigGenerator(pki, cluster.network()).reloadingAdmin()
            : KubeconfigGenerator.hostKubeconfig(cluster);
    try (ApiClient api = ApiClient.connect(kubeconfig)) {
      return api.resource(Node.class).list(ListOptions.ALL).items().stream()
          .flatMap(node -> toRegisteredNode(node).stream())
          .toList();
    }
  }

  /** Returns empty for a node without an address, whose kubelet has never reported. */
  private static Optional<RegisteredNode> toRegisteredNode(Node node) {
    if (node.getStatus() == null || node.getStatus().getAddresses() == null) {
      return Optional.empty();
    }
    return node.getStatus().getAddresses().stream()
        .filter(address -> "InternalIP".equals(address.getType()))
        .findFirst()
        .map(address ->
            new RegisteredNode(
                new ConnectivityProbeTarget(node.getMetadata().getName(), address.getAddress()),
                notReadyReason(node)));
  }

  private static Optional<String> notReadyReason(Node node) {
    Optional<NodeCondition> ready =
        Optional.ofNullable(node.getStatus().getConditions()).stream()
            .flatMap(List::stream)
            .filter(condition -> "Ready".equals(condition.getType()))
            .findFirst();
    return ready.isEmpty()
        ? Optional.of("its kubelet has not posted a status yet")
        : ready
            .filter(condition -> !"True".equals(condition.getStatus()))
            .map(condition -> String.valueOf(condition.getMessage()));
  }

  private static NodeConnectivity query(TlsIdentity clientIdentity, RegisteredNode node)
      throws IOException {
    InetSocketAddress address =
        new InetSocketAddress(
            InetAddress.ofLiteral(node.peer.address()), ClusterNetworkDefaults.PROXY_PORT);
    try {
      ReachabilityProbe.Response response =
          ReachabilityProbe.get(
              clientIdentity,
              address,
              NodeConnectivityProber.PATH,
              NodeConnectivityProber.PROBE_TIMEOUT);
      List<NodeProbeResult> links =
          response.status() == OK
              ? NodeProbeResult.of(
                  Json.parseObject(response.body().getBytes(StandardCharsets.UTF_8)))
              : List.of();
      return new NodeConnectivity(node.peer, node.notReadyReason, Optional.empty(), links);
    } catch (ReachabilityProbe.UnreachableException unreachable) {
      NodeProbeResult reachability =
          new NodeProbeResult(
              node.peer,
              Optional.of(unreachable.reason()),
              String.valueOf(unreachable.getMessage()),
              Duration.ZERO,
              Instant.now().truncatedTo(ChronoUnit.SECONDS));
      return new NodeConnectivity(
          node.peer, node.notReadyReason, Optional.of(reachability), List.of());
    }
  }
}
