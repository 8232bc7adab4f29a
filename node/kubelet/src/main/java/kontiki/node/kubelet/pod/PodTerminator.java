package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.time.InstantSource;
import kontiki.node.kubelet.logs.ContainerLogManager;
import kontiki.node.kubelet.plan.PodRuntimeState;
import kontiki.node.kubelet.plan.PodStatusInputs;
import kontiki.node.kubelet.probe.PodProbeManager;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.node.kubelet.volume.VolumeManager;
import kontiki.orchestrator.client.Store;
import org.jspecify.annotations.Nullable;

/**
 * Terminates one pod: stops its containers, reports its final status and frees its resources on the
 * node. Used only by the pod worker thread.
 */
final class PodTerminator {
  /** What all pods share. Each is thread-safe. */
  record Services(
      PodRuntimeManager runtime,
      PodAdmissionManager admissions,
      ImagePullManager pulls,
      VolumeManager volumes,
      PodStatusSink statuses,
      ContainerLogManager logs,
      InstantSource clock) {}

  private final Services services;
  private final PodProbeManager probes;
  private final PodStatusReporter reporter;
  private final PodFileManager files;
  private final PodStopper stopper;
  private final Runnable wake;
  private boolean finalStatusReported;

  PodTerminator(
      Services services,
      PodProbeManager probes,
      PodStatusReporter reporter,
      PodFileManager files,
      PodStopper stopper,
      Runnable wake) {
    this.wake = wake;
    this.services = services;
    this.probes = probes;
    this.reporter = reporter;
    this.files = files;
    this.stopper = stopper;
  }

  /**
   * Performs the next step of the termination.
   *
   * @param failure why the kubelet is terminating the pod, or null
   */
  SyncResult advance(
      PodWorkerMailbox.DesiredState desired,
      PodRuntimeState runs,
      PodStatusInputs.@Nullable StatusReason failure) {
    Pod pod = desired.pod();
    boolean removed = desired.removed();
    var resync = new SyncResult.At(services.clock().instant().plus(KubeletConfig.RESYNC_PERIOD));
    String uid = pod.getMetadata().getUid();
    services.pulls().forget(uid);
    if (!runs.isStopped() || stopper.isStoppingPod()) {
      finalStatusReported = false;
      String podIp = files.podIp(pod, runs.newestSandbox());
      probes.stopLivenessAndStartup();
      stopper.stopPod(pod, runs, desired.graceSeconds(), podIp);
      reporter.updateProbes(pod, runs, podIp);
      // The final status, with the reason for the failure, follows when the stop has finished.
      if (runs.anyRunning()) {
        reporter.report(pod, runs, null, false, null);
      }
      return resync;
    }
    probes.close();

    services.admissions().release(uid);
    // Free the space before reporting termination, or a node under pressure would evict another
    // pod.
    cleanUpVolumes(pod, services.volumes()::deleteEmptyDirs);
    services.runtime().release(pod);
    if (!finalStatusReported
        && (!runs.containers().isEmpty() || failure != null || !reporter.isTerminal(pod))) {
      reporter.report(pod, runs, null, true, failure);
      finalStatusReported = true;
    }
    cleanUpVolumes(pod, services.volumes()::release);
    if (!desired.deleted()) {
      stopper.releaseSandboxes(runs);
      return resync;
    }
    if (!removed && !services.statuses().settledOrNotify(uid, wake)) {
      return resync;
    }
    // What the runtime fails to remove does not block the deletion: it is retried as an orphan.
    services.runtime().removeFromRuntime(pod, runs);
    cleanUpVolumes(pod, services.volumes()::remove);
    if (!removed) {
      services.statuses().finished(pod);
      return resync;
    }
    services.logs().podRemoved(uid);
    services.statuses().forget(uid);
    services.admissions().forget(uid);
    return new SyncResult.CleanedUp();
  }

  /** A step in cleaning up a pod's volumes. */
  private interface VolumeCleanup {
    void run(String uid) throws IOException;
  }

  private static void cleanUpVolumes(Pod pod, VolumeCleanup cleanup) {
    try {
      cleanup.run(pod.getMetadata().getUid());
    } catch (IOException busy) {
      throw new IllegalStateException(
          "cannot remove the volumes of pod " + Store.key(pod) + ": " + busy, busy);
    }
  }
}
