package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import kontiki.node.kubelet.KubeletConfig;
import kontiki.node.kubelet.plan.PodRuns;
import kontiki.node.kubelet.plan.StatusFacts;
import kontiki.node.kubelet.probe.Probes;
import org.jspecify.annotations.Nullable;

/**
 * Terminates one pod: stops its containers, reports its final status and frees its resources on the
 * node. Used only by the pod worker thread.
 */
final class PodEnd {
  /** How often to check whether the pod's final status has been stored. */
  private static final Duration SETTLING = Duration.ofMillis(100);

  private final PodTools tools;
  private final Probes probes;
  private final PodReports reports;
  private final PodFiles files;
  private final PodStops stops;

  PodEnd(PodTools tools, Probes probes, PodReports reports, PodFiles files, PodStops stops) {
    this.tools = tools;
    this.probes = probes;
    this.reports = reports;
    this.files = files;
    this.stops = stops;
  }

  /**
   * Performs the next step of the termination.
   *
   * @param failure why the kubelet is terminating the pod, or null
   * @return when to sync again, or null if the pod is fully cleaned up
   */
  @Nullable Instant advance(
      PodSignals.Desired desired, PodRuns runs, StatusFacts.@Nullable Waiting failure) {
    Pod pod = desired.pod();
    boolean gone = desired.removed();
    Instant now = tools.clock().instant();
    String uid = pod.getMetadata().getUid();
    tools.pulls().forget(uid);
    if (!runs.stopped() || stops.stoppingPod()) {
      String podIp = files.podIp(pod, runs.newestSandbox());
      probes.onlyReadiness();
      stops.stopPod(pod, runs, desired.graceSeconds(), podIp);
      reports.updateProbes(pod, runs, podIp);
      // The final status, with the reason for the failure, follows when the stop has finished.
      if (runs.anyRunning()) {
        reports.report(pod, runs, null, false, null);
      }
      return now.plus(KubeletConfig.RESYNC);
    }
    probes.close();
    tools.admissions().release(uid);
    // Free the space before reporting termination, or a node under pressure would evict another
    // pod.
    take(pod, tools.volumes()::clear);
    if (!runs.containers().isEmpty() || failure != null || !reports.terminal(pod)) {
      reports.report(pod, runs, null, true, failure);
    }
    take(pod, tools.volumes()::release);
    if (!desired.deleted()) {
      return now.plus(KubeletConfig.RESYNC);
    }
    if (!gone && !tools.statuses().settled(uid)) {
      return now.plus(SETTLING);
    }
    tools.executor().removeFromEngine(pod, runs);
    take(pod, tools.volumes()::remove);
    if (!gone) {
      tools.statuses().finished(pod);
      return now.plus(KubeletConfig.RESYNC);
    }
    tools.removeLogs(pod.getMetadata());
    tools.statuses().forget(uid);
    tools.admissions().forget(uid);
    return null;
  }

  /** A step in cleaning up a pod's volumes. */
  private interface Taking {
    void from(String uid) throws IOException;
  }

  private static void take(Pod pod, Taking taking) {
    try {
      taking.from(pod.getMetadata().getUid());
    } catch (IOException busy) {
      throw new IllegalStateException(
          "cannot remove the volumes of pod " + PodExecutor.name(pod) + ": " + busy, busy);
    }
  }
}
