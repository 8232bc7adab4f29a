package kontiki.orchestrator.dashboard.change;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.dashboard.cluster.ClusterAccess;
import kontiki.orchestrator.dashboard.cluster.ServedResources;
import kontiki.orchestrator.dashboard.cluster.Target;

/**
 * Decides which actions the page offers: those that the kind, the user's rights and --read-only
 * allow.
 */
public final class AllowedActions {
  private static final Set<String> RESTARTABLE =
      Set.of("deployments.apps", "statefulsets.apps", "daemonsets.apps");

  private AllowedActions() {}

  /**
   * Returns the actions for an object that exists. Undo is offered by each {@link Change} instead.
   */
  public static List<String> of(ClusterAccess cluster, Target target, JsonObject object) {
    List<String> actions = new ArrayList<>();
    if (isScalable(target) && allows(cluster, "patch", target, "scale")) {
      actions.add("scale");
    }
    if (isRestartable(target)
        && !Boolean.TRUE.equals(object.at("spec", "paused"))
        && allows(cluster, "patch", target, "")) {
      actions.add("restart");
    }
    if (target.is("nodes") && allows(cluster, "patch", target, "")) {
      actions.add(Boolean.TRUE.equals(object.at("spec", "unschedulable")) ? "uncordon" : "cordon");
    }
    if (allows(cluster, "update", target, "")) {
      actions.add("edit");
    }
    if (allows(cluster, "delete", target, "")) {
      actions.add("delete");
    }
    return actions;
  }

  /** Returns the actions for a deleted object. */
  public static List<String> ofDeleted(ClusterAccess cluster, Target target) {
    return allowsUndo(cluster, target, false) ? List.of("undo") : List.of();
  }

  /** Returns whether the resource has the scale subresource. */
  public static boolean isScalable(Target target) {
    return target.resource().subresources().contains("scale");
  }

  static boolean isRestartable(Target target) {
    return RESTARTABLE.contains(ServedResources.id(target.resource()));
  }

  /** RBAC cannot restrict create by name. */
  static boolean allowsUndo(ClusterAccess cluster, Target target, boolean exists) {
    return exists
        ? allows(cluster, "update", target, "")
        : !cluster.readOnly()
            && cluster
                .permissions()
                .allows("create", target.resource(), target.namespace(), "", "");
  }

  private static boolean allows(
      ClusterAccess cluster, String verb, Target target, String subresource) {
    return !cluster.readOnly()
        && target.resource().verbs().contains(verb)
        && cluster.permissions().allows(verb, target, subresource);
  }
}
