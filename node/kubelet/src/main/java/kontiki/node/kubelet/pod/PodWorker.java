package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import kontiki.node.kubelet.KubeletConfig;
import kontiki.node.kubelet.plan.ContainerRun;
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
 * Brings one pod to what it should be, on one virtual thread from {@link #start} until the pod is
 * gone or {@link #close}. Everything but {@link #update}, {@link #wake} and {@link #close} happens
 * on that thread. Each round reads the engine anew, decides, and does: nothing is remembered that
 * the engine knows, so a new kubelet goes on where the old one ended.
 */
final class PodWorker implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PodWorker.class);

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
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  // Guarded by the lock.
  private Pod desired;
  private boolean removed;
  private boolean woken = true;
  private boolean closed;
  private boolean acting;
  private @Nullable EarlyEnd early;

  // The pod thread's own.
  private final Retries retries = new Retries();

  /**
   * Makes a worker.
   *
   * @param gone called once, when nothing of the pod is left and it may be forgotten
   */
  PodWorker(Pod pod, PodTools tools, Runnable gone) {
    this.desired = pod;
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
                    .warning(pod(), unhealthy.container(), "Unhealthy", unhealthy.message()),
            tools.probeCounts(),
            pod.getMetadata());
    this.starts = new ContainerStarts(tools, this::wake);
    this.resizes = new PodResizes(tools, uid, this::wake);
    this.reports = new PodReports(tools, probes, starts, resizes);
    this.files = new PodFiles(tools);
    this.end = new PodEnd(tools, probes, reports, files, this::wake);
    this.thread =
        Thread.ofVirtual().name("pod-" + pod.getMetadata().getName()).unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  /** The newest pod that this worker knows, with the status that it last made. */
  Pod pod() {
    lock.lock();
    try {
      return desired;
    } finally {
      lock.unlock();
    }
  }

  /** The pod was changed in its source. */
  void update(Pod pod) {
    signal(() -> desired = pod);
  }

  /** The pod is no longer in its source: stop it. */
  void remove() {
    signal(() -> removed = true);
  }

  /** The node needs what the pod has: stop it, and never start it again. */
  void end(EarlyEnd end) {
    signal(() -> early = early == null ? end : early);
  }

  /** Something happened to the pod: look at it. */
  void wake() {
    signal(() -> {});
  }

  /** Ends the thread, soon; the pod's containers run on. */
  @Override
  public void close() {
    signal(() -> closed = true);
    thread.interrupt();
    probes.close();
  }

  /** Whether the thread ended in this time: the pod is no longer worked on. */
  boolean awaitEnd(Duration patience) throws InterruptedException {
    return thread.join(patience);
  }

  private void signal(Runnable change) {
    lock.lock();
    try {
      change.run();
      woken = true;
      changed.signal();
      if (acting && ending()) {
        thread.interrupt();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Whether the pod is not to go on. Called under the lock. */
  private boolean ending() {
    return removed || early != null || desired.getMetadata().getDeletionTimestamp() != null;
  }

  private void run() {
    Instant next = Instant.MIN;
    try {
      while (awaitUntil(next)) {
        try {
          next = round();
          if (next == null) {
            gone.run();
            return;
          }
        } catch (RuntimeException failure) {
          if (Thread.currentThread().isInterrupted()) {
            return;
          }
          Instant now = tools.clock().instant();
          Duration retry = retries.failed(now);
          LOG.atWarn()
              .setCause(Defects.in(failure))
              .log(
                  "pod={} event=sync-failed retryMillis={} error={}",
                  PodExecutor.name(pod()),
                  retry.toMillis(),
                  failure.toString());
          next = now.plus(retry);
        }
      }
    } finally {
      probes.close();
      end.close();
    }
  }

  /** Waits until the time or a change; false when the worker was closed. */
  private boolean awaitUntil(Instant time) {
    lock.lock();
    try {
      while (!woken && !closed) {
        long nanos = TimeUnit.NANOSECONDS.convert(Duration.between(tools.clock().instant(), time));
        if (nanos <= 0) {
          break;
        }
        long unused = changed.awaitNanos(nanos);
      }
      woken = false;
      return !closed;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    } finally {
      lock.unlock();
    }
  }

  /** One look at the pod; when to look again, or null when nothing of it is left. */
  private @Nullable Instant round() {
    PodRuns runs = tools.reader().read(uid);
    Pod pod;
    boolean gone;
    EarlyEnd order;
    lock.lock();
    try {
      order = early;
      pod = order == null ? desired : order.of(desired);
      gone = removed;
    } finally {
      lock.unlock();
    }
    boolean over = gone || pod.getMetadata().getDeletionTimestamp() != null || PodPhase.isOver(pod);
    StatusFacts.Waiting failure = order == null || over ? null : order.why();
    failure = over || failure != null ? failure : tools.admissions().refusal(pod, runs);
    failure = failure == null ? deadlineExceeded(pod) : failure;
    if (over || failure != null) {
      Instant next = end.advance(pod, runs, gone, failure);
      retries.reset();
      return next;
    }
    Instant next = run(resizes.allocated(pod, runs), runs);
    return earliest(deadline(pod), next);
  }

  private Instant run(Pod pod, PodRuns runs) {
    SandboxRun sandbox = runs.newestSandbox();
    String podIp = files.podIp(pod, sandbox);
    probes.update(pod, runs, podIp, reports.readyBefore(pod));
    Instant now = tools.clock().instant();
    PodActions planned =
        PodPlan.decide(
            new PodPlan.Input(pod.getSpec(), runs, probes.health(), starts.crashLoops(), now));
    PodActions actions = planned.idle() ? resizes.apply(pod, runs, planned) : planned;
    starts.backOff(actions.backingOff().keySet());
    if (actions.idle()) {
      Instant next = idle(pod, runs, actions, now);
      retries.reset();
      return next;
    }
    return pursue(pod, runs, retries.due(pod.getSpec(), actions, now), podIp);
  }

  /** Acts and tells what came of it; when to look again. */
  private Instant pursue(Pod pod, PodRuns runs, PodActions actions, String podIp) {
    try {
      if (act(pod, runs, actions, podIp)) {
        retries.progressed();
        return Instant.MIN;
      }
    } catch (PodExecutor.StartFailure failure) {
      retries.hold(starts.failed());
      reports.report(pod, tools.reader().read(uid), actions, false, null);
      throw failure;
    } catch (RuntimeException failure) {
      if (failure instanceof VolumeException) {
        tools.events().warning(pod, null, "FailedMount", String.valueOf(failure.getMessage()));
      }
      retries.hold(Retries.startsOf(actions));
      reports.report(pod, runs, actions, false, null);
      throw failure;
    }
    reports.report(pod, tools.reader().read(uid), actions, false, null);
    Instant askAt = earliest(actions.wakeAt(), tools.pulls().askAt(uid));
    return earliest(askAt, tools.clock().instant().plus(KubeletConfig.RESYNC));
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

  /**
   * Carries the actions out; whether to decide again at once. A pod that is to end does not wait
   * for them: what is under way is interrupted, and how it ended is of no interest.
   */
  private boolean act(Pod pod, PodRuns runs, PodActions actions, String podIp) {
    lock.lock();
    try {
      if (ending()) {
        return true;
      }
      acting = true;
    } finally {
      lock.unlock();
    }
    try {
      boolean again = execute(pod, runs, actions, podIp);
      return interrupted() || again;
    } catch (RuntimeException failure) {
      if (interrupted()) {
        return true;
      }
      throw failure;
    }
  }

  /** Ends the time in which the pod's end interrupts; whether it did. */
  private boolean interrupted() {
    lock.lock();
    try {
      acting = false;
      return !closed && Thread.interrupted();
    } finally {
      lock.unlock();
    }
  }

  /** Carries the actions out; whether to decide again at once. */
  private boolean execute(Pod pod, PodRuns runs, PodActions actions, String podIp) {
    if (actions.stopPod()) {
      tools.executor().stopPod(pod, runs, PodExecutor.gracePeriod(pod), podIp);
    }
    if (actions.sandboxAttempt() != null) {
      tools.admissions().requireNetwork(pod);
      files.prepare(pod, null);
      tools
          .executor()
          .createSandbox(pod, actions.sandboxAttempt(), tools.config().settings().limits());
    }
    for (PodActions.Kill kill : actions.kills()) {
      ContainerRun run =
          runs.containers().stream()
              .filter(candidate -> candidate.id().equals(kill.containerId()))
              .findFirst()
              .orElseThrow();
      Long own = kill.graceSeconds();
      long grace = own == null ? PodExecutor.gracePeriod(pod) : own;
      tools.executor().kill(pod, run, kill.message(), grace, podIp);
    }
    boolean progress =
        actions.stopPod() || actions.sandboxAttempt() != null || !actions.kills().isEmpty();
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

  /** When the pod has to end; null for never. */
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
    return end == null || tools.clock().instant().isBefore(end)
        ? null
        : new StatusFacts.Waiting(
            "DeadlineExceeded", "Pod was active on the node longer than the specified deadline");
  }

  private static Instant earliest(@Nullable Instant one, Instant other) {
    return one != null && one.isBefore(other) ? one : other;
  }
}
