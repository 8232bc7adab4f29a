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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import kontiki.base.time.Poller;
import kontiki.node.setup.host.system.DirectoryTrees;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.volume.NodeDisk;
import kontiki.orchestrator.client.volume.VolumeMatch;

/** Moves the pods off nodes of {@code up} before they are removed. Not thread-safe. */
final class NodeDrainer {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final int TOO_MANY_REQUESTS = 429;

  private final ApiClient api;
  private final ClusterDataDirLayout layout;
  private final Consumer<String> progress;
  private final Set<String> reported = new HashSet<>();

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
    Poller poller = new Poller(TIMEOUT, POLL_INTERVAL);
    for (List<Pod> pods = pods(nodes); !pods.isEmpty(); pods = pods(nodes)) {
      pods.stream().filter(pod -> !pod.isMarkedForDeletion()).forEach(this::evict);
      if (!poller.pause()) {
        throw new IOException(
            ("these pods have not left after %d minutes: %s. No node was removed. Delete them and"
                    + " run this command again, or keep the nodes with 'kubectl uncordon %s'")
                .formatted(
                    TIMEOUT.toMinutes(),
                    String.join(", ", pods.stream().map(NodeDrainer::name).toList()),
                    String.join(" ", nodes)));
      }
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
      boolean isFinished = List.of("Succeeded", "Failed").contains(pod.getStatus().getPhase());
      if (controller(pod).isEmpty() && !isFinished && !pod.isMarkedForDeletion()) {
        lost.add("pod " + name(pod) + " (no controller would recreate it)");
      }
    }
    if (!lost.isEmpty()) {
      throw new IOException(
          ("removing %s would delete %s. No node was removed. Save what you need, delete these"
                  + " yourself, and run this command again")
              .formatted(String.join(", ", nodes), String.join(", ", lost)));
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
        .map(node -> ListOptions.fields("spec.nodeName=" + node))
        .flatMap(selection -> api.resource(Pod.class).listAll(selection).items().stream())
        .filter(pod -> controller(pod).filter(List.of("DaemonSet", "Node")::contains).isEmpty())
        .toList();
  }

  /** Returns the kind of the pod's controller. That of a static pod's mirror is its Node. */
  private static Optional<String> controller(Pod pod) {
    return pod.getMetadata().getOwnerReferences().stream()
        .filter(owner -> Boolean.TRUE.equals(owner.getController()))
        .map(OwnerReference::getKind)
        .findFirst();
  }

  private void evict(Pod pod) {
    String name = pod.getMetadata().getName();
    Map<String, Object> eviction =
        Map.of(
            "apiVersion",
            "policy/v1",
            "kind",
            "Eviction",
            "metadata",
            Map.of("name", name),
            "deleteOptions",
            Map.of("preconditions", Map.of("uid", pod.getMetadata().getUid())));
    try {
      api.resource(Pod.class)
          .inNamespace(pod.getMetadata().getNamespace())
          .subresource("POST", name, "eviction", eviction);
      progress.accept("evicted pod " + name(pod));
    } catch (ApiException refused) {
      if (refused.code() == TOO_MANY_REQUESTS) {
        if (reported.add(name(pod))) {
          progress.accept("waiting to evict pod " + name(pod) + ": " + refused.getMessage());
        }
      } else if (!refused.isNotFound() && !refused.isConflict()) {
        throw refused;
      }
    }
  }

  private static String name(Pod pod) {
    return pod.getMetadata().getNamespace() + "/" + pod.getMetadata().getName();
  }
}
