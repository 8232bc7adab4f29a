package kontiki.node.host.plane;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAddress;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import kontiki.kvstore.api.pb.Member;
import kontiki.node.host.cluster.ApiServers;
import kontiki.node.host.cluster.Called;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.supervise.Kubeconfigs;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.ca.PkiDirectory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes a control plane from a cluster that keeps running without it. */
public final class Departure {
  private static final Logger LOG = LoggerFactory.getLogger(Departure.class);

  private final ClusterSpec spec;

  /**
   * Creates a remover that runs on a control plane.
   *
   * @param spec the spec of this host
   */
  public Departure(ClusterSpec spec) {
    this.spec = spec;
  }

  private PkiDirectory pki() {
    return PkiDirectory.open(spec.layout().pki());
  }

  /** Returns the etcd client URLs of all known control planes, with the local one last. */
  private List<String> stores() throws IOException {
    return ApiServers.read(spec).reversed().stream()
        .map(ApiServers::host)
        .map(StoreMembers::clientUrl)
        .toList();
  }

  /** Returns whether this host knows of other control planes. Reads only local files. */
  public boolean hasOthers() throws IOException {
    return spec.joined().isPresent() || ApiServers.read(spec).size() > 1;
  }

  /**
   * Removes this host's etcd member.
   *
   * @return whether other members remain
   */
  public boolean leave() throws IOException, InterruptedException {
    try (StoreMembers members = StoreMembers.connect(stores(), pki())) {
      return members.leave(StoreMembers.peerUrl(spec.site().address()));
    }
  }

  /**
   * Returns a self-contained kubeconfig for the remaining API servers, which still works after the
   * local files are deleted.
   */
  public KubeConfig toOthers() throws IOException {
    List<String> others =
        ApiServers.read(spec).stream()
            .filter(server -> !server.equals(spec.site().server()))
            .map(server -> "https://" + server)
            .toList();
    return new Kubeconfigs(pki(), spec.site()).admin().withServers(others);
  }

  /**
   * Removes the etcd member and the Node of a control plane whose host is lost.
   *
   * @param name the node name, or the member name if the Node no longer exists
   * @throws IOException if the member still responds or does not exist
   */
  public void remove(String name) throws IOException, InterruptedException {
    try (ApiClient api = ApiClient.connect(KubeConfig.load(Kubeconfigs.ownOf(spec)));
        StoreMembers members = StoreMembers.connect(stores(), pki())) {
      Optional<Node> node = api.resource(Node.class).find(name);
      Optional<String> address = node.flatMap(Departure::address);
      List<Member> lost =
          members.all().stream()
              .filter(member ->
                  member.getName().equals(name)
                      || address
                          .filter(
                              own -> member.getPeerURLsList().contains(StoreMembers.peerUrl(own)))
                          .isPresent())
              .toList();
      if (lost.isEmpty()) {
        throw new IOException(
            "there is no etcd member on "
                + name
                + ": run '"
                + Called.NAME
                + " status' to list the members");
      }
      if (StoreMembers.answers(lost.getFirst(), pki())) {
        throw new IOException(
            name
                + " is still running: run '"
                + Called.NAME
                + " reset' there instead; nothing was changed");
      }
      boolean unused = members.leave(lost.getFirst().getPeerURLs(0));
      if (node.isPresent()) {
        boolean deleted = api.resource(Node.class).deleteIfPresent(name, DeleteOptions.DEFAULT);
        LOG.debug("node={} deleted={}", name, deleted);
      }
    }
  }

  /** Returns the node's InternalIP. */
  private static Optional<String> address(Node node) {
    return node.getStatus() == null
        ? Optional.empty()
        : node.getStatus().getAddresses().stream()
            .filter(one -> one.getType().equals("InternalIP"))
            .map(NodeAddress::getAddress)
            .findFirst();
  }

  /** Returns whether a node is Ready and runs on a host other than the one with this address. */
  public static boolean livesElsewhere(Node node, String own) {
    return node.getStatus() != null
        && node.getStatus().getConditions().stream()
            .anyMatch(one -> "Ready".equals(one.getType()) && "True".equals(one.getStatus()))
        && !address(node).equals(Optional.of(own));
  }
}
