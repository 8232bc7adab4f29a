package kontiki.node.setup.bootstrap.controlplane;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAddress;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import kontiki.base.cli.Step;
import kontiki.base.files.DurableFiles;
import kontiki.kvstore.api.pb.Member;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.ProgramName;
import kontiki.node.setup.spec.SavedApiServerAddresses;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.client.ListOptions;
import kontiki.pki.ca.PkiDirectory;

/**
 * Removes a control plane from a cluster that keeps running without it.
 *
 * @param spec the spec of this host, which is a control plane
 */
public record ControlPlaneRemover(ClusterSpec spec) {
  private PkiDirectory pki() {
    return PkiDirectory.open(spec.layout().pki());
  }

  /** Returns the etcd client URLs of all known control planes, with the local one last. */
  private List<String> etcdEndpoints() throws IOException {
    return SavedApiServerAddresses.read(spec).reversed().stream()
        .map(SavedApiServerAddresses::host)
        .map(EtcdMembership::clientUrl)
        .toList();
  }

  /** Returns whether this host knows of other control planes. Reads only local files. */
  public boolean hasOthers() throws IOException {
    return !Files.exists(spec.layout().lastMemberMarker())
        && (spec.joined().isPresent() || SavedApiServerAddresses.read(spec).size() > 1);
  }

  /**
   * Removes this host's etcd member. If it is the last one, that is recorded instead, because a
   * reset that is run again after it has stopped the member cannot ask anyone.
   *
   * @return whether other members remain
   */
  public boolean leave() throws IOException, InterruptedException {
    try (EtcdMembership members = EtcdMembership.connect(etcdEndpoints(), pki())) {
      if (members.leave(EtcdMembership.peerUrl(spec.network().address()))) {
        return true;
      }
    }
    DurableFiles.write(spec.layout().lastMemberMarker(), new byte[0]);
    return false;
  }

  /**
   * Returns a self-contained kubeconfig for the remaining API servers, which still works after the
   * local files are deleted.
   */
  public KubeConfig kubeconfigForOthers() throws IOException {
    List<String> others = SavedApiServerAddresses.otherUrls(spec);
    return new KubeconfigGenerator(pki(), spec.network()).admin().withServers(others);
  }

  /** A control plane whose host no longer responds. */
  public record LostHost(String node, String peerUrl) {}

  /**
   * Finds a control plane whose host is lost. Changes nothing.
   *
   * @param name the node name or the member name
   * @throws IOException if the member still responds or does not exist
   */
  public LostHost findLost(String name) throws IOException, InterruptedException {
    try (ApiClient api = ApiClient.connect(KubeconfigGenerator.hostKubeconfig(spec));
        EtcdMembership members = EtcdMembership.connect(etcdEndpoints(), pki())) {
      List<Node> nodes = api.resource(Node.class).list(ListOptions.ALL).items();
      List<Member> lost =
          members.all().stream()
              .filter(member ->
                  member.getName().equals(name)
                      || nodeName(member, nodes, name).filter(name::equals).isPresent())
              .toList();
      if (lost.isEmpty()) {
        throw new IOException(
            "there is no etcd member on %1$s: run '%2$s status' to list the members. If only its Node is left, run 'kontiki ctl delete node %1$s'"
                .formatted(name, ProgramName.NAME));
      }
      if (EtcdMembership.responds(lost.getFirst(), pki())) {
        throw new IOException(
            name
                + " is still running: run '"
                + ProgramName.NAME
                + " reset' there instead, which also deletes its data; nothing was changed");
      }
      return new LostHost(
          nodeName(lost.getFirst(), nodes, name).orElse(name), lost.getFirst().getPeerURLs(0));
    }
  }

  /** The member comes first, because a second run needs the Node to find its address. */
  public List<Step> removalSteps(LostHost host) {
    return List.of(
        new Step(
            "remove-etcd-member",
            "Remove the etcd member at %s.".formatted(host.peerUrl()),
            () -> {
              try (EtcdMembership members = EtcdMembership.connect(etcdEndpoints(), pki())) {
                members.leave(host.peerUrl());
              }
            }),
        new Step(
            "delete-node",
            "Delete the Node %s.".formatted(host.node()),
            () -> {
              try (ApiClient api = ApiClient.connect(KubeconfigGenerator.hostKubeconfig(spec))) {
                api.resource(Node.class).deleteIfPresent(host.node(), DeleteOptions.DEFAULT);
              }
            }));
  }

  /**
   * Returns the name of the Node at a member's address. A worker may have taken over the address,
   * so only control plane nodes and the node that the user named are considered.
   */
  static Optional<String> nodeName(Member member, List<Node> nodes, String named) {
    return nodes.stream()
        .filter(node ->
            address(node)
                .map(EtcdMembership::peerUrl)
                .filter(member.getPeerURLsList()::contains)
                .isPresent())
        .map(Node::getMetadata)
        .filter(node ->
            node.getName().equals(named)
                || node.getLabels().containsKey("node-role.kubernetes.io/control-plane"))
        .map(ObjectMeta::getName)
        .min(Comparator.comparing(node -> !node.equals(named)));
  }

  /** Returns the node's InternalIP. */
  private static Optional<String> address(Node node) {
    return node.getStatus() == null
        ? Optional.empty()
        : node.getStatus().getAddresses().stream()
            .filter(item -> item.getType().equals("InternalIP"))
            .map(NodeAddress::getAddress)
            .findFirst();
  }

  /** Returns whether a node is Ready and runs on a host other than the one with this address. */
  public static boolean isReadyOnOtherHost(Node node, String hostAddress) {
    return node.getStatus() != null
        && node.getStatus().getConditions().stream()
            .anyMatch(item -> "Ready".equals(item.getType()) && "True".equals(item.getStatus()))
        && !address(node).equals(Optional.of(hostAddress));
  }
}
