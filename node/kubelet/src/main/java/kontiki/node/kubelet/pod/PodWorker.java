package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import kontiki.node.kubelet.KubeletConfig;
import kontiki.node.kubelet.csi.AttachmentLimitException;
import kontiki.node.kubelet.plan.PodActionPlanner;
import kontiki.node.kubelet.plan.PodActions;
import kontiki.node.kubelet.plan.PodRuntimeState;
import kontiki.node.kubelet.plan.PodStatusInputs;
import kontiki.node.kubelet.plan.ProbeResults;
import kontiki.node.kubelet.plan.SandboxInstance;
import kontiki.node.kubelet.plan.StaticMirrorCriticalPods;
import kontiki.node.kubelet.probe.ContainerPauses;
import kontiki.node.kubelet.probe.PodProbeManager;
import kontiki.node.kubelet.volume.VolumeException;
import kontiki.orchestrator.client.Pods;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Syncs one pod on its own virtual thread, from {@link #start} until the pod is cleaned up or
 * {@link #close} is called. Everything except {@link #update}, {@link #wake} and {@link #close}
 * runs on that thread. Each sync reads the runtime state, computes actions and performs them.
 * Runtime state is never cached, so a restarted kubelet resumes where the previous one stopped.
 */
final class PodWorker implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PodWorker.class);
  private static final PodStatusInputs.StatusReason DEADLINE_EXCEEDED =
      new PodStatusInputs.StatusReason(
          "DeadlineExceeded", "Pod was active on the node longer than the specified deadline");

  private final PodWorkerServices services;
  private final String uid;
  private final Thread thread;
  private final Runnable onCleanedUp;
  private final PodProbeManager probes;
  private final ContainerStarter starter;
  private final PodResizeManager resizer;
  private final PodStatusReporter reporter;
  private final PodFileManager files;
  private final PodTerminator end;
  private final PodStopper stopper;
  private final PodRestarts restarts;
  private final PodWorkerMailbox mailbox;

  // Confined to the worker thread.
  private final PodSyncBackoff backoff = new PodSyncBackoff();
  private final PodWorkerMetrics.PodRecorder metrics;
  private PodStartLimiter.@Nullable Slot startSlot;
  private boolean deadlineReported;
  private int ephemeralContainerCount = -1;

  /**
   * Creates a worker.
   *
   * @param onCleanedUp called once, when the pod is fully cleaned up
   */
  PodWorker(Pod pod, PodWorkerServices services, Runnable onCleanedUp) {
    this.mailbox = new PodWorkerMailbox(pod, services.clock());
    this.uid = pod.getMetadata().getUid();
    this.services = services;
    this.onCleanedUp = onCleanedUp;
    this.metrics = services.metrics().newPod();
    this.probes =
        new PodProbeManager(
            services.handlers(),
            new ContainerPauses(services.paths().rootDir()),
            this::wake,
            unhealthy ->
                services
                    .events()
                    .warning(pod(), unhealthy.container(), unhealthy.reason(), unhealthy.message()),
            services.probeCounts(),
            pod.getMetadata());
    this.starter = new ContainerStarter(services, this::wake);
    this.resizer = new PodResizeManager(services, uid, this::wake);
    this.reporter = new PodStatusReporter(services, probes, starter, resizer);
    this.files = new PodFileManager(services);
    this.stopper = new PodStopper(services.lifecycle(), this::wake);
    this.restarts = new PodRestarts(services.paths().pod(uid));
    this.end = new PodTerminator(services, probes, reporter, files, stopper);
    this.thread =
        Thread.ofVirtual().name("pod-" + pod.getMetadata().getName()).unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  /** Returns the latest known pod, with its allocated resources. */
  Pod pod() {
    return resizer.withAllocatedResources(mailbox.desired().pod());
  }

  /** Returns the latest status, which the API server may not have yet. */
  @Nullable PodStatus status() {
    return reporter.latestStatus(pod());
  }

  /** Handles an update from the pod's source. */
  void update(Pod pod) {
    mailbox.update(pod);
  }

  /** Stops the pod because it was removed from its source. */
  void remove() {
    mailbox.remove();
  }

  /** Terminates the pod permanently, for an eviction or a node shutdown. */
  void requestKill(PodKillRequest end) {
    mailbox.requestKill(end);
  }

  /** Triggers a sync. */
  void wake() {
    mailbox.wake();
  }

  /** Stops the worker thread without waiting for it. The pod's containers keep running. */
  @Override
  public void close() {
    mailbox.close();
    thread.interrupt();
    probes.close();
  }

  /** Waits for the worker thread to exit, and returns whether it did within the timeout. */
  boolean awaitTermination(Duration timeout) throws InterruptedException {
    return thread.join(timeout);
  }

  private void run() {
    Instant next = Instant.MIN;
    try {
      while (mailbox.awaitUntil(next)) {
        PodWorkerMailbox.DesiredState desired = mailbox.desired();
        long startNanos = System.nanoTime();
        try {
          next = services.tracer().<@Nullable Instant>syncPod(desired.pod(), this::sync);
          if (next == null) {
            onCleanedUp.run();
            return;
          }
        } catch (RuntimeException | StackOverflowError failure) {
          if (Thread.currentThread().isInterrupted()) {
            return;
          }
          next = retryAfter(failure);
        } finally {
          metrics.recordSync(desired, startNanos);
          if (startSlot != null && !Instant.MIN.equals(next)) {
            startSlot.release();
          }
        }
      }
    } finally {
      probes.close();
      starter.close();
      stopper.close();
    }
  }

  /** Reports a failed sync and returns the time of the retry. */
  private Instant retryAfter(Throwable failure) {
    Instant now = services.clock().instant();
    Duration retry = backoff.recordFailure(now);
    Throwable unexpected = KubeletErrorClassifier.filter(failure);
    if (unexpected != null) {
      services.events().warning(pod(), null, "FailedSync", "Error syncing pod: " + failure);
    }
    LOG.atWarn()
        .setCause(unexpected)
        .log(
            "pod={} event=sync-failed retryMillis={} error={}",
            PodRuntimeManager.name(pod()),
            retry.toMillis(),
            // Log only the reason: the message quotes the pod's spec, and is in the pod's status
            // and events.
            failure instanceof PodRuntimeManager.StartFailure start
                ? start.reason()
                : failure.toString());
    return now.plus(retry);
  }

  /** Syncs the pod once. Returns when to sync again, or null if the pod is fully cleaned up. */
  private @Nullable Instant sync() {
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
    failure = terminating || failure != null ? failure : services.admissions().admit(pod, runs);
    failure = failure == null ? deadlineExceeded(pod) : failure;
    if (terminating || failure != null) {
      starter.cancelHooks();
      Instant next = end.advance(desired, runs, failure);
      if (!stopper.isStoppingPod()) {
        backoff.reset();
      }
      return next;
    }
    if (pod.getSpec().getEphemeralContainers().size() != ephemeralContainerCount) {
      services.admissions().warnAboutIgnoredFields(pod);
      ephemeralContainerCount = pod.getSpec().getEphemeralContainers().size();
    }
    Instant next =
        run(
            resizer.allocated(pod, runs),
            restarts.update(pod.getSpec(), runs, stopper.isStoppingPod()));
    metrics.recordStart(runs, reporter.latestStatus(pod));
    return earliest(deadline(pod), next);
  }

  private Instant run(Pod pod, PodRuntimeState runs) {
    String podIp = files.podIp(pod, runs.newestSandbox());
    reporter.updateProbes(pod, runs, podIp);
    Instant now = services.clock().instant();
    ProbeResults probeResults = probes.health().withStarting(starter.awaitingHook());
    PodActions planned =
        PodActionPlanner.decide(
            new PodActionPlanner.Input(
                pod.getSpec(), runs, probeResults, starter.crashLoops(), now));
    if (planned.stopPod() || stopper.isStoppingPod()) {
      if (planned.sandboxAttempt() != null) {
        restarts.single().addRunning(pod.getSpec(), runs);
      }
      starter.cancelHooks();
      stopper.stopPod(pod, runs, ContainerLifecycle.gracePeriod(pod), podIp);
      if (runs.anyRunning()) {
        reporter.report(pod, runs, planned, false, null);
      }
      return now.plus(KubeletConfig.RESYNC_PERIOD);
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
      return next;
    }
    PodStatus reported = reporter.latestStatus(pod);
    if (reported == null || reported.getStartTime() == null) {
      // A volume, the sandbox or the pods before this one can take long.
      reporter.report(pod, runs, actions, false, null);
    }
    return executeAndReport(pod, runs, backoff.dueActions(pod.getSpec(), actions, now), podIp);
  }

  /** Performs the actions, reports the status and returns when to sync again. */
  private Instant executeAndReport(
      Pod pod, PodRuntimeState runs, PodActions actions, String podIp) {
    try {
      if (mailbox.runUnlessTerminating(() -> execute(pod, runs, actions, podIp))) {
        backoff.recordProgress();
        return Instant.MIN;
      }
    } catch (PodRuntimeManager.StartFailure failure) {
      backoff.hold(starter.failed());
      reportAndCollect(pod, actions, podIp);
      throw failure;
    } catch (AttachmentLimitException full) {
      requestKill(
          new PodKillRequest(
              new PodStatusInputs.StatusReason(
                  "VolumeAttachmentLimitExceeded", "Pod was rejected: " + full.getMessage()),
              0));
      return Instant.MIN;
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
    return earliest(retryAt, services.clock().instant().plus(KubeletConfig.RESYNC_PERIOD));
  }

  /** Updates probes first, so that a new container is not reported ready before they succeed. */
  private void reportAndCollect(Pod pod, PodActions actions, String podIp) {
    PodRuntimeState runs = restarts.update(pod.getSpec(), services.reader().read(uid), false);
    reporter.updateProbes(pod, runs, podIp);
    reporter.report(pod, runs, actions, false, null);
    services.executor().removeOldInstances(pod, runs);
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
    services.executor().removeOldInstances(pod, runs);
    if (runs.anyRunning()) {
      files.refreshIfDue(pod, runs.newestSandbox());
    }
    return earliest(actions.requeueAt(), now.plus(KubeletConfig.RESYNC_PERIOD));
  }

  private void requireNetwork(Pod pod) {
    try {
      services.admissions().requireNetwork(pod);
    } catch (UncheckedIOException notReady) {
      backoff.shorten();
      throw notReady;
    }
  }

  /** Creates the sandbox or starts containers. Returns whether to sync again immediately. */
  private boolean execute(Pod pod, PodRuntimeState runs, PodActions actions, String podIp) {
    if (actions.sandboxAttempt() != null) {
      requireNetwork(pod);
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
      services.executor().removeFailedSandboxes(pod, runs);
      files.prepare(pod, null);
      services.executor().createSandbox(pod, actions.sandboxAttempt());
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
