package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;

/** Sends pod statuses to the API server without blocking the pod workers. */
public interface PodStatusSink {
  /** Sets the pod's status. A status equal to the last one is not sent again. */
  void report(Pod pod, PodStatus status);

  /** Signals that the pod is stopped and cleaned up, so it can be deleted from the API server. */
  void finished(Pod pod);

  /** Returns whether the latest status is stored or permanently rejected, or the pod is gone. */
  boolean settled(String uid);

  /**
   * Like {@link #settled}. If it returns false, another thread runs the callback once that changes.
   */
  boolean settledOrNotify(String uid, Runnable onSettled);

  /** Drops all state for a pod. */
  void forget(String uid);
}
