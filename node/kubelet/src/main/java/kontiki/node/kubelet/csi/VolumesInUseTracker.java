package kontiki.node.kubelet.csi;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachmentStatus;
import io.grpc.Status;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Supplier;
import kontiki.base.time.Poller;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates volume attachments with the attach/detach controller. The node status lists the
 * volumes in use, which the kubelet adds before it uses them, and the volumes attached. The
 * controller removes a volume from the attached list only if the same version of the Node does not
 * list it as in use. A volume in both lists therefore stays attached until this node releases it.
 * Thread-safe.
 */
final class VolumesInUseTracker {
  private final String node;
  private final CsiApiClient objects;
  private final CsiDirectoryLayout layout;
  private final Supplier<Poller> poller;
  private final Runnable onChange;
  private @Nullable List<String> reported;
  private volatile boolean changed = true;

  VolumesInUseTracker(
      String node,
      CsiApiClient objects,
      CsiDirectoryLayout layout,
      Supplier<Poller> poller,
      Runnable onChange) {
    this.onChange = onChange;
    this.node = node;
    this.objects = objects;
    this.layout = layout;
    this.poller = poller;
  }

  /** Records that the set of volumes in use, as stored in {@link CsiVolumeData}, has changed. */
  void markChanged() {
    changed = true;
    onChange.run();
  }

  /** Updates {@code volumesInUse} in the node status if it has changed. */
  synchronized void reportVolumesInUse() throws IOException {
    if (!changed) {
      return;
    }
    changed = false;
    try {
      TreeSet<String> used = new TreeSet<>();
      for (CsiDirectoryLayout.PodVolume podVolume : layout.podVolumes()) {
        CsiVolumeData.read(layout.of(podVolume).data())
            .filter(data -> !data.get(CsiVolumeData.ATTACHMENT).isEmpty())
            .ifPresent(data -> used.add(data.uniqueName()));
      }
      List<String> now = List.copyOf(used);
      if (reported == null) {
        reported = objects.node(node).getStatus().getVolumesInUse();
      }
      if (!now.equals(reported)) {
        objects.setVolumesInUse(node, now);
        reported = now;
      }
    } catch (IOException failure) {
      changed = true;
      throw failure;
    }
  }

  /** Waits until a volume is attached to this node, and returns the driver's publish context. */
  Map<String, String> await(CsiVolumeSpec volume, String name) throws IOException {
    markChanged();
    reportVolumesInUse();
    Optional<Map<String, String>> attached = poller.get().find(() -> findAttached(volume, name));
    if (attached.isEmpty()
        && objects
            .attachment(name)
            .map(VolumeAttachment::getStatus)
            .map(VolumeAttachmentStatus::getAttachError)
            .filter(error ->
                Objects.equals(error.getErrorCode(), Status.Code.RESOURCE_EXHAUSTED.value()))
            .isPresent()
        && objects.limits().update(volume.driver()).isPresent()) {
      throw new AttachmentLimitException(volume.name());
    }
    return attached.orElseThrow(() ->
        new IOException(
            "volume is not attached to node " + node + " yet: see volumeattachment " + name));
  }

  private Optional<Map<String, String>> findAttached(CsiVolumeSpec volume, String name)
      throws IOException {
    Node now = objects.node(node);
    boolean listedAsAttached =
        now.getStatus().getVolumesAttached().stream()
            .anyMatch(each -> volume.uniqueName().equals(each.getName()));
    return !listedAsAttached
        ? Optional.empty()
        : objects
            .attachment(name)
            .map(VolumeAttachment::getStatus)
            .filter(status -> Boolean.TRUE.equals(status.getAttached()))
            .map(VolumeAttachmentStatus::getAttachmentMetadata);
  }

  /** Returns the publish context of an attachment, or an empty map if the volume needs none. */
  Map<String, String> publishContext(String name) throws IOException {
    return name.isEmpty()
        ? Map.of()
        : objects
            .attachment(name)
            .map(VolumeAttachment::getStatus)
            .map(VolumeAttachmentStatus::getAttachmentMetadata)
            .orElse(Map.of());
  }
}
