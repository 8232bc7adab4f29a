package kontiki.node.kubelet.csi;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import kontiki.node.csi.CsiException;
import kontiki.node.csi.pb.CapacityRange;
import kontiki.node.csi.pb.NodeExpandVolumeRequest;
import kontiki.node.csi.pb.NodePublishVolumeRequest;
import kontiki.node.csi.pb.NodeServiceCapability.RPC.Type;
import kontiki.node.csi.pb.NodeStageVolumeRequest;
import kontiki.node.csi.pb.NodeUnpublishVolumeRequest;
import kontiki.node.csi.pb.NodeUnstageVolumeRequest;
import kontiki.node.kubelet.volume.Mounts;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.volume.Attaching;
import kontiki.orchestrator.client.volume.NodeDisk;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Mounts and unmounts pod volumes through CSI drivers. A volume's metadata is written to disk
 * before any driver call and deleted last, so a restarted kubelet can resume an interrupted
 * operation. Called by pod workers; thread-safe.
 */
public final class DriverVolumes {
  private static final Logger LOG = LoggerFactory.getLogger(DriverVolumes.class);

  private final Parts parts;
  private final Turns turns = new Turns();

  /**
   * Separate from {@link #turns} and never held with it: the pod being waited for needs that lock
   * to unmount.
   */
  private final Turns arrivals = new Turns();

  /**
   * The dependencies.
   *
   * @param boot the host's boot ID; mounts do not survive a reboot
   */
  record Parts(
      String node,
      String boot,
      Layout layout,
      Drivers drivers,
      StorageObjects objects,
      Attachments attachments,
      Predecessors predecessors,
      Mounts mounts) {}

  DriverVolumes(Parts parts) {
    this.parts = parts;
  }

  /** Applies the pod's fsGroup to the contents of a volume. */
  public interface Grouping {
    void give(Path volume) throws IOException;
  }

  /**
   * Mounts a volume for a pod unless it is already mounted.
   *
   * @param group the pod's fsGroup, or null
   * @return the directory or device for the pod's containers
   */
  public Path mount(Pod pod, Source volume, @Nullable Long group, Grouping grouping)
      throws IOException {
    Place place = parts.layout.of(pod.getMetadata().getUid(), volume.name(), volume.block());
    Optional<VolumeData> before = VolumeData.read(place.data());
    boolean there = before.isPresent() && isDone(before.get(), place);
    if (!there) {
      mountFirst(new Task(pod, volume, group), place, grouping);
      return place.target();
    }
    boolean again = before.get().get(VolumeData.REPUBLISH).equals("true");
    boolean changed = !before.get().get(VolumeData.CAPACITY).equals(volume.capacity());
    if (again || changed) {
      try {
        refresh(new Task(pod, volume, group), place, before.get());
      } catch (IOException | ApiException later) {
        // The pod keeps its volume unchanged; the next sync retries.
        LOG.warn(
            "pod={}/{} volume={} event=not-refreshed error={}",
            pod.getMetadata().getNamespace(),
            pod.getMetadata().getName(),
            volume.name(),
            later.getMessage());
      }
    }
    return place.target();
  }

  /** A request to mount a volume for a pod. */
  private record Task(Pod pod, Source volume, @Nullable Long group) {}

  private boolean isDone(VolumeData data, Place place) throws IOException {
    return data.isDone(parts.boot, parts.mounts.isMounted(place.target()));
  }

  private void mountFirst(Task task, Place place, Grouping grouping) throws IOException {
    Source volume = task.volume;
    Driver driver = parts.drivers.await(volume.driver());
    Rules rules = driver.rules().read();
    if (volume.isEphemeral() && !rules.ephemeral()) {
      throw new IOException("volume mode \"Ephemeral\" not supported by driver " + volume.driver());
    }
    String attachment =
        rules.attach() && !volume.isEphemeral()
            ? Attaching.name(volume.driver(), volume.handle(), parts.node)
            : "";
    VolumeData data =
        volume.data(parts.node, attachment).with(VolumeData.REPUBLISH, "" + rules.republish());
    arrivals.take(
        volume.unique(),
        () -> {
          parts.predecessors.await(volume, task.pod.getMetadata().getUid());
          data.write(place.data());
        });
    Map<String, String> attached =
        attachment.isEmpty() ? Map.of() : parts.attachments.await(volume, attachment);
    turns.take(
        volume.unique(),
        () -> {
          Set<Type> can = driver.service().capabilities();
          boolean itself = can.contains(Type.VOLUME_MOUNT_GROUP);
          Task told = itself ? task : new Task(task.pod, volume, null);
          stage(driver, told, can, attached);
          publish(driver, rules, told, can, attached);
          if (task.group != null && !itself && rules.givesToGroup(volume)) {
            grouping.give(place.target());
          }
          data.done(parts.boot, parts.mounts.isMounted(place.target())).write(place.data());
        });
    grow(driver, task, place);
  }

