package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.util.Map;
import kontiki.node.kubelet.plan.PodActions;
import kontiki.node.kubelet.plan.PodPhase;
import kontiki.node.kubelet.plan.PodRuns;
import kontiki.node.kubelet.plan.StatusFacts;
import kontiki.node.kubelet.plan.StatusPlan;
import kontiki.node.kubelet.probe.Probes;
import org.jspecify.annotations.Nullable;

/**
 * Generates and reports the status of one pod, and remembers the last one. Used only by the pod
 * worker thread.
 */
final class PodReports {
  private final PodTools tools;
  private final Probes probes;
  private final ContainerStarts starts;
  private final PodResizes resizes;
  private @Nullable PodStatus last;

  PodReports(PodTools tools, Probes probes, ContainerStarts starts, PodResizes resizes) {
    this.tools = tools;
    this.probes = probes;
    this.starts = starts;
    this.resizes = resizes;
  }

  /** Returns whether a terminal phase was reported, including before a kubelet restart. */
  boolean terminal(Pod pod) {
    return last == null ? PodPhase.isOver(pod) : PodPhase.over(last.getPhase());
  }

  /** Starts and stops probes to match the running containers. */
  void updateProbes(Pod pod, PodRuns runs, String podIp) {
    probes.update(
        pod,
        runs.withNotStarted(starts.awaitingHook()),
        podIp,
        last == null ? pod.getStatus() : null);
  }

  /** Returns the last reported status, or the one from the pod's source if none was reported. */
  @Nullable PodStatus newest(Pod pod) {
    return last == null ? pod.getStatus() : last;
  }

  /**
   * Reports the pod's status.
   *
   * @param actions the computed actions, or null if the pod is terminating
   * @param stopping whether the pod has stopped for good
   * @param failure why the kubelet terminated the pod, or null
   */
  void report(
      Pod pod,
      PodRuns runs,
      @Nullable PodActions actions,
      boolean stopping,
      StatusFacts.@Nullable Waiting failure) {
    Pod known = last == null ? pod : new PodBuilder(pod).withStatus(merged(pod, last)).build();
    PodStatus own =
        StatusPlan.of(
            new StatusFacts(
                known,
                runs.withNotStarted(starts.awaitingHook()),
                probes.health(),
                starts.waiting(),
                actions == null ? Map.of() : actions.backingOff(),
                tools.lastWords().of(pod, runs),
                stopping,
                failure,
                tools.config().nodeIps(),
                tools.clock().instant()),
            tools.runtimeName());
    PodStatus status = resizes.into(own, pod.getMetadata().getGeneration());
    last = status;
    if (PodPhase.over(status.getPhase())) {
      // Release first: once the phase is visible, another pod can be scheduled in this one's place.
      tools.admissions().release(pod.getMetadata().getUid());
    }
    tools.statuses().report(pod, status);
  }

  /**
   * Merges the last reported status, which may be newer than the source's, with external
   * conditions.
   */
  private static PodStatus merged(Pod pod, PodStatus own) {
    return pod.getStatus() == null || pod.getStatus().getConditions() == null
        ? own
        : StatusPlan.withConditionsOfOthers(own, pod.getStatus().getConditions());
  }
}
