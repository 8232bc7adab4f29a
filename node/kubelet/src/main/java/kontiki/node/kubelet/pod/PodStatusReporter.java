package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.time.InstantSource;
import java.util.Map;
import kontiki.node.kubelet.plan.PodActions;
import kontiki.node.kubelet.plan.PodPhase;
import kontiki.node.kubelet.plan.PodRuntimeState;
import kontiki.node.kubelet.plan.PodStatusGenerator;
import kontiki.node.kubelet.plan.PodStatusInputs;
import kontiki.node.kubelet.probe.PodProbeManager;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.orchestrator.client.Pods;
import org.jspecify.annotations.Nullable;

/**
 * Generates, reports and remembers a pod's latest status. Only {@link #latestStatus} is
 * thread-safe.
 */
final class PodStatusReporter {
  /** What all pods share. Each is thread-safe. */
  record Services(
      KubeletConfig config,
      PodRuntimeManager runtime,
      PodAdmissionManager admissions,
      TerminationMessageReader terminationMessages,
      PodEventSink events,
      PodStatusSink statuses,
      String runtimeName,
      InstantSource clock) {}

  private final Services services;
  private final PodProbeManager probes;
  private final ContainerStarter starter;
  private final PodResizeManager resizer;

  private volatile @Nullable PodStatus lastReported;

  PodStatusReporter(
      Services services,
      PodProbeManager probes,
      ContainerStarter starter,
      PodResizeManager resizer) {
    this.services = services;
    this.probes = probes;
    this.starter = starter;
    this.resizer = resizer;
  }

  /** Returns whether a terminal phase was reported, including before a kubelet restart. */
  boolean isTerminal(Pod pod) {
    return lastReported == null
        ? Pods.isFinished(pod)
        : PodPhase.isTerminal(lastReported.getPhase());
  }

  /** Starts and stops probes to match the running containers. */
  void updateProbes(Pod pod, PodRuntimeState runs, String podIp) {
    probes.update(
        pod,
        runs.withNotStarted(starter.awaitingHook()),
        podIp,
        lastReported == null ? pod.getStatus() : null);
  }

  /** Returns the last reported status, or null if there is none since the kubelet started. */
  @Nullable PodStatus ownStatus() {
    return lastReported;
  }

  /** Returns the last reported status, or the one from the pod's source if none was reported. */
  @Nullable PodStatus latestStatus(Pod pod) {
    return lastReported == null ? pod.getStatus() : lastReported;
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
      PodRuntimeState runs,
      @Nullable PodActions actions,
      boolean stopping,
      PodStatusInputs.@Nullable StatusReason failure) {
    Pod current =
        lastReported == null
            ? pod
            : new PodBuilder(pod).withStatus(merged(pod, lastReported)).build();
    PodStatus own =
        PodStatusGenerator.of(
            new PodStatusInputs(
                current,
                runs.withNotStarted(starter.awaitingHook()),
                probes.health(),
                starter.waiting(),
                actions == null ? Map.of() : actions.backingOff(),
                services.terminationMessages().of(pod, runs),
                stopping,
                failure,
                new PodStatusInputs.NodeFacts(
                    services.config().nodeIps(),
                    () -> services.runtime().supportsRecursiveReadOnly(pod)),
                services.clock().instant()),
            services.runtimeName());
    PodStatus status = resizer.applyToStatus(own, pod, runs);
    services.runtime().allocators().addHealth(current, status);
    if (PodPhase.isTerminal(status.getPhase())) {
      // Release first: once the phase is visible, another pod can be scheduled in this one's place.
      services.runtime().release(pod);
      services.admissions().release(pod.getMetadata().getUid());
    }
    // The status is lost with the pod, but an event is archived.
    for (String name : OomKills.between(latestStatus(pod), status)) {
      services
          .events()
          .warning(pod, name, OomKills.REASON, "Container " + name + " ran out of memory");
    }
    lastReported = status;
    services.statuses().report(pod, status);
  }

  /**
   * Merges the last reported status, which may be newer than the source's, with external
   * conditions.
   */
  private static PodStatus merged(Pod pod, PodStatus own) {
    return pod.getStatus() == null
        ? own
        : PodStatusGenerator.withExternalConditions(own, pod.getStatus().getConditions());
  }
}
