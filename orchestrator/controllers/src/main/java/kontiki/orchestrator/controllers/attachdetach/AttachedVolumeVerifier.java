package kontiki.orchestrator.controllers.attachdetach;

import io.fabric8.kubernetes.api.model.AttachedVolume;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.WorkLoop;
import kontiki.orchestrator.client.WorkQueue;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.objects.volume.VolumeAttachments;
import org.jspecify.annotations.Nullable;

/**
 * Removes a CSI volume from a node's {@code status.volumesAttached} if its VolumeAttachment is gone
 * or no longer attached, as after a user has deleted it. Level-triggered by node name.
 */
final class AttachedVolumeVerifier {
  private static final Pattern CSI_VOLUME = Pattern.compile("kubernetes\\.io/csi/([^^]+)\\^(.+)");

  private final ControllerContext context;
  private final WorkQueue<String> queue;

  AttachedVolumeVerifier(ControllerContext context) {
    this.context = context;
    this.queue = new WorkQueue<>(context.clock());
    context
        .cluster()
        .volumeAttachments
        .handler(ResourceHandler.each(attachment -> queue.add(attachment.getSpec().getNodeName())));
    context
        .cluster()
        .nodes
        .handler(
            ResourceHandler.onChange(
                (old, node) -> !listed(old).equals(listed(node)),
                node -> queue.add(Store.key(node))));
  }

  WorkLoop<String> loop() {
    return context.loop("attachdetach-nodes", context.cluster().nodes, queue, this::reconcile);
  }

  private static List<AttachedVolume> listed(Node node) {
    return node.getStatus() == null
        ? List.of()
        : AttachPlan.orEmpty(node.getStatus().getVolumesAttached());
  }

  private @Nullable Duration reconcile(String name) {
    Node node = context.cluster().nodes.store().get(name).orElse(null);
    if (node == null) {
      return null;
    }
    List<AttachedVolume> kept =
        listed(node).stream().filter(each -> !isDetached(each, name)).toList();
    if (kept.size() < listed(node).size()) {
      context
          .client()
          .resource(Node.class)
          .updateStatus(
              new NodeBuilder(node).editStatus().withVolumesAttached(kept).endStatus().build());
    }
    return null;
  }

  /** Confirms with the API server, because the attachment cache may lag behind the node cache. */
  private boolean isDetached(AttachedVolume volume, String node) {
    Matcher csi = CSI_VOLUME.matcher(String.valueOf(volume.getName()));
    if (!csi.matches()) {
      return false;
    }
    String name = VolumeAttachments.name(csi.group(1), csi.group(2), node);
    return context
        .cluster()
        .volumeAttachments
        .store()
        .get(name)
        .filter(AttachPlan::isAttached)
        .or(() ->
            context
                .client()
                .resource(VolumeAttachment.class)
                .find(name)
                .filter(AttachPlan::isAttached))
        .isEmpty();
  }
}
