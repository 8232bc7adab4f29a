package kontiki.node.kubelet.probe;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.Probe;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import kontiki.node.kubelet.plan.ContainerInstance;
import kontiki.node.kubelet.plan.PodRuntimeState;
import kontiki.node.kubelet.plan.PodSpecContainers;
import kontiki.node.kubelet.plan.ProbeResults;
import org.jspecify.annotations.Nullable;

/**
 * Runs the probes of one pod, with one virtual thread per probe of each running container. Liveness
 * and readiness probes wait for the startup probe. Only the pod's thread may call {@link #update}
 * and {@link #close}; any thread may call {@link #health}.
 */
public final class PodProbeManager implements AutoCloseable {
  /** The maximum number of concurrent checks per pod. Further checks wait. */
  static final int MAX_CONCURRENT = 8;

  /** The probe types, with the names used in messages. */
  enum Kind {
    STARTUP("startup", "Startup"),
    LIVENESS("liveness", "Liveness"),
    READINESS("readiness", "Readiness");

    final String label;
    final String title;

    Kind(String label, String title) {
      this.label = label;
      this.title = title;
    }
  }

  /** The event for a probe that failed, or succeeded with a warning. */
  public record ProbeEvent(String container, String reason, String message) {}

  private record Key(String containerId, Kind kind) {}

  private final ProbeAndHookRunner handlers;
  private final ContainerPauses pauses;
  private final Runnable onChange;
  private final Consumer<ProbeEvent> eventSink;
  private final ProbeMetrics metrics;
  private final ObjectMeta pod;
  private final Map<Key, Thread> threads = new LinkedHashMap<>();
  private final Map<Key, Boolean> results = new LinkedHashMap<>();
  private final Set<String> startupPending = new LinkedHashSet<>();
  private final Semaphore checks = new Semaphore(MAX_CONCURRENT, true);
  private boolean readinessOnly;

  /**
   * Creates the probe manager for a pod.
   *
   * @param onChange called when the health changes; must not block
   * @param eventSink receives an event for every failure
   * @param metrics records every result under the pod's name
   */
  public PodProbeManager(
      ProbeAndHookRunner handlers,
      ContainerPauses pauses,
      Runnable onChange,
      Consumer<ProbeEvent> eventSink,
      ProbeMetrics metrics,
      ObjectMeta pod) {
    this.handlers = handlers;
    this.pauses = pauses;
    this.onChange = onChange;
    this.eventSink = eventSink;
    this.metrics = metrics;
    this.pod = pod;
  }

  /**
   * Starts probing newly running containers, and stops probing those that have exited.
   *
   * @param previousStatus the status from before a kubelet restart, whose results apply until a
   *     probe changes them
   */
  public synchronized void update(
      Pod pod, PodRuntimeState runs, String podIp, @Nullable PodStatus previousStatus) {
    Set<String> running = new LinkedHashSet<>();
    for (Container container : PodSpecContainers.all(pod.getSpec())) {
      ContainerInstance run = runs.newest(container.getName());
      if (run != null && run.running()) {
        running.add(run.id());
        ProbeAndHookRunner.Target target =
            new ProbeAndHookRunner.Target(container, run.id(), podIp);
        Optional<ContainerStatus> before = statusOf(run, previousStatus);
        boolean ready = before.map(ContainerStatus::getReady).orElse(false);
        Key startup = new Key(run.id(), Kind.STARTUP);
        if (ready || before.map(ContainerStatus::getStarted).orElse(false)) {
          results.putIfAbsent(startup, true);
        }
        if (container.getStartupProbe() != null && !results.containsKey(startup)) {
          startupPending.add(run.id());
          start(Kind.STARTUP, container.getStartupProbe(), target, run, false);
        }
        start(Kind.LIVENESS, container.getLivenessProbe(), target, run, true);
        start(Kind.READINESS, container.getReadinessProbe(), target, run, ready);
      }
    }
    stopProbes(key -> !running.contains(key.containerId()));
    results.keySet().removeIf(key -> !running.contains(key.containerId()));
    startupPending.retainAll(running);
  }

  private static Optional<ContainerStatus> statusOf(
      ContainerInstance run, @Nullable PodStatus pod) {
    return pod == null
        ? Optional.empty()
        : Stream.concat(
                pod.getInitContainerStatuses().stream(), pod.getContainerStatuses().stream())
            .filter(one ->
                one.getContainerID() != null && one.getContainerID().endsWith("://" + run.id()))
            .findFirst();
  }

  /** Stops the liveness and startup probes. A terminating pod needs only its readiness probes. */
  public synchronized void stopLivenessAndStartup() {
    readinessOnly = true;
    stopProbes(key -> key.kind() != Kind.READINESS);
  }

  private void stopProbes(Predicate<Key> filter) {
    for (Key key : threads.keySet().stream().filter(filter).toList()) {
      Objects.requireNonNull(threads.remove(key)).interrupt();
    }
  }

