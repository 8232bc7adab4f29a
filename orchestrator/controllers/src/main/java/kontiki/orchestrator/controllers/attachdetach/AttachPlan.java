package kontiki.orchestrator.controllers.attachdetach;

import io.fabric8.kubernetes.api.model.AttachedVolume;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import kontiki.orchestrator.client.Timestamps;
import kontiki.orchestrator.controllers.nodelifecycle.NodeHealth;
import org.jspecify.annotations.Nullable;

/**
 * Decides where a volume should be attached: to the nodes whose pods need it. Other nodes are
 * detached as soon as they have unmounted it. Pure.
 *
 * @param volume the volume's unique name in node status
 * @param exclusive the needed nodes that cannot share the volume with another node
 * @param needed the nodes whose pods need the volume
 * @param attachments all attachments of the volume
 * @param nodes the nodes of those attachments, by name
 * @param idleSince when each attachment was first found unneeded, by attachment name
 */
record AttachPlan(
    String volume,
    Set<String> exclusive,
    Set<String> needed,
    List<VolumeAttachment> attachments,
    Map<String, Node> nodes,
    Map<String, Instant> idleSince) {
  /** How long to wait for a NotReady node to unmount a volume before force-detaching it. */
  static final Duration MAX_WAIT_FOR_UNMOUNT = Duration.ofMinutes(6);

  /** After this long without a result, the pods get an event: the driver may not be running. */
  private static final Duration ATTACH_TIMEOUT = Duration.ofMinutes(2);

  /** {@code now} is from the same clock as {@code idleSince}. */
  List<AttachStep> decide(Instant now, Instant wallTime) {
    List<AttachStep> steps = new ArrayList<>();
    Set<String> attachedNodes = new TreeSet<>();
    for (VolumeAttachment each : attachments) {
      String node = each.getSpec().getNodeName();
      attachedNodes.add(node);
      if (each.isMarkedForDeletion()) {
        continue;
      }
      if (!needed.contains(node)) {
        steps.add(planDetach(each, now));
      } else if (isAttached(each)
          && nodes.containsKey(node)
          && !isReportedAttached(nodes.get(node))) {
        steps.add(new AttachStep.ReportAttached(nodes.get(node)));
      } else if (each.getStatus() != null && each.getStatus().getAttachError() != null) {
        String message = String.valueOf(each.getStatus().getAttachError().getMessage());
        steps.add(new AttachStep.AttachError(node, message));
      } else if (!isAttached(each)) {
        Instant created =
            Timestamps.parse(each.getMetadata().getCreationTimestamp()).orElse(wallTime);
        steps.add(
            new AttachStep.WaitForAttach(
                node, Duration.between(wallTime, created.plus(ATTACH_TIMEOUT))));
      }
    }
    for (String node : new TreeSet<>(needed)) {
      if (!attachedNodes.contains(node)) {
        boolean taken = exclusive.contains(node) && !attachedNodes.isEmpty();
        steps.add(taken ? new AttachStep.MultiAttachError(node) : new AttachStep.Attach(node));
        attachedNodes.add(node);
      }
    }
    return steps;
  }

  private AttachStep planDetach(VolumeAttachment attachment, Instant now) {
    Optional<Node> node = Optional.ofNullable(nodes.get(attachment.getSpec().getNodeName()));
    Instant since = idleSince.getOrDefault(attachment.getMetadata().getName(), now);
    Duration remaining = Duration.between(now, since.plus(MAX_WAIT_FOR_UNMOUNT));
    boolean forceDetach =
        remaining.compareTo(Duration.ZERO) <= 0 && node.filter(NodeHealth::isReady).isEmpty();
    return forceDetach || node.filter(this::isSafeToDetach).isPresent()
        ? new AttachStep.Detach(attachment, node)
        : new AttachStep.WaitForUnmount(
            attachment, remaining.isPositive() ? remaining : MAX_WAIT_FOR_UNMOUNT);
  }

  private boolean isSafeToDetach(Node node) {
    return !orEmpty(node.getStatus().getVolumesInUse()).contains(volume)
        || NodeHealth.hasOutOfServiceTaint(node);
  }

  static boolean isAttached(VolumeAttachment attachment) {
    return attachment.getStatus() != null
        && Boolean.TRUE.equals(attachment.getStatus().getAttached());
  }

  private boolean isReportedAttached(Node node) {
    return orEmpty(node.getStatus().getVolumesAttached()).stream()
        .map(AttachedVolume::getName)
        .anyMatch(volume::equals);
  }

  static <T> List<T> orEmpty(@Nullable List<T> list) {
    return Objects.requireNonNullElse(list, List.of());
  }
}
