package kontiki.integration.volumes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import kontiki.node.kubelet.files.DirectoryListing;
import kontiki.orchestrator.objects.volume.NodeDisk;
import kontiki.orchestrator.objects.volume.VolumeMove;
import org.jspecify.annotations.Nullable;

/** A pod that writes to all volumes, its controller, and the scheduler and kubelets that run it. */
final class SimulatedApplication {
  private final MoveHistory world;
  private final List<String> handles;

  /** The directories that the pod has mounted. A mount follows a rename. */
  private final Map<String, Object> mounts = new HashMap<>();

  private @Nullable SimulatedNode node;
  private int generation;
  private boolean isEvicted;
  private int committed;

  SimulatedApplication(MoveHistory world, List<String> handles) {
    this.world = world;
    this.handles = handles;
  }

  /** Returns the content that each volume must have. */
  String committed() {
    return Integer.toString(committed);
  }

  boolean isRunning() {
    return !isEvicted && mounts.size() == handles.size();
  }

  List<Pod> pods() {
    var pod =
        new PodBuilder()
            .withNewMetadata()
            .withName("app")
            .withNamespace("default")
            .withUid("uid-" + generation)
            .withDeletionTimestamp(isEvicted ? "2027-01-01T00:00:00Z" : null)
            .addToOwnerReferences(new OwnerReferenceBuilder().withController(true).build())
            .endMetadata()
            .withNewSpec()
            .withNodeName(node == null ? null : node.name);
    handles.forEach(
        claim -> pod.addNewVolume().withNewPersistentVolumeClaim(claim, false).endVolume());
    return List.of(pod.endSpec().build());
  }

  void evict(String uid) {
    isEvicted |= node != null && uid.equals("uid-" + generation);
  }

  /** The record of the mounts is on disk, so the volumes stay in use. */
  void losePower(SimulatedNode where) {
    if (where.equals(node)) {
      mounts.clear();
    }
  }

  /** Takes the next step in the pod's life. A pod may write until it has stopped. */
  void step() throws IOException {
    if (node == null) {
      schedule();
    } else if (mounts.size() == handles.size() && (!isEvicted || world.chance(0.5))) {
      write(node);
    } else if (node.isUp() && isEvicted) {
      node.inUse.clear();
      mounts.clear();
      node = null;
      isEvicted = false;
      generation++;
    } else if (node.isUp()) {
      for (String handle : handles) {
        mount(node, handle);
      }
    }
  }

  private void schedule() {
    List<PersistentVolume> seen = handles.stream().map(world::recentVersionOf).toList();
    Set<String> nodes = seen.stream().map(NodeDisk::node).collect(Collectors.toSet());
    if (nodes.size() == 1 && seen.stream().noneMatch(VolumeMove::holdsPods)) {
      node = world.node(nodes.iterator().next());
    }
  }

  /** Follows the checks of the kubelet's VolumeManager, with a PV that may be out of date. */
  private void mount(SimulatedNode on, String handle) throws IOException {
    PersistentVolume seen = world.recentVersionOf(handle);
    if (mounts.containsKey(handle)
        || !NodeDisk.node(seen).equals(on.name)
        || (NodeDisk.hasData(seen) && Files.notExists(on.disks.resolve(handle)))) {
      return;
    }
    on.inUse.add(handle);
    if (Files.notExists(on.disks.resolve(handle))) {
      assertThatThrownBy(
              () -> on.driver().ensureDirectory(handle, Map.of()), "a pod gets an empty directory")
          .isInstanceOf(IOException.class);
      return;
    }
    Path directory = on.driver().ensureDirectory(handle, Map.of());
    assertThat(directory.resolve(SimulatedNode.FILE))
        .as("what a pod finds on %s", on.name)
        .hasContent(committed());
    mounts.put(handle, SimulatedNode.identity(directory));
  }

  private void write(SimulatedNode on) throws IOException {
    committed++;
    for (Path directory : DirectoryListing.of(on.disks)) {
      if (mounts.containsValue(SimulatedNode.identity(directory))) {
        Files.writeString(directory.resolve(SimulatedNode.FILE), committed());
      }
    }
  }
}