  private void stage(Driver driver, Task task, Set<Type> can, Map<String, String> attached)
      throws IOException {
    Source volume = task.volume;
    if (!isStaged(volume, can)) {
      return;
    }
    Place shared = shared(volume.data(parts.node, ""), volume.name(), volume.block());
    Optional<VolumeData> before = VolumeData.read(shared.data());
    if (before.isPresent() && isDone(before.get(), shared)) {
      return;
    }
    VolumeData data = volume.data(parts.node, "");
    data.write(shared.data());
    Files.createDirectories(shared.target());
    driver
        .service()
        .stage(
            NodeStageVolumeRequest.newBuilder()
                .setVolumeId(volume.handle())
                .setStagingTargetPath(driver.path(shared.target()))
                .setVolumeCapability(Requests.capability(volume, can, task.group))
                .putAllPublishContext(attached)
                .putAllSecrets(parts.objects.secret(volume.secrets().stage()))
                .putAllVolumeContext(volume.attributes())
                .build());
    data.done(parts.boot, parts.mounts.isMounted(shared.target())).write(shared.data());
  }

  private Place shared(VolumeData data, String name, boolean block) {
    return parts.layout.shared(
        data.get(VolumeData.DRIVER), data.get(VolumeData.HANDLE), name, block);
  }

  private void publish(
      Driver driver, Rules rules, Task task, Set<Type> can, Map<String, String> attached)
      throws IOException {
    Source volume = task.volume;
    Place place = parts.layout.of(task.pod.getMetadata().getUid(), volume.name(), volume.block());
    Files.createDirectories(place.target().getParent());
    Map<String, String> context = new HashMap<>(Requests.context(volume, rules, task.pod));
    Map<String, String> secrets = new HashMap<>(parts.objects.secret(volume.secrets().publish()));
    Map<String, String> tokens = Requests.tokens(rules, task.pod, parts.objects.objects());
    (rules.tokensAreSecret() ? secrets : context).putAll(tokens);
    driver
        .service()
        .publish(
            NodePublishVolumeRequest.newBuilder()
                .setVolumeId(volume.handle())
                .setStagingTargetPath(staging(driver, volume, can))
                .setTargetPath(driver.path(place.target()))
                .setVolumeCapability(Requests.capability(volume, can, task.group))
                .setReadonly(volume.readOnly())
                .putAllPublishContext(attached)
                .putAllSecrets(secrets)
                .putAllVolumeContext(context)
                .build());
  }

  /**
   * Returns whether the volume has a staging mount shared by the node's pods. Ephemeral volumes
   * have none.
   */
  private static boolean isStaged(Source volume, Set<Type> can) {
    return !volume.isEphemeral() && can.contains(Type.STAGE_UNSTAGE_VOLUME);
  }

  private String staging(Driver driver, Source volume, Set<Type> can) {
    return isStaged(volume, can)
        ? driver.path(shared(volume.data(parts.node, ""), volume.name(), volume.block()).target())
        : "";
  }

  /** Republishes the volume if the driver requires it, and expands the file system if needed. */
  private void refresh(Task task, Place place, VolumeData data) throws IOException {
    Driver driver = parts.drivers.await(task.volume.driver());
    if (data.get(VolumeData.REPUBLISH).equals("true")) {
      Rules rules = driver.rules().read();
      turns.take(
          task.volume.unique(),
          () -> {
            Set<Type> can = driver.service().capabilities();
            publish(
                driver,
                rules,
                can.contains(Type.VOLUME_MOUNT_GROUP)
                    ? task
                    : new Task(task.pod, task.volume, null),
                can,
                parts.attachments.metadata(data.get(VolumeData.ATTACHMENT)));
          });
    }
    if (!data.get(VolumeData.CAPACITY).equals(task.volume.capacity())) {
      grow(driver, task, place);
    }
  }

