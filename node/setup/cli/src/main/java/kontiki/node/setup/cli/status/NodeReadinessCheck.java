package kontiki.node.setup.cli.status;

import io.fabric8.kubernetes.api.model.Node;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import kontiki.base.cli.ErrorFormatter;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.LocalNode;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.controllers.nodelifecycle.NodeHealth;
import kontiki.pki.ca.PkiException;

/** The check of {@code status --nodes}. */
final class NodeReadinessCheck {
  private NodeReadinessCheck() {}

  /** Returns nothing only if the nodes are known to be Ready. A worker may read only its own. */
  static List<String> problems(ClusterSpec cluster) {
    ListOptions visible =
        cluster.hasControlPlane()
            ? ListOptions.ALL
            : ListOptions.fields("metadata.name=" + cluster.network().node());
    try (ApiClient api =
        cluster.hasControlPlane()
            ? KubeconfigGenerator.connectAsAdmin(cluster)
            : ApiClient.connect(KubeconfigGenerator.hostKubeconfig(cluster))) {
      return problems(
          api.resource(Node.class).listAll(visible).items(),
          cluster.localNodes().stream().map(LocalNode::name).toList());
    } catch (IOException | ApiException | PkiException failure) {
      return List.of("their state is unknown: " + ErrorFormatter.text(failure));
    }
  }

  /**
   * @param expected the nodes of this host, which must also exist
   */
  static List<String> problems(List<Node> nodes, List<String> expected) {
    Set<String> notReady = new TreeSet<>(expected);
    for (Node node : nodes) {
      if (NodeHealth.isReady(node)) {
        notReady.remove(node.getMetadata().getName());
      } else {
        notReady.add(node.getMetadata().getName());
      }
    }
    return notReady.stream().map(name -> name + " is not Ready").toList();
  }
}
