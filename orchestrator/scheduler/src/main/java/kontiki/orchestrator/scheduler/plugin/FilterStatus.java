package kontiki.orchestrator.scheduler.plugin;

import java.util.List;

/** The result of running a filter plugin on a node. */
public sealed interface FilterStatus {
  FilterStatus OK = new Fits();

  /** The pod can run on the node. */
  record Fits() implements FilterStatus {}

  /**
   * The pod cannot run on the node.
   *
   * @param reasons the reasons, worded as in kube-scheduler
   * @param resolvable whether removing pods from the node could help
   * @param isPodLevel whether the reasons depend only on the pod, and so apply to every node
   */
  record Rejected(List<String> reasons, boolean resolvable, boolean isPodLevel)
      implements FilterStatus {
    public Rejected {
      reasons = List.copyOf(reasons);
    }

    public Rejected(List<String> reasons, boolean resolvable) {
      this(reasons, resolvable, false);
    }
  }

  /** Rejects the node because of the pods on it. Preemption may help. */
  static FilterStatus unschedulable(String reason) {
    return new Rejected(List.of(reason), true);
  }

  /** Rejects the node for a reason that preemption cannot resolve. */
  static FilterStatus unresolvable(String reason) {
    return new Rejected(List.of(reason), false);
  }

  /** Rejects every node because of the pod itself. */
  static FilterStatus podUnschedulable(String reason) {
    return new Rejected(List.of(reason), false, true);
  }
}
