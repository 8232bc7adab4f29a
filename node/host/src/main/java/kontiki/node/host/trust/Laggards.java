package kontiki.node.host.trust;

import io.fabric8.kubernetes.api.model.Node;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import kontiki.pki.ca.CertificateSet;

/**
 * The nodes that do not go by a set's authorities yet, by name. Pure.
 *
 * @param awaited will follow by themselves
 * @param foreign use the set and never will: their kubelet is Kubernetes' own, or started by hand
 */
record Laggards(List<String> awaited, List<String> foreign) {
  /** A machine of {@code join} has said long before what it goes by. */
  private static final Duration FIRST_WORD = Duration.ofMinutes(1);

  private static final String CONTROL_PLANE = "node-role.kubernetes.io/control-plane";

  /**
   * Sorts them out.
   *
   * @param digest of what all are to go by
   */
  static Laggards of(List<Node> nodes, CertificateSet set, String digest, Instant now) {
    Laggards laggards = new Laggards(new ArrayList<>(), new ArrayList<>());
    for (Node node : nodes) {
      String said = AuthorityWatch.reported(node, AuthorityWatch.ANNOTATION);
      boolean hasSet = isControlPlane(node) || AuthorityWatch.isOfNodes(set);
      if (!hasSet || List.of(said.split(",")).contains(set.directory() + "=" + digest)) {
        continue;
      }
      if (!said.isEmpty() || isControlPlane(node) || isNew(node, now)) {
        laggards.awaited.add(node.getMetadata().getName());
      } else if (set != CertificateSet.NODE) {
        laggards.foreign.add(node.getMetadata().getName());
      }
    }
    return laggards;
  }

  private static boolean isNew(Node node, Instant now) {
    return Instant.parse(node.getMetadata().getCreationTimestamp()).plus(FIRST_WORD).isAfter(now);
  }

  private static boolean isControlPlane(Node node) {
    Map<String, String> labels = node.getMetadata().getLabels();
    return labels != null && labels.containsKey(CONTROL_PLANE);
  }
}
