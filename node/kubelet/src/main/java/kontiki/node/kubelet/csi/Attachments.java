package kontiki.node.kubelet.csi;

import io.fabric8.kubernetes.api.model.AttachedVolume;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachmentStatus;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates volume attachments with the attach/detach controller. The node status lists the
 * volumes in use, which the kubelet adds before it uses them, and the volumes attached. The
 * controller removes a volume from the attached list only if the same version of the Node does not
 * list it as in use. A volume in both lists therefore stays attached until this node releases it.
 * Thread-safe.
 */
final class Attachments {
  private final String node;
  private final StorageObjects objects;
  private final Layout layout;
  private final Patience patience;
  private @Nullable List<String> told;
  private volatile boolean changed = true;

  Attachments(String node, StorageObjects objects, Layout layout, Patience patience) {
    this.node = node;
    this.objects = objects;
    this.layout = layout;
    this.patience = patience;
  }

  /** Records that the set of volumes in use, as stored in {@link VolumeData}, has changed. */
  void changed() {
    changed = true;
  }

  /** Updates {@code volumesInUse} in the node status if it has changed. */
  synchronized void tell() throws IOException {
    if (!changed) {
      return;
    }
    changed = false;
    try {
      TreeSet<String> used = new TreeSet<>();
      for (Layout.Taken taken : layout.taken()) {
        VolumeData.read(layout.of(taken).data())
            .filter(data -> !data.get(VolumeData.ATTACHMENT).isEmpty())
            .ifPresent(data -> used.add(data.volume()));
      }
      List<String> now = List.copyOf(used);
      if (told == null) {
        told = list(objects.node(node).getStatus().getVolumesInUse());
      }
      if (!now.equals(told)) {
        objects.inUse(node, now);
        told = now;
      }
    } catch (IOException later) {
      changed = true;
      throw later;
    }
  }

  private static List<String> list(@Nullable List<String> some) {
    return some == null ? List.of() : some;
  }

  /**
   * Waits until a volume is attached to this node.
   *
   * @return the publish context to pass to the driver
   */
  Map<String, String> await(Source volume, String name) throws IOException {
    changed();
    tell();
    return patience
        .await(() -> attached(volume, name))
        .orElseThrow(() ->
            new IOException(
                "volume is not attached to node " + node + " yet: see volumeattachment " + name));
  }

  private Optional<Map<String, String>> attached(Source volume, String name) throws IOException {
    Node now = objects.node(node);
    boolean here =
        Objects.requireNonNullElse(now.getStatus().getVolumesAttached(), List.<AttachedVolume>of())
            .stream()
            .anyMatch(each -> volume.unique().equals(each.getName()));
    return !here
        ? Optional.empty()
        : objects
            .attachment(name)
            .map(VolumeAttachment::getStatus)
            .filter(status -> Boolean.TRUE.equals(status.getAttached()))
            .map(status -> Objects.requireNonNullElse(status.getAttachmentMetadata(), Map.of()));
  }

  /** Returns the publish context of an attachment, or an empty map if the volume needs none. */
  Map<String, String> metadata(String name) throws IOException {
    return name.isEmpty()
        ? Map.of()
        : objects
            .attachment(name)
            .map(VolumeAttachment::getStatus)
            .map(VolumeAttachmentStatus::getAttachmentMetadata)
            .orElse(Map.of());
  }
}
