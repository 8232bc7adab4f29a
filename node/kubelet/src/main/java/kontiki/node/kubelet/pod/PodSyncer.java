package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import kontiki.node.kubelet.csi.AttachmentLimitException;
import kontiki.node.kubelet.plan.AdmissionResult;
import kontiki.node.kubelet.plan.PodActionPlanner;
import kontiki.node.kubelet.plan.PodActions;
import kontiki.node.kubelet.plan.PodKillRequest;
import kontiki.node.kubelet.plan.PodRuntimeState;
import kontiki.node.kubelet.plan.PodStatusInputs;
import kontiki.node.kubelet.plan.ProbeResults;
import kontiki.node.kubelet.plan.SandboxInstance;
import kontiki.node.kubelet.plan.StaticMirrorCriticalPods;
import kontiki.node.kubelet.probe.PodProbeManager;
import kontiki.node.kubelet.runtime.RuntimeStateReader;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.node.kubelet.volume.VolumeException;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.objects.ComposeMetadata;
import org.jspecify.annotations.Nullable;

/**
 * Brings one pod's containers to their desired state. Each sync reads the runtime state, computes
 * actions and performs them. Runtime state is never cached, so a restarted kubelet resumes where
 * the previous one stopped. Used only by the pod worker thread, unless a method says otherwise.
 */
final class PodSyncer implements AutoCloseable {
  private static final PodStatusInputs.StatusReason DEADLINE_EXCEEDED =
      new PodStatusInputs.StatusReason(
          "DeadlineExceeded", "Pod was active on the node longer than the specified deadline");

  /** The other classes that keep state for this pod. */
  record Parts(
      PodProbeManager probes,
      ContainerStarter starter,
      PodResizeManager resizer,
      PodStatusReporter reporter,
      PodFileManager files,
      PodStopper stopper,
      PodTerminator terminator,
      PodRestarts restarts) {}

  /** What all pods share. Each is thread-safe. */
  record Services(
      RuntimeStateReader reader,
      PodRuntimeManager runtime,
      PodAdmissionManager admissions,
      PodStartLimiter startLimiter,
      ImagePullManager pulls,
      PodEventSink events,
      InstantSource clock) {}

  private final Services services;
  private final String uid;
  private final PodProbeManager probes;
  private final ContainerStarter starter;
  private final PodResizeManager resizer;
  private final PodStatusReporter reporter;
  private final PodFileManager files;
  private final PodStopper stopper;
  private final PodTerminator terminator;
  private final PodRestarts restarts;
  private final PodWorkerMailbox mailbox;
  private final PodWorkerMetrics.PodRecorder metrics;
  private final PodSyncBackoff backoff = new PodSyncBackoff();
  private PodStartLimiter.@Nullable Slot startSlot;
  private boolean deadlineReported;
  private int ephemeralContainerCount = -1;

  PodSyncer(
      Services services,
      Parts parts,
      PodWorkerMailbox mailbox,
      PodWorkerMetrics.PodRecorder metrics) {
    this.services = services;
    this.uid = mailbox.desired().pod().getMetadata().getUid();
    this.probes = parts.probes();
    this.starter = parts.starter();
    this.resizer = parts.resizer();
    this.reporter = parts.reporter();
    this.files = parts.files();
    this.stopper = parts.stopper();
    this.terminator = parts.terminator();
    this.restarts = parts.restarts();
    this.mailbox = mailbox;
    this.metrics = metrics;
  }

  /** Returns the latest known pod, with its allocated resources. Thread-safe. */
  Pod pod() {
    return resizer.withAllocatedResources(mailbox.desired().pod());
  }

  /** Returns the latest status, which the API server may not have yet. Thread-safe. */
  @Nullable PodStatus status() {
    return reporter.latestStatus(pod());
  }

  @Nullable PodStatus ownStatus() {
    return reporter.ownStatus();
  }

  /** Thread-safe. */
  void stopProbes() {
    probes.close();
  }

  /** Starts a backoff, and returns its duration. */
  Duration backOff() {
    return backoff.recordFailure(services.clock().instant());
  }

  /** Syncs the pod once. */
  SyncResult sync() {
    PodWorkerMailbox.DesiredState desired = mailbox.desired();
    long startNanos = System.nanoTime();
    SyncResult result = null;
    try {
      result = syncOnce();
      return result;
    } finally {
      metrics.recordSync(desired, startNanos);
      if (startSlot != null && !(result instanceof SyncResult.Again)) {
        startSlot.release();
      }
    }
  }

  @Override
  public void close() {
    probes.close();
    starter.close();
    stopper.close();
  }

