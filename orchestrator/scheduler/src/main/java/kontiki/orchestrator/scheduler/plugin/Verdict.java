package kontiki.orchestrator.scheduler.plugin;

import java.util.List;

/** The result of running a filter plugin on a node. */
public sealed interface Verdict {
  Verdict OK = new Fits();

  /** The pod can run on the node. */
  record Fits() implements Verdict {}

  /**
   * The pod cannot run on the node.
   *
   * @param reasons the reasons, worded as in kube-scheduler
   * @param resolvable whether removing pods from the node could help
   * @param isOfPod whether the reasons depend only on the pod, and so apply to every node
   */
  record Refused(List<String> reasons, boolean resolvable, boolean isOfPod) implements Verdict {
    public Refused {
      reasons = List.copyOf(reasons);
    }

    public Refused(List<String> reasons, boolean resolvable) {
      this(reasons, resolvable, false);
    }
  }

  /** Rejects the node because of the pods on it. Preemption may help. */
  static Verdict refused(String reason) {
    return new Refused(List.of(reason), true);
  }

  /** Rejects the node for a reason that preemption cannot resolve. */
  static Verdict never(String reason) {
    return new Refused(List.of(reason), false);
  }

  /** Rejects every node because of the pod itself. */
  static Verdict nowhere(String reason) {
    return new Refused(List.of(reason), false, true);
  }
}
