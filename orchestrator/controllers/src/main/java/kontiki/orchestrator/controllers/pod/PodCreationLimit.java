package kontiki.orchestrator.controllers.pod;

import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.Pods;

/**
 * Limits how many pods one workload creates, so that a huge replica count or template cannot fill
 * the memory of the control plane. Pods that have started are limited by the nodes' capacity. Pure.
 */
public final class PodCreationLimit {
  /** The maximum number of pods created in one reconciliation. */
  static final int MAX_BURST = 500;

  /** The maximum total size of those pods, in bytes of JSON. */
  static final int MAX_BURST_BYTES = 2 << 20;

  /** A workload with this many Pending pods gets no more until some of them start. */
  static final int MAX_PENDING = 5000;

  /** The maximum total size of a workload's Pending pods, in bytes of JSON. */
  static final int MAX_PENDING_BYTES = 32 << 20;

  private PodCreationLimit() {}

  /**
   * Returns how many pods one reconciliation may create; at least one.
   *
   * @param spec the workload's spec, whose size approximates the size of each pod
   */
  public static int burst(Object spec) {
    return burstOf(Json.write(spec).length);
  }

  private static int burstOf(int bytes) {
    return Math.clamp(MAX_BURST_BYTES / bytes, 1, MAX_BURST);
  }

  /** Returns how many more pods a workload with these pods may create now. */
  public static int allowed(Object spec, List<Pod> owned) {
    int bytes = Json.write(spec).length;
    long pending =
        owned.stream()
            .filter(pod -> Pods.isActive(pod) && Pods.phase(pod).equals("Pending"))
            .count();
    return Math.clamp(
        Math.min(MAX_PENDING, MAX_PENDING_BYTES / bytes) - pending, 0, burstOf(bytes));
  }
}