  private SyncResult syncOnce() {
    stopper.removeFinished();
    Set<String> failedHooks = starter.removeFinishedHooks();
    if (!failedHooks.isEmpty()) {
      backoff.hold(failedHooks);
      backoff.recordFailure(services.clock().instant());
    }
    PodRuntimeState runs = services.reader().read(uid);
    PodWorkerMailbox.DesiredState desired = mailbox.desired();
    Pod pod = desired.pod();
    boolean terminating = desired.deleted() || Pods.isFinished(pod);
    PodStatusInputs.StatusReason failure =
        desired.killRequest() == null || terminating ? null : desired.killRequest().reason();
    if (!terminating && failure == null) {
      switch (services.admissions().admit(pod, runs)) {
        case AdmissionResult.Admitted _ -> {}
        case AdmissionResult.Rejected(var reason) -> failure = reason;
        case AdmissionResult.Deferred(String reason) -> {
          return new SyncResult.Blocked(reason);
        }
      }
    }
    failure = failure == null ? deadlineExceeded(pod) : failure;
    if (terminating || failure != null) {
      starter.cancelHooks();
      SyncResult next = terminator.advance(desired, runs, failure);
      if (!stopper.isStoppingPod()) {
        backoff.reset();
      }
      return next;
    }
    if (pod.getSpec().getEphemeralContainers().size() != ephemeralContainerCount) {
      services.admissions().warnAboutIgnoredFields(pod);
      ephemeralContainerCount = pod.getSpec().getEphemeralContainers().size();
    }
    SyncResult next =
        run(
            resizer.allocated(pod, runs),
            restarts.update(pod.getSpec(), runs, stopper.isStoppingPod()));
    metrics.recordStart(runs, reporter.latestStatus(pod));
    return next instanceof SyncResult.At(Instant time)
        ? new SyncResult.At(earliest(deadline(pod), time))
        : next;
  }

  private SyncResult run(Pod pod, PodRuntimeState runs) {
    String podIp = files.podIp(pod, runs.newestSandbox());
    reporter.updateProbes(pod, runs, podIp);
    Instant now = services.clock().instant();
    ProbeResults probeResults = probes.health().withStarting(starter.awaitingHook());
    PodActions planned =
        PodActionPlanner.decide(
            new PodActionPlanner.Input(
                pod.getSpec(),
                ComposeMetadata.isKeptAfterExit(pod),
                runs,
                probeResults,
                starter.crashLoops(),
                now));
    if (planned.stopPod() || stopper.isStoppingPod()) {
      if (planned.sandboxAttempt() != null) {
        restarts.single().addRunning(pod.getSpec(), runs);
      }
      starter.cancelHooks();
      stopper.stopPod(pod, runs, ContainerLifecycle.gracePeriod(pod), podIp);
      if (runs.anyRunning()) {
        reporter.report(pod, runs, planned, false, null);
      }
      return new SyncResult.At(now.plus(KubeletConfig.RESYNC_PERIOD));
    }
    PodActions actions =
        planned.sandboxAttempt() == null ? resizer.apply(pod, runs, planned) : planned;
    restarts.single().add(actions.kills(), runs);
    stopper.stopContainers(pod, actions.kills(), podIp);
    starter.markBackingOff(actions.backingOff().keySet());
    if (actions.sandboxAttempt() == null && (actions.starts().isEmpty() || starter.hookRunning())) {
      Instant next = syncIdle(pod, runs, actions, now);
      if (actions.isEmpty() && !starter.hookRunning()) {
        backoff.reset();
      }
      return new SyncResult.At(next);
    }
    PodStatus reported = reporter.latestStatus(pod);
    if (reported == null || reported.getStartTime() == null) {
      // A volume, the sandbox or the pods before this one can take long.
      reporter.report(pod, runs, actions, false, null);
    }
    PodActions due = backoff.dueActions(pod.getSpec(), actions, now);
    Optional<String> networkError =
        due.sandboxAttempt() == null ? Optional.empty() : services.admissions().networkError(pod);
    if (networkError.isPresent()) {
      backoff.shorten();
      backoff.hold(PodSyncBackoff.startsOf(due));
      reporter.report(pod, runs, due, false, null);
      return new SyncResult.Blocked(networkError.get());
    }
    return executeAndReport(pod, runs, due, podIp);
  }

