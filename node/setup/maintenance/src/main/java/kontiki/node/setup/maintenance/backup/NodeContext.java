package kontiki.node.setup.maintenance.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import kontiki.node.setup.host.system.Host;
import kontiki.node.setup.maintenance.backup.NodeTask.PodHooks;
import kontiki.node.setup.spec.ClusterDataDirLayout;

/**
 * What a node's part of a backup or a restore acts on.
 *
 * @param layout that of the node's host
 */
public record NodeContext(
    Host host,
    ClusterApi api,
    ContainerRuntime runtime,
    ClusterDataDirLayout layout,
    String node,
    Consumer<String> progress) {

  /** Returns the directory of the node's volumes. */
  Path volumes() {
    return layout.volumes(node);
  }

  /** Returns the file or directory with a volume's data. A bind mount's path may be a link. */
  Path dataOf(NodeTask.Volume volume) throws IOException {
    return volume.hostPath().isEmpty()
        ? volumes().resolve(volume.handle())
        : Path.of(volume.hostPath()).toRealPath();
  }

  /** Returns the node's current pods that use a PVC of a namespace. */
  List<PodHooks> pods(String namespace) {
    return api
        .list(
            ClusterApi.in(namespace, "pods"),
            "spec.nodeName=" + node,
            pod -> !PodGroups.claimsOf(pod).isEmpty())
        .stream()
        .map(PodGroups::read)
        .toList();
  }
}
