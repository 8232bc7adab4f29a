package kontiki.orchestrator.dashboard.object;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import kontiki.orchestrator.dashboard.cluster.Health;
import kontiki.orchestrator.dashboard.cluster.Ref;

/** Shortens the trees of one response. The requested object is always kept. Used by one thread. */
final class TreeFolder {
  private static final int MAX_HEALTHY_PER_KIND = 5;
  private static final int MAX_CHILDREN_PER_KIND = 30;
  private static final int MAX_NODES = 500;

  private final Ref requested;
  private int nodes;

  TreeFolder(Ref requested) {
    this.requested = requested;
  }

  TreeNode fold(TreeNode parent) {
    nodes++;
    List<TreeNode> kept = new ArrayList<>();
    Map<TreeNode.Folded, Integer> folded = new LinkedHashMap<>();
    for (List<TreeNode> siblings :
        parent.children().stream()
            .collect(
                Collectors.groupingBy(
                    child -> child.ref().kind(), LinkedHashMap::new, Collectors.toList()))
            .values()) {
      int shown = 0;
      int healthy = 0;
      for (TreeNode child :
          siblings.stream().sorted(Comparator.comparing(TreeNode::worst)).toList()) {
        Health health = child.worst();
        boolean ok = health == Health.OK || health == Health.NONE;
        boolean old = isOldRevision(child);
        if (child.contains(requested)
            || (!old
                && nodes < MAX_NODES
                && shown < MAX_CHILDREN_PER_KIND
                && (!ok || healthy < MAX_HEALTHY_PER_KIND))) {
          kept.add(fold(child));
          shown++;
          healthy += ok ? 1 : 0;
        } else {
          folded.merge(
              new TreeNode.Folded(child.ref().kind(), old ? Health.NONE : health, 0),
              1,
              Integer::sum);
        }
      }
    }
    return new TreeNode(
        parent.ref(),
        parent.health(),
        parent.status(),
        parent.missing(),
        kept,
        folded.entrySet().stream()
            .map(one ->
                new TreeNode.Folded(one.getKey().kind(), one.getKey().health(), one.getValue()))
            .toList());
  }

  /** A ReplicaSet without pods is healthy only if it is scaled to zero. */
  private static boolean isOldRevision(TreeNode node) {
    return node.ref().resource().equals("controllerrevisions.apps")
        || (node.ref().resource().equals("replicasets.apps")
            && node.children().isEmpty()
            && node.status().equals("0/0"));
  }
}