  /** Performs the actions, reports the status and returns when to sync again. */
  private SyncResult executeAndReport(
      Pod pod, PodRuntimeState runs, PodActions actions, String podIp) {
    try {
      if (mailbox.runUnlessTerminating(() -> execute(pod, runs, actions, podIp))) {
        backoff.recordProgress();
        return new SyncResult.Again();
      }
    } catch (PodRuntimeManager.StartFailure failure) {
      backoff.hold(starter.failed());
      reportAndCollect(pod, actions, podIp);
      throw failure;
    } catch (AttachmentLimitException full) {
      mailbox.requestKill(
          new PodKillRequest(
              new PodStatusInputs.StatusReason(
                  "VolumeAttachmentLimitExceeded", "Pod was rejected: " + full.getMessage()),
              0));
      return new SyncResult.Again();
    } catch (RuntimeException failure) {
      if (failure instanceof VolumeException) {
        services.events().warning(pod, null, "FailedMount", String.valueOf(failure.getMessage()));
      }
      backoff.hold(PodSyncBackoff.startsOf(actions));
      reporter.report(pod, runs, actions, false, null);
      throw failure;
    }
    reportAndCollect(pod, actions, podIp);
    Instant retryAt = earliest(actions.requeueAt(), services.pulls().nextRetryTime(uid));
    return new SyncResult.At(
        earliest(retryAt, services.clock().instant().plus(KubeletConfig.RESYNC_PERIOD)));
  }

  /** Updates probes first, so that a new container is not reported ready before they succeed. */
  private void reportAndCollect(Pod pod, PodActions actions, String podIp) {
    PodRuntimeState runs = restarts.update(pod.getSpec(), services.reader().read(uid), false);
    reporter.updateProbes(pod, runs, podIp);
    reporter.report(pod, runs, actions, false, null);
    services.runtime().removeOldInstances(pod, runs);
  }

  private Instant syncIdle(Pod pod, PodRuntimeState runs, PodActions actions, Instant now) {
    reporter.report(pod, runs, actions, false, null);
    actions
        .backingOff()
        .forEach((name, delay) ->
            services
                .events()
                .warning(
                    pod,
                    name,
                    "BackOff",
                    "Back-off restarting failed container %s in pod %s_%s(%s)"
                        .formatted(
                            name,
                            pod.getMetadata().getName(),
                            pod.getMetadata().getNamespace(),
                            uid)));
    services.runtime().removeOldInstances(pod, runs);
    if (runs.anyRunning()) {
      files.refreshIfDue(pod, runs.newestSandbox());
    }
    return earliest(actions.requeueAt(), now.plus(KubeletConfig.RESYNC_PERIOD));
  }

  /** Creates the sandbox or starts containers. Returns whether to sync again immediately. */
  private boolean execute(Pod pod, PodRuntimeState runs, PodActions actions, String podIp) {
    if (actions.sandboxAttempt() != null) {
      if (!awaitStartSlot(pod)) {
        return true;
      }
      if (!runs.containers().isEmpty()) {
        services
            .events()
            .normal(
                pod,
                null,
                "SandboxChanged",
                "Pod sandbox changed, it will be killed and re-created.");
      }
      stopper.releaseSandboxes(runs);
      services.runtime().removeFailedSandboxes(pod, runs);
      files.prepare(pod, null);
      services.runtime().createSandbox(pod, actions.sandboxAttempt());
    }
    boolean progress = actions.sandboxAttempt() != null;
    SandboxInstance sandbox = runs.newestSandbox();
    if (!actions.starts().isEmpty() && sandbox != null) {
      files.prepareStart(pod, sandbox);
      progress |=
          starter.start(
              actions,
              new ContainerStarter.StartContext(
                  pod, sandbox, podIp, files.fields(pod, sandbox), files.volumes()));
    }
    return progress;
  }

  /** Only the first attempt waits, and a critical pod does not. Returns false if interrupted. */
  private boolean awaitStartSlot(Pod pod) {
    try {
      if (startSlot == null && !StaticMirrorCriticalPods.isCritical(pod)) {
        startSlot = services.startLimiter().acquire();
      }
      return true;
    } catch (InterruptedException terminating) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Returns the pod's active deadline, or null if it has none. */
  private @Nullable Instant deadline(Pod pod) {
    Long seconds = pod.getSpec().getActiveDeadlineSeconds();
    PodStatus status = reporter.latestStatus(pod);
    return seconds == null
            || status == null
            || status.getStartTime() == null
            || Pods.isFinished(pod)
        ? null
        : Instant.parse(status.getStartTime()).plusSeconds(seconds);
  }

  private PodStatusInputs.@Nullable StatusReason deadlineExceeded(Pod pod) {
    Instant end = deadline(pod);
    if (end == null || services.clock().instant().isBefore(end)) {
      return null;
    }
    if (!deadlineReported) {
      deadlineReported = true;
      services.events().normal(pod, null, DEADLINE_EXCEEDED.reason(), DEADLINE_EXCEEDED.message());
    }
    return DEADLINE_EXCEEDED;
  }

  private static Instant earliest(@Nullable Instant one, Instant other) {
    return one != null && one.isBefore(other) ? one : other;
  }
}
