package kontiki.node.setup.maintenance.carotation;

import io.fabric8.kubernetes.api.model.Node;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import kontiki.pki.ca.CertificateSet;

/**
 * The names of the nodes that do not use a certificate set's current CAs yet. Does no I/O.
 *
 * @param awaited nodes that will catch up by themselves
 * @param unmanaged nodes that use the set but never will, because they run an upstream or manually
 *     started kubelet
 */
record PendingCaNodes(List<String> awaited, List<String> unmanaged) {
  /** A node added by {@code join} reports its CAs well within this time. */
  private static final Duration FIRST_REPORT_TIMEOUT = Duration.ofMinutes(1);

  private static final String CONTROL_PLANE_LABEL = "node-role.kubernetes.io/control-plane";

  /** Classifies the nodes, given the digest of the CAs that they should all use. */
  static PendingCaNodes of(List<Node> nodes, CertificateSet set, String digest, Instant now) {
    PendingCaNodes pending = new PendingCaNodes(new ArrayList<>(), new ArrayList<>());
    for (Node node : nodes) {
      String annotation = CaSyncLoop.annotationOf(node, CaSyncLoop.ANNOTATION);
      boolean hasSet = isControlPlane(node) || CaSyncLoop.isUsedByWorkers(set);
      if (!hasSet || List.of(annotation.split(",")).contains(set.directory() + "=" + digest)) {
        continue;
      }
      if (!annotation.isEmpty() || isControlPlane(node) || isNew(node, now)) {
        pending.awaited.add(node.getMetadata().getName());
      } else if (set != CertificateSet.NODE) {
        pending.unmanaged.add(node.getMetadata().getName());
      }
    }
    return pending;
  }

  private static boolean isNew(Node node, Instant now) {
    return Instant.parse(node.getMetadata().getCreationTimestamp())
        .plus(FIRST_REPORT_TIMEOUT)
        .isAfter(now);
  }

  static boolean isControlPlane(Node node) {
    Map<String, String> labels = node.getMetadata().getLabels();
    return labels != null && labels.containsKey(CONTROL_PLANE_LABEL);
  }
}
