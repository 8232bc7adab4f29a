package kontiki.orchestrator.controllers.attachdetach;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import java.time.Duration;
import java.util.Optional;

/** The next action for one volume on one node. */
sealed interface AttachStep {
  /** Ask the CSI driver to attach the volume. */
  record Attach(String node) implements AttachStep {}

  /** Record in the node's status that the volume is attached. */
  record ReportAttached(Node node) implements AttachStep {}

  /**
   * Remove the volume from the node's status, then ask the driver to detach it.
   *
   * @param node the node as it was when the volume was found unused; empty if the node was deleted
   */
  record Detach(VolumeAttachment attachment, Optional<Node> node) implements AttachStep {}

  /** The driver failed to attach the volume and retries on its own. */
  record AttachError(String node, String message) implements AttachStep {}

  /** The driver has not reported a result yet. */
  record WaitForAttach(String node, Duration remaining) implements AttachStep {}

  /** The volume is exclusive and attached to another node. */
  record MultiAttachError(String node) implements AttachStep {}

  /** The node still uses the volume, although none of its pods needs it. */
  record WaitForUnmount(VolumeAttachment attachment, Duration remaining) implements AttachStep {}
}
