package kontiki.node.host.trust;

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
 * @param foreign nodes that use the set but never will, because they run an upstream or manually
 *     started kubelet
 */
record Laggards(List<String> awaited, List<String> foreign) {
  /** A node added by {@code join} reports its CAs well within this time. */
  private static final Duration FIRST_WORD = Duration.ofMinutes(1);

  private static final String CONTROL_PLANE = "node-role.kubernetes.io/control-plane";

  /**
   * Classifies the nodes.
   *
   * @param digest the digest of the CAs that all nodes should use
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