  public synchronized ProbeResults health() {
    Set<String> unready = new LinkedHashSet<>();
    Map<String, String> failed = new LinkedHashMap<>();
    results.forEach((key, successful) -> {
      if (!successful) {
        switch (key.kind()) {
          case READINESS -> unready.add(key.containerId());
          case LIVENESS, STARTUP -> failed.put(key.containerId(), key.kind().label);
        }
      }
    });
    return new ProbeResults(startupPending, unready, failed);
  }

  @Override
  public synchronized void close() {
    stopProbes(_ -> true);
    metrics.removePod(pod);
  }

  private void start(
      Kind kind,
      @Nullable Probe probe,
      ProbeAndHookRunner.Target target,
      ContainerInstance run,
      boolean initial) {
    Key key = new Key(run.id(), kind);
    if (probe == null || threads.containsKey(key) || readinessOnly && kind != Kind.READINESS) {
      return;
    }
    if (kind != Kind.STARTUP) {
      results.put(key, initial);
    }
    threads.put(
        key,
        Thread.ofVirtual()
            .name("probe-" + kind.label + "-" + target.container().getName())
            .start(() -> loop(key, probe, target, run)));
  }

  /** Probes until the container stops or, for a startup probe, until a threshold is reached. */
  private void loop(Key key, Probe probe, ProbeAndHookRunner.Target target, ContainerInstance run) {
    Instant startedAt =
        run.times().startedAt() == null ? run.times().createdAt() : run.times().startedAt();
    Duration period =
        Duration.ofSeconds(Math.max(1, requireNonNullElse(probe.getPeriodSeconds(), 10)));
    // The start is in the future if the clock was set back.
    Instant first =
        Collections.min(List.of(startedAt, Instant.now()))
            .plusSeconds(requireNonNullElse(probe.getInitialDelaySeconds(), 0));
    int failureThreshold = Math.max(1, requireNonNullElse(probe.getFailureThreshold(), 3));
    int successThreshold = Math.max(1, requireNonNullElse(probe.getSuccessThreshold(), 1));
    long streak = 0;
    boolean streakSuccessful = false;
    try {
      Thread.sleep(Duration.between(Instant.now(), first));
      if (key.kind() != Kind.STARTUP) {
        awaitStartup(key.containerId());
      }
      while (true) {
        long began = System.nanoTime();
        ProbeOrHookResult result = check(key, probe, target);
        if (result.outcome() != ProbeOrHookResult.Outcome.UNKNOWN) {
          streak = result.isSuccess() == streakSuccessful ? streak + 1 : 1;
          streakSuccessful = result.isSuccess();
          if (streak >= (result.isSuccess() ? successThreshold : failureThreshold)
              && recordResult(key, result.isSuccess())) {
            return;
          }
        }
        Thread.sleep(period.minusNanos(System.nanoTime() - began));
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  /** Runs the probe once, and records its metrics and its event. */
  private ProbeOrHookResult check(Key key, Probe probe, ProbeAndHookRunner.Target target)
      throws InterruptedException {
    checks.acquire();
    long began = System.nanoTime();
    ProbeOrHookResult result;
    try {
      result = handlers.runProbe(probe, target);
    } finally {
      checks.release();
    }
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    if (!result.isSuccess() && pauses.wasPausedSince(key.containerId(), began)) {
      return ProbeOrHookResult.unknown("a backup has paused the container");
    }
    String name = target.container().getName();
    recordMetrics(key, name, result.isSuccess(), Duration.ofNanos(System.nanoTime() - began));
    String title = key.kind().title;
    switch (result.outcome()) {
      case SUCCESS -> {}
      case WARNING ->
          eventSink.accept(
              new ProbeEvent(name, "ProbeWarning", title + " probe warning: " + result.message()));
      case FAILURE ->
          eventSink.accept(
              new ProbeEvent(name, "Unhealthy", title + " probe failed: " + result.message()));
      case UNKNOWN ->
          eventSink.accept(
              new ProbeEvent(name, "Unhealthy", title + " probe errored: " + result.message()));
    }
    return result;
  }

  /** Does nothing after {@link #close}, which removes the pod's metrics. */
  private synchronized void recordMetrics(
      Key key, String container, boolean successful, Duration duration) {
    if (threads.containsKey(key)) {
      metrics.record(pod, container, key.kind().title, successful, duration);
    }
  }

  private synchronized void awaitStartup(String containerId) throws InterruptedException {
    while (startupPending.contains(containerId)) {
      wait();
    }
  }

  /** Records a result, and returns whether probing should stop. */
  private boolean recordResult(Key key, boolean successful) {
    boolean resultChanged;
    synchronized (this) {
      if (!threads.containsKey(key)) {
        return true;
      }
      resultChanged = !Boolean.valueOf(successful).equals(results.put(key, successful));
      if (key.kind() == Kind.STARTUP && successful) {
        startupPending.remove(key.containerId());
        notifyAll();
      }
    }
    if (resultChanged) {
      onChange.run();
    }
    return key.kind() == Kind.STARTUP || key.kind() == Kind.LIVENESS && !successful;
  }
}
