package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import kontiki.node.kubelet.KubeletConfig;
import kontiki.node.kubelet.plan.Health;
import kontiki.node.kubelet.plan.PodActions;
import kontiki.node.kubelet.plan.PodPhase;
import kontiki.node.kubelet.plan.PodPlan;
import kontiki.node.kubelet.plan.PodRuns;
import kontiki.node.kubelet.plan.SandboxRun;
import kontiki.node.kubelet.plan.StatusFacts;
import kontiki.node.kubelet.probe.Probes;
import kontiki.node.kubelet.volume.VolumeException;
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
  private static final StatusFacts.Waiting DEADLINE_EXCEEDED =
      new StatusFacts.Waiting(
          "DeadlineExceeded", "Pod was active on the node longer than the specified deadline");

  private final PodTools tools;
  private final String uid;
  private final Thread thread;
  private final Runnable gone;
  private final Probes probes;
  private final ContainerStarts starts;
  private final PodResizes resizes;
  private final PodReports reports;
  private final PodFiles files;
  private final PodEnd end;
  private final PodStops stops;
  private final PodSignals signals;

  // Confined to the worker thread.
  private final Retries retries = new Retries();
  private boolean deadlineReported;
  private int ephemeralSeen = -1;

  /**
   * Creates a worker.
   *
   * @param gone called once, when the pod is fully cleaned up
   */
  PodWorker(Pod pod, PodTools tools, Runnable gone) {
    this.signals = new PodSignals(pod, tools.clock());
    this.uid = pod.getMetadata().getUid();
    this.tools = tools;
    this.gone = gone;
    this.probes =
        new Probes(
            tools.handlers(),
            this::wake,
            unhealthy ->
                tools
                    .events()
                    .warning(pod(), unhealthy.container(), unhealthy.reason(), unhealthy.message()),
            tools.probeCounts(),
            pod.getMetadata());
    this.starts = new ContainerStarts(tools, this::wake);
    this.resizes = new PodResizes(tools, uid, this::wake);
    this.reports = new PodReports(tools, probes, starts, resizes);
    this.files = new PodFiles(tools);
    this.stops = new PodStops(tools.lifecycle(), this::wake);
    this.end = new PodEnd(tools, probes, reports, files, stops);
    this.thread =
        Thread.ofVirtual().name("pod-" + pod.getMetadata().getName()).unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  /** Returns the latest known pod, with its allocated resources. */
  Pod pod() {
    return resizes.granted(signals.desired().pod());
  }

  /** Handles an update from the pod's source. */
  void update(Pod pod) {
    signals.update(pod);
  }

  /** Stops the pod because it was removed from its source. */
  void remove() {
    signals.remove();
  }

  /** Terminates the pod permanently, for an eviction or a node shutdown. */
  void end(EarlyEnd end) {
    signals.end(end);
  }

  /** Triggers a sync. */
  void wake() {
    signals.wake();
  }

  /** Stops the worker thread without waiting for it. The pod's containers keep running. */
  @Override
  public void close() {
    signals.close();
    thread.interrupt();
    probes.close();
  }

  /** Waits for the worker thread to exit, and returns whether it did within the timeout. */
  boolean awaitEnd(Duration patience) throws InterruptedException {
    return thread.join(patience);
  }

  private void run() {
    Instant next = Instant.MIN;
    try {
      while (signals.awaitUntil(next)) {
        try {
          next = round();
          if (next == null) {
            gone.run();
            return;
          }
        } catch (RuntimeException | StackOverflowError failure) {
          if (Thread.currentThread().isInterrupted()) {
            return;
          }
          next = retryAfter(failure);
        }
      }
    } finally {
      probes.close();
      starts.close();
      stops.close();
    }
  }

  /** Reports a failed sync and returns the time of the retry. */
  private Instant retryAfter(Throwable failure) {
    Instant now = tools.clock().instant();
    Duration retry = retries.failed(now);
    Throwable defect = Defects.in(failure);
    if (defect != null) {
      tools.events().warning(pod(), null, "FailedSync", "Error syncing pod: " + failure);
    }
    LOG.atWarn()
        .setCause(defect)
        .log(
            "pod={} event=sync-failed retryMillis={} error={}",
            PodExecutor.name(pod()),
            retry.toMillis(),
            // Log only the reason: the message quotes the pod's spec, and is in the pod's status
            // and events.
            failure instanceof PodExecutor.StartFailure start
                ? start.reason()
                : failure.toString());
    return now.plus(retry);
  }

  /** Syncs the pod once. Returns when to sync again, or null if the pod is fully cleaned up. */
  private @Nullable Instant round() {
    stops.removeFinished();
    Set<String> failedHooks = starts.removeFinishedHooks();
    if (!failedHooks.isEmpty()) {
      retries.hold(failedHooks);
      Duration unused = retries.failed(tools.clock().instant());
    }
    PodRuns runs = tools.reader().read(uid);
    PodSignals.Desired desired = signals.desired();
    Pod pod = desired.pod();
    boolean over = desired.deleted() || PodPhase.isOver(pod);
    StatusFacts.Waiting failure = desired.early() == null || over ? null : desired.early().why();
    failure = over || failure != null ? failure : tools.admissions().refusal(pod, runs);
    failure = failure == null ? deadlineExceeded(pod) : failure;
    if (over || failure != null) {
      starts.cancelHooks();
      Instant next = end.advance(desired, runs, failure);
      if (!stops.stoppingPod()) {
        retries.reset();
      }
      return next;
    }
    if (pod.getSpec().getEphemeralContainers().size() != ephemeralSeen) {
      tools.admissions().warnOfIgnored(pod);
      ephemeralSeen = pod.getSpec().getEphemeralContainers().size();
    }
    Instant next = run(resizes.allocated(pod, runs), runs);
    return earliest(deadline(pod), next);
  }

  private Instant run(Pod pod, PodRuns runs) {
    String podIp = files.podIp(pod, runs.newestSandbox());
    reports.updateProbes(pod, runs, podIp);
    Instant now = tools.clock().instant();
    Health health = probes.health().withStarting(starts.awaitingHook());
    PodActions planned =
        PodPlan.decide(new PodPlan.Input(pod.getSpec(), runs, health, starts.crashLoops(), now));
    if (planned.stopPod() || stops.stoppingPod()) {
      starts.cancelHooks();

      stops.stopPod(pod, runs, ContainerLifecycle.gracePeriod(pod), podIp);
      if (runs.anyRunning()) {
        reports.report(pod, runs, planned, false, null);
      }
      return now.plus(KubeletConfig.RESYNC);
    }
    PodActions actions = planned.idle() ? resizes.apply(pod, runs, planned) : planned;
    stops.stopContainers(pod, actions.kills(), podIp);
    starts.backOff(actions.backingOff().keySet());
    if (actions.sandboxAttempt() == null && (actions.starts().isEmpty() || starts.hookRunning())) {
      Instant next = idle(pod, runs, actions, now);
      if (actions.idle() && !starts.hookRunning()) {
        retries.reset();
      }
      return next;
    }
    return pursue(pod, runs, retries.due(pod.getSpec(), actions, now), podIp);
  }

  /** Performs the actions, reports the status and returns when to sync again. */
  private Instant pursue(Pod pod, PodRuns runs, PodActions actions, String podIp) {
    try {
      if (signals.unlessEnding(() -> execute(pod, runs, actions, podIp))) {
        retries.progressed();
        return Instant.MIN;
      }
    } catch (PodExecutor.StartFailure failure) {
      retries.hold(starts.failed());
      reportAndCollect(pod, actions, podIp);
      throw failure;
    } catch (RuntimeException failure) {
      if (failure instanceof VolumeException) {
        tools.events().warning(pod, null, "FailedMount", String.valueOf(failure.getMessage()));
      }
      retries.hold(Retries.startsOf(actions));
      reports.report(pod, runs, actions, false, null);
      throw failure;
    }
    reportAndCollect(pod, actions, podIp);
    Instant askAt = earliest(actions.wakeAt(), tools.pulls().askAt(uid));
    return earliest(askAt, tools.clock().instant().plus(KubeletConfig.RESYNC));
  }

  /**
   * Updates the probes first, so that a new container is not reported ready before they succeed.
   */
  private void reportAndCollect(Pod pod, PodActions actions, String podIp) {
    PodRuns runs = tools.reader().read(uid);
    reports.updateProbes(pod, runs, podIp);
    reports.report(pod, runs, actions, false, null);
    tools.executor().collect(runs);
  }

  private Instant idle(Pod pod, PodRuns runs, PodActions actions, Instant now) {
    reports.report(pod, runs, actions, false, null);
    actions
        .backingOff()
        .forEach((name, delay) ->
            tools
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
    tools.executor().collect(runs);
    if (runs.anyRunning() && files.preparedBefore(now.minus(KubeletConfig.RESYNC))) {
      files.prepare(pod, runs.newestSandbox());
    }
    return earliest(actions.wakeAt(), now.plus(KubeletConfig.RESYNC));
  }

  /** Creates the sandbox or starts containers. Returns whether to sync again immediately. */
  private boolean execute(Pod pod, PodRuns runs, PodActions actions, String podIp) {
    if (actions.sandboxAttempt() != null) {
      tools.admissions().requireNetwork(pod);
      files.prepare(pod, null);
      tools
          .executor()
          .createSandbox(pod, actions.sandboxAttempt(), tools.config().settings().limits());
    }
    boolean progress = actions.sandboxAttempt() != null;
    SandboxRun sandbox = runs.newestSandbox();
    if (!actions.starts().isEmpty() && sandbox != null) {
      files.prepareStart(pod, sandbox);
      progress |=
          starts.start(
              actions,
              new ContainerStarts.Place(
                  pod, sandbox, podIp, files.fields(pod, sandbox), files.volumes()));
    }
    return progress;
  }

  /** Returns the pod's active deadline, or null if it has none. */
  private @Nullable Instant deadline(Pod pod) {
    Long seconds = pod.getSpec().getActiveDeadlineSeconds();
    PodStatus status = reports.newest(pod);
    return seconds == null
            || status == null
            || status.getStartTime() == null
            || PodPhase.isOver(pod)
        ? null
        : Instant.parse(status.getStartTime()).plusSeconds(seconds);
  }

  private StatusFacts.@Nullable Waiting deadlineExceeded(Pod pod) {
    Instant end = deadline(pod);
    if (end == null || tools.clock().instant().isBefore(end)) {
      return null;
    }
    if (!deadlineReported) {
      deadlineReported = true;
      tools.events().normal(pod, null, DEADLINE_EXCEEDED.reason(), DEADLINE_EXCEEDED.message());
    }
    return DEADLINE_EXCEEDED;
  }

  private static Instant earliest(@Nullable Instant one, Instant other) {
    return one != null && one.isBefore(other) ? one : other;
  }
}
