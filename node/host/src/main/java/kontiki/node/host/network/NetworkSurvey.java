package kontiki.node.host.network;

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
import kontiki.node.host.cluster.Addresses;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.supervise.Kubeconfigs;
import kontiki.node.proxy.peers.NodeConnectivityProber;
import kontiki.node.proxy.peers.PeerNode;
import kontiki.node.proxy.peers.PeerReachability;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.client.ListOptions;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.Reach;
import kontiki.pki.transport.TlsIdentity;

/**
 * Queries every node for the peers that it can reach, authenticating with this host's node-to-node
 * certificate.
 */
public final class NetworkSurvey {
  private static final int AT_ONCE = 64;

  private static final int OK = 200;

  private final ClusterSpec cluster;
  private final PkiDirectory pki;

  public NetworkSurvey(ClusterSpec cluster) {
    this.cluster = cluster;
    this.pki = PkiDirectory.open(cluster.layout().pki());
  }

  /** A node as listed by the API server. */
  private record Known(PeerNode peer, Optional<String> unready) {}

  /**
   * Queries all nodes. Takes a few seconds if a node does not respond.
   *
   * @throws IOException if this host has no node-to-node certificate
   */
  public NetworkOutlook take() throws IOException, InterruptedException {
    TlsIdentity own = identity();
    List<Known> nodes;
    String lack = "";
    try {
      nodes = nodes();
    } catch (ApiException away) {
      lack = "Cannot list the nodes, so only those on this host are shown: " + away.getMessage();
      nodes =
          cluster.places().stream()
              .map(
                  place -> new Known(new PeerNode(place.name(), place.address()), Optional.empty()))
              .toList();
    }
    List<NodeView> views = new ArrayList<>();
    try (ExecutorService questions =
        Executors.newFixedThreadPool(AT_ONCE, Thread.ofVirtual().name("survey-", 0).factory())) {
      List<Future<NodeView>> answers =
          nodes.stream().map(node -> questions.submit(() -> ask(own, node))).toList();
      for (Future<NodeView> answer : answers) {
        views.add(answer.get());
      }
    } catch (ExecutionException failed) {
      throw new IOException("cannot query the nodes: " + failed.getCause(), failed);
    }
    return new NetworkOutlook(views, lack);
  }

  private TlsIdentity identity() throws IOException {
    String name = cluster.hasControlPlane() ? PkiDirectory.HEALTH : cluster.site().node();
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
        pki.authority(CertificateSet.NODE));
  }

  private List<Known> nodes() throws IOException {
    KubeConfig access =
        cluster.hasControlPlane()
            ? new Kubeconfigs(pki, cluster.site()).followed()
            : KubeConfig.load(Kubeconfigs.ownOf(cluster));
    try (ApiClient api = ApiClient.connect(access)) {
      return api.resource(Node.class).list(ListOptions.ALL).items().stream()
          .flatMap(node -> known(node).stream())
          .toList();
    }
  }

  /** Returns empty for a node without an address, whose kubelet has never reported. */
  private static Optional<Known> known(Node node) {
    if (node.getStatus() == null || node.getStatus().getAddresses() == null) {
      return Optional.empty();
    }
    return node.getStatus().getAddresses().stream()
        .filter(address -> "InternalIP".equals(address.getType()))
        .findFirst()
        .map(address ->
            new Known(
                new PeerNode(node.getMetadata().getName(), address.getAddress()), unready(node)));
  }

  private static Optional<String> unready(Node node) {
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

  private static NodeView ask(TlsIdentity own, Known node) throws IOException {
    InetSocketAddress address =
        new InetSocketAddress(InetAddress.ofLiteral(node.peer.address()), Addresses.PROXY_PORT);
    try {
      Reach.Answer answer =
          Reach.ask(
              own, address, NodeConnectivityProber.PATH, NodeConnectivityProber.PROBE_TIMEOUT);
      // A node on an older release does not probe its peers, and returns 404.
      List<PeerReachability> ways =
          answer.status() == OK
              ? PeerReachability.of(
                  Json.parseObject(answer.body().getBytes(StandardCharsets.UTF_8)))
              : List.of();
      return new NodeView(node.peer, node.unready, Optional.empty(), ways);
    } catch (Reach.UnreachedException unreached) {
      PeerReachability sight =
          new PeerReachability(
              node.peer,
              Optional.of(unreached.obstacle()),
              String.valueOf(unreached.getMessage()),
              Duration.ZERO,
              Instant.now().truncatedTo(ChronoUnit.SECONDS));
      return new NodeView(node.peer, node.unready, Optional.of(sight), List.of());
    }
  }
}
