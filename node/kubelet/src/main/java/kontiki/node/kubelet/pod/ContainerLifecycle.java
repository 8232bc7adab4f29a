package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import kontiki.base.time.MonotonicClock;
import kontiki.node.cri.CriRuntime;
import kontiki.node.kubelet.plan.ContainerInstance;
import kontiki.node.kubelet.plan.PodActions;
import kontiki.node.kubelet.plan.PodRuntimeState;
import kontiki.node.kubelet.plan.PodSpecContainers;
import kontiki.node.kubelet.plan.SandboxInstance;
import kontiki.node.kubelet.probe.ProbeAndHookRunner;
import kontiki.node.kubelet.probe.ProbeOrHookResult;

/**
 * Runs lifecycle hooks and stops containers (docs: "Termination of Pods"). A tenant's container can
 * block a call indefinitely, so calls never run on the thread that reports the pod's status.
 * Interrupting the caller cancels the call. Thread-safe.
 */
final class ContainerLifecycle {
  /** The minimum time between the stop signal and SIGKILL. */
  private static final long MIN_STOP_SECONDS = 2;

  /** Longer grace periods are capped, because they would overflow the runtime's timers. */
  private static final long MAX_GRACE_SECONDS = Duration.ofDays(3650).toSeconds();

  private static final long DEFAULT_GRACE_SECONDS = 30;
  private static final CountDownLatch NO_WAIT = new CountDownLatch(0);

  private final CriRuntime runtime;
  private final ProbeAndHookRunner handlers;
  private final PodOutputRedactor redactor;
  private final PodEventSink events;
  private final InstantSource clock;

  ContainerLifecycle(
      CriRuntime runtime,
      ProbeAndHookRunner handlers,
      PodOutputRedactor redactor,
      PodEventSink events,
      InstantSource clock) {
    this.runtime = runtime;
    this.handlers = handlers;
    this.redactor = redactor;
    this.events = events;
    this.clock = MonotonicClock.of(clock);
  }

  /** Returns the deletion's grace period in seconds if it is set, otherwise the spec's. */
  static long gracePeriod(Pod pod) {
    Long deletion = pod.getMetadata().getDeletionGracePeriodSeconds();
    if (pod.getMetadata().getDeletionTimestamp() != null && deletion != null) {
      return deletion;
    }
    return Objects.requireNonNullElse(
        pod.getSpec().getTerminationGracePeriodSeconds(), DEFAULT_GRACE_SECONDS);
  }

  /**
   * Runs a container's postStart hook.
   *
   * @throws PodRuntimeManager.StartFailure if the hook failed; the container has then been stopped
   */
  void postStart(Pod pod, ProbeAndHookRunner.Target target) {
    String name = target.container().getName();
    ProbeOrHookResult result =
        handlers.runHook(target.container().getLifecycle().getPostStart(), target);
    PodRuntimeManager.checkInterrupted("running the postStart hook of " + name);
    if (!result.isSuccess()) {
      // A hook's output may hold secrets, and events are often exported.
      events.warning(pod, name, "FailedPostStartHook", "PostStartHook failed");
      kill(
          pod,
          new PodActions.Kill(target.containerId(), name, "FailedPostStartHook", null),
          target.podIp());
      throw new PodRuntimeManager.StartFailure(
          "PostStartHookError", "PostStartHook failed: " + redactor.redact(pod, result.message()));
    }
  }

  /** Runs the preStop hook, sends the stop signal, and sends SIGKILL after the grace period. */
  void kill(Pod pod, PodActions.Kill kill, String podIp) {
    kill(pod, kill, podIp, NO_WAIT);
  }

  /** Delays the stop signal until the predecessors have exited, for at most the grace period. */
  private void kill(Pod pod, PodActions.Kill kill, String podIp, CountDownLatch predecessors) {
    events.normal(pod, kill.name(), "Killing", kill.message());
    long requested = Objects.requireNonNullElse(kill.graceSeconds(), gracePeriod(pod));
    long grace = requested < 0 ? 1 : Math.min(requested, MAX_GRACE_SECONDS);
    Instant startedAt = clock.instant();
    Container container = PodSpecContainers.named(pod.getSpec(), kill.name());
    if (container != null && grace > 0) {
      preStop(pod, new ProbeAndHookRunner.Target(container, kill.containerId(), podIp), grace);
    }
    try {
      predecessors.await(grace - secondsSince(startedAt), TimeUnit.SECONDS);
    } catch (InterruptedException cancelled) {
      Thread.currentThread().interrupt();
    }
    PodRuntimeManager.checkInterrupted("stopping " + kill.name());
    runtime.stopContainer(
        kill.containerId(), Math.max(MIN_STOP_SECONDS, grace - secondsSince(startedAt)));
  }

  private long secondsSince(Instant time) {
    return Duration.between(time, clock.instant()).toSeconds();
  }

  private void preStop(Pod pod, ProbeAndHookRunner.Target target, long graceSeconds) {
    Container container = target.container();
    if (container.getLifecycle() == null || container.getLifecycle().getPreStop() == null) {
      return;
    }
    ProbeOrHookResult result =
        handlers.runHook(
            container.getLifecycle().getPreStop(), target, Duration.ofSeconds(graceSeconds));
    PodRuntimeManager.checkInterrupted("running the preStop hook of " + container.getName());
    if (!result.isSuccess()) {
      events.warning(pod, container.getName(), "FailedPreStopHook", "PreStopHook failed");
    }
  }

  /**
   * Stops all containers and then the sandboxes. All preStop hooks start at once; sidecars get
   * their signal after the other containers have exited, in reverse order (KEP-753).
   */
  void stopPod(Pod pod, PodRuntimeState runs, long graceSeconds, String podIp) {
    List<Future<?>> stops = new ArrayList<>();
    // Closing the executor waits for all tasks and passes an interrupt on to each.
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      CountDownLatch before = NO_WAIT;
      for (List<ContainerInstance> group : stopOrder(pod, runs)) {
        CountDownLatch predecessors = before;
        CountDownLatch done = new CountDownLatch(group.size());
        for (ContainerInstance run : group) {
          var kill =
              new PodActions.Kill(
                  run.id(), run.name(), "Stopping container " + run.name(), graceSeconds);
          stops.add(
              threads.submit(() -> {
                try {
                  kill(pod, kill, podIp, predecessors);
                } finally {
                  done.countDown();
                }
              }));
        }
        before = done;
      }
    }
    PodRuntimeManager.checkInterrupted("stopping");
    stops.forEach(PodTaskRunner::throwIfFailed);
    runs.sandboxes().forEach(this::stopSandbox);
  }

  void stopSandbox(SandboxInstance sandbox) {
    runtime.stopPodSandbox(sandbox.id());
  }

  /** Returns the non-empty groups of containers that stop together, in order. */
  private static List<List<ContainerInstance>> stopOrder(Pod pod, PodRuntimeState runs) {
    List<String> sidecars =
        pod.getSpec().getInitContainers().reversed().stream()
            .filter(PodSpecContainers::isSidecar)
            .map(Container::getName)
            .toList();
    return List.copyOf(
        runs.containers().stream()
            .filter(run -> run.running() || run.state() == ContainerInstance.State.UNKNOWN)
            .collect(
                Collectors.groupingBy(
                    run -> sidecars.indexOf(run.name()), TreeMap::new, Collectors.toList()))
            .values());
  }
}
