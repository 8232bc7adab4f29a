package kontiki.orchestrator.controllers.attachdetach;

import io.fabric8.kubernetes.api.model.AttachedVolume;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Taint;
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
import org.jspecify.annotations.Nullable;

/**
 * Decides where a volume should be attached: to the nodes whose pods need it. Other nodes are
 * detached as soon as they have unmounted it. Pure.
 *
 * @param volume the volume's unique name in node status
 * @param exclusive whether the volume may be attached to only one node
 * @param needed the nodes whose pods need the volume
 * @param attachments all attachments of the volume
 * @param nodes the nodes of those attachments, by name
 * @param idleSince when each attachment was first found unneeded, by attachment name
 */
record AttachPlan(
    String volume,
    boolean exclusive,
    Set<String> needed,
    List<VolumeAttachment> attachments,
    Map<String, Node> nodes,
    Map<String, Instant> idleSince) {
  /** How long to wait for a NotReady node to unmount a volume before force-detaching it. */
  static final Duration LONGEST_USE = Duration.ofMinutes(6);

  private static final String OUT_OF_SERVICE = "node.kubernetes.io/out-of-service";

  List<AttachStep> decide(Instant now) {
    List<AttachStep> steps = new ArrayList<>();
    Set<String> having = new TreeSet<>();
    for (VolumeAttachment each : attachments) {
      String node = each.getSpec().getNodeName();
      having.add(node);
      if (each.getMetadata().getDeletionTimestamp() != null) {
        continue;
      }
      if (!needed.contains(node)) {
        steps.add(idle(each, now));
      } else if (isAttached(each) && nodes.containsKey(node) && !isTold(nodes.get(node))) {
        steps.add(new AttachStep.Tell(nodes.get(node)));
      } else if (each.getStatus() != null && each.getStatus().getAttachError() != null) {
        String why = String.valueOf(each.getStatus().getAttachError().getMessage());
        steps.add(new AttachStep.Fail(node, why));
      }
    }
    for (String node : new TreeSet<>(needed)) {
      if (!having.contains(node)) {
        boolean taken = exclusive && !having.isEmpty();
        steps.add(taken ? new AttachStep.Refuse(node) : new AttachStep.Attach(node));
        having.add(node);
      }
    }
    return steps;
  }

  private AttachStep idle(VolumeAttachment attachment, Instant now) {
    Optional<Node> node = Optional.ofNullable(nodes.get(attachment.getSpec().getNodeName()));
    Instant since = idleSince.getOrDefault(attachment.getMetadata().getName(), now);
    Duration rest = Duration.between(now, since.plus(LONGEST_USE));
    boolean isLost =
        rest.compareTo(Duration.ZERO) <= 0 && node.filter(AttachPlan::isWell).isEmpty();
    return isLost || node.filter(this::isFreeOn).isPresent()
        ? new AttachStep.Detach(attachment, node)
        : new AttachStep.Wait(attachment, rest.isPositive() ? rest : LONGEST_USE);
  }

  private boolean isFreeOn(Node node) {
    List<Taint> taints = node.getSpec() == null ? null : node.getSpec().getTaints();
    return !list(node.getStatus().getVolumesInUse()).contains(volume)
        || list(taints).stream().anyMatch(taint -> OUT_OF_SERVICE.equals(taint.getKey()));
  }

  private static boolean isWell(Node node) {
    return list(node.getStatus().getConditions()).stream()
        .anyMatch(each -> each.getType().equals("Ready") && each.getStatus().equals("True"));
  }

  static boolean isAttached(VolumeAttachment attachment) {
    return attachment.getStatus() != null
        && Boolean.TRUE.equals(attachment.getStatus().getAttached());
  }

  private boolean isTold(Node node) {
    return list(node.getStatus().getVolumesAttached()).stream()
        .map(AttachedVolume::getName)
        .anyMatch(volume::equals);
  }

  static <T> List<T> list(@Nullable List<T> some) {
    return Objects.requireNonNullElse(some, List.of());
  }
}
