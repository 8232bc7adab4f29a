package kontiki.node.setup.bootstrap.start;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import kontiki.node.setup.host.system.DirectoryTrees;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.PodEvictor;
import kontiki.orchestrator.objects.volume.NodeDisk;
import kontiki.orchestrator.objects.volume.VolumeMatch;

/** Moves the pods off nodes of {@code up} before they are removed. Not thread-safe. */
final class NodeDrainer implements PodEvictor.Listener {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private final ApiClient api;
  private final ClusterDataDirLayout layout;
  private final Consumer<String> progress;

  NodeDrainer(ApiClient api, ClusterDataDirLayout layout, Consumer<String> progress) {
    this.api = api;
    this.layout = layout;
    this.progress = progress;
  }

  /**
   * Cordons the nodes and evicts their pods, except static pods and those of DaemonSets.
   *
   * @throws IOException if the nodes hold something that would be lost, or on a timeout
   */
  void drain(List<String> nodes) throws IOException, InterruptedException {
    checkNothingIsLost(nodes);
    for (String node : nodes) {
      if (api.resource(Node.class).find(node).isPresent()) {
        api.resource(Node.class).mergePatch(node, Map.of("spec", Map.of("unschedulable", true)));
      }
    }
    progress.accept("draining " + String.join(", ", nodes));
    List<Pod> left =
        new PodEvictor(api, PodEvictor.Settings.DEFAULT, this).evictAll(() -> pods(nodes), TIMEOUT);
    if (!left.isEmpty()) {
      throw new IOException(
          ("these pods have not left after %d minutes: %s. No node was removed. Delete them and"
                  + " run this command again, or keep the nodes with 'kontiki ctl uncordon %s'")
              .formatted(
                  TIMEOUT.toMinutes(),
                  String.join(", ", left.stream().map(PodEvictor::name).toList()),
                  String.join(" ", nodes)));
    }
    // A volume may have been provisioned just before the nodes were cordoned.
    checkNothingIsLost(nodes);
  }

  /** Throws if the nodes have a volume, or a pod that no controller would recreate. */
  void checkNothingIsLost(List<String> nodes) throws IOException {
    List<PersistentVolume> volumes =
        api.resource(PersistentVolume.class).listAll(ListOptions.ALL).items();
    List<String> lost = new ArrayList<>();
    for (String node : nodes) {
      lost.addAll(volumesOn(node, volumes));
    }
    for (Pod pod : pods(nodes)) {
      if (controller(pod).isEmpty() && !PodEvictor.isFinished(pod) && !pod.isMarkedForDeletion()) {
        lost.add("pod " + PodEvictor.name(pod) + " (no controller would recreate it)");
      }
    }
    if (!lost.isEmpty()) {
      throw new IOException(
          ("removing %s would delete %s. No node was removed. Save what you need, delete these"
                  + " yourself, and run this command again. To take the volumes to other nodes"
                  + " instead, run 'kontiki ctl drain %s --ignore-daemonsets --move-volumes'")
              .formatted(
                  String.join(", ", nodes), String.join(", ", lost), String.join(" ", nodes)));
    }
  }

  /** Describes the node's volumes, including retained directories whose PV is gone. */
  private List<String> volumesOn(String name, List<PersistentVolume> volumes) throws IOException {
    Optional<Node> node = api.resource(Node.class).find(name);
    List<Path> directories = new ArrayList<>(DirectoryTrees.list(layout.volumes(name)));
    directories.removeIf(path -> !NodeDisk.isHandle(String.valueOf(path.getFileName())));
    List<String> found = new ArrayList<>();
    for (PersistentVolume volume : volumes) {
      Optional<Path> directory = NodeDisk.handle(volume).map(layout.volumes(name)::resolve);
      if (directory.isPresent()
          && (directories.remove(directory.get())
              || node.filter(one -> VolumeMatch.matchesNodeAffinity(volume, one)).isPresent())) {
        ObjectReference claim = volume.getSpec().getClaimRef();
        found.add(
            claim == null || VolumeMatch.phase(volume).equals("Released")
                ? "PV " + volume.getMetadata().getName()
                : "PVC " + claim.getNamespace() + "/" + claim.getName());
      }
    }
    directories.forEach(directory -> found.add("the volume in " + directory));
    return found;
  }

  private List<Pod> pods(List<String> nodes) {
    return nodes.stream()
        .flatMap(node -> PodEvictor.podsOn(api, node).stream())
        .filter(pod -> controller(pod).filter(List.of("DaemonSet", "Node")::contains).isEmpty())
        .toList();
  }

  /** Returns the kind of the pod's controller. That of a static pod's mirror is its Node. */
  private static Optional<String> controller(Pod pod) {
    return Owners.controllerOf(pod).map(OwnerReference::getKind);
  }

  @Override
  public void evicting(Pod pod) {
    progress.accept("evicting pod " + PodEvictor.name(pod));
  }

  @Override
  public void blocked(Pod pod, String reason) {
    progress.accept("waiting to evict pod " + PodEvictor.name(pod) + ": " + reason);
  }

  @Override
  public void gone(Pod pod) {
    progress.accept("evicted pod " + PodEvictor.name(pod));
  }
}