  /** Expands the file system to fill a volume that has been resized. */
  private void grow(Driver driver, Task task, Place place) throws IOException {
    Source volume = task.volume;
    String namespace = task.pod.getMetadata().getNamespace();
    // The node disk driver gets every size this way, including the first; a controller updates its
    // PVCs.
    boolean own = volume.driver().equals(NodeDisk.DRIVER);
    if (!volume.isEphemeral()
        && driver.service().capabilities().contains(Type.EXPAND_VOLUME)
        && (own || parts.objects.isToGrow(namespace, volume.claim(), volume.bytes()))) {
      Set<Type> can = driver.service().capabilities();
      turns.take(
          volume.unique(),
          () ->
              driver
                  .service()
                  .expand(
                      NodeExpandVolumeRequest.newBuilder()
                          .setVolumeId(volume.handle())
                          .setVolumePath(driver.path(place.target()))
                          .setStagingTargetPath(staging(driver, volume, can))
                          .setCapacityRange(
                              CapacityRange.newBuilder().setRequiredBytes(volume.bytes()))
                          .setVolumeCapability(Requests.capability(volume, can, null))
                          .putAllSecrets(parts.objects.secret(volume.secrets().expand()))
                          .build()));
      if (!own) {
        parts.objects.grown(namespace, volume.claim(), volume.capacity());
        LOG.info("volume={} event=expanded capacity={}", volume.name(), volume.capacity());
      }
    }
    VolumeData now = VolumeData.read(place.data()).orElseThrow();
    now.with(VolumeData.CAPACITY, volume.capacity()).write(place.data());
  }

  /** Returns whether a pod has CSI volumes, including partly mounted ones. */
  public boolean has(String uid) throws IOException {
    return !parts.layout.taken(uid).isEmpty();
  }

  /**
   * Unmounts all CSI volumes of a pod whose containers have stopped, including partly mounted ones.
   */
  public void release(String uid) throws IOException {
    for (Layout.Taken taken : parts.layout.taken(uid)) {
      Place place = parts.layout.of(taken);
      Optional<VolumeData> data = VolumeData.read(place.data());
      if (data.isPresent()) {
        Driver driver = parts.drivers.await(data.get().get(VolumeData.DRIVER));
        turns.take(data.get().volume(), () -> release(driver, taken, data.get()));
        parts.attachments.changed();
      } else {
        VolumeData.delete(place.data());
      }
    }
  }

  private void release(Driver driver, Layout.Taken taken, VolumeData data) throws IOException {
    Place place = parts.layout.of(taken);
    String handle = data.get(VolumeData.HANDLE);
    unlessUnknown(() ->
        driver
            .service()
            .unpublish(
                NodeUnpublishVolumeRequest.newBuilder()
                    .setVolumeId(handle)
                    .setTargetPath(driver.path(place.target()))
                    .build()));
    remove(place.target());
    Place shared = shared(data, taken.name(), taken.block());
    if (VolumeData.read(shared.data()).isPresent() && !isUsedByOthers(taken, data)) {
      unlessUnknown(() ->
          driver
              .service()
              .unstage(
                  NodeUnstageVolumeRequest.newBuilder()
                      .setVolumeId(handle)
                      .setStagingTargetPath(driver.path(shared.target()))
                      .build()));
      remove(shared.target());
      VolumeData.delete(shared.data());
    }
    VolumeData.delete(place.data());
    parts.layout.tidy(taken);
  }

  /**
   * Removes a target path after the driver has released it. A driver whose pod was recreated may
   * have lost track of the volume and would leave it mounted forever.
   */
  private void remove(Path target) throws IOException {
    if (parts.mounts.isMounted(target)) {
      LOG.warn("path={} event=unmounted reason=\"the driver left it mounted\"", target);
      parts.mounts.unmountBelow(target);
    }
    Files.deleteIfExists(target);
  }

  private boolean isUsedByOthers(Layout.Taken taken, VolumeData data) throws IOException {
    for (Layout.Taken other : parts.layout.taken()) {
      if (!other.equals(taken)
          && VolumeData.read(parts.layout.of(other).data())
              .filter(data::isSameVolume)
              .isPresent()) {
        return true;
      }
    }
    return false;
  }

  private interface Call {
    void make() throws IOException;
  }

  /** Ignores NOT_FOUND: a driver that does not know the volume has nothing to unmount. */
  private static void unlessUnknown(Call call) throws IOException {
    try {
      call.make();
    } catch (CsiException refused) {
      if (!refused.isNotFound()) {
        throw refused;
      }
    }
  }
}
