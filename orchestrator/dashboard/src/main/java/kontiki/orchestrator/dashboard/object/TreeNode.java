package kontiki.orchestrator.dashboard.object;

import java.util.List;
import kontiki.orchestrator.dashboard.cluster.Health;
import kontiki.orchestrator.dashboard.cluster.Ref;

/**
 * An object in a tree.
 *
 * @param missing whether it is referenced but does not exist
 * @param folded the children that are left out
 */
record TreeNode(
    Ref ref,
    Health health,
    String status,
    boolean missing,
    List<TreeNode> children,
    List<Folded> folded) {
  record Folded(String kind, Health health, int count) {}

  static TreeNode of(GraphObject object, List<TreeNode> children) {
    return new TreeNode(
        object.ref(),
        object.health().health(),
        object.health().status(),
        false,
        children,
        List.of());
  }

  boolean contains(Ref other) {
    return ref.equals(other) || children.stream().anyMatch(child -> child.contains(other));
  }

  /** Returns the most severe health of this object and all below it. */
  Health worst() {
    return children.stream()
        .map(TreeNode::worst)
        .reduce(health, (a, b) -> a.compareTo(b) <= 0 ? a : b);
  }
}
