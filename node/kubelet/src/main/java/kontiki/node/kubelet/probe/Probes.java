package kontiki.node.kubelet.probe;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.Probe;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.stream.Stream;
import kontiki.node.kubelet.plan.ContainerRun;
import kontiki.node.kubelet.plan.Containers;
import kontiki.node.kubelet.plan.Health;
import kontiki.node.kubelet.plan.PodRuns;
import org.jspecify.annotations.Nullable;

/**
 * Runs the probes of one pod, with one virtual thread per probe of each running container. Liveness
 * and readiness probes wait for the startup probe. Only the pod's thread may call {@link #update}
 * and {@link #close}; any thread may call {@link #health}.
 */
public final class Probes implements AutoCloseable {
  /** The maximum number of concurrent checks per pod. Further checks wait. */
  static final int MAX_CONCURRENT = 8;

  /** The probe types, with the names used in messages. */
  enum Kind {
    STARTUP("startup", "Startup"),
    LIVENESS("liveness", "Liveness"),
    READINESS("readiness", "Readiness");

    final String word;
    final String title;

    Kind(String word, String title) {
      this.word = word;
      this.title = title;
    }
  }

  /** The event for a probe that failed, or succeeded with a warning. */
  public record Unhealthy(String container, String reason, String message) {}

  private record Key(String containerId, Kind kind) {}

  private final Handlers handlers;
  private final Runnable changed;
  private final Consumer<Unhealthy> unhealthy;
  private final ProbeCounts counts;
  private final ObjectMeta pod;
  private final Map<Key, Thread> threads = new LinkedHashMap<>();
  private final Map<Key, Boolean> results = new LinkedHashMap<>();
  private final Set<String> startupPending = new LinkedHashSet<>();
  private final Semaphore checks = new Semaphore(MAX_CONCURRENT, true);
  private boolean onlyReadiness;

  /**
   * Creates the probe manager for a pod.
   *
   * @param changed called when the health changes; must not block
   * @param unhealthy receives an event for every failure
   * @param counts records every result under the pod's name
   */
  public Probes(
      Handlers handlers,
      Runnable changed,
      Consumer<Unhealthy> unhealthy,
      ProbeCounts counts,
      ObjectMeta pod) {
    this.handlers = handlers;
    this.changed = changed;
    this.unhealthy = unhealthy;
    this.counts = counts;
    this.pod = pod;
  }

  /**
   * Starts probing newly running containers, and stops probing those that have exited.
   *
   * @param earlier the status from before a kubelet restart, whose results apply until a probe
   *     changes them
   */
  public synchronized void update(
      Pod pod, PodRuns runs, String podIp, @Nullable PodStatus earlier) {
    Set<String> running = new LinkedHashSet<>();
    for (Container container : Containers.all(pod.getSpec())) {
      ContainerRun run = runs.newest(container.getName());
      if (run != null && run.running()) {
        running.add(run.id());
        Handlers.Target target = new Handlers.Target(container, run.id(), podIp);
        Optional<ContainerStatus> before = statusOf(run, earlier);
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
    threads
        .entrySet()
        .removeIf(entry -> {
          boolean gone = !running.contains(entry.getKey().containerId());
          if (gone) {
            entry.getValue().interrupt();
          }
          return gone;
        });
    results.keySet().removeIf(key -> !running.contains(key.containerId()));
    startupPending.retainAll(running);
  }

  private static Optional<ContainerStatus> statusOf(ContainerRun run, @Nullable PodStatus pod) {
    return pod == null
        ? Optional.empty()
        : Stream.concat(
                pod.getInitContainerStatuses().stream(), pod.getContainerStatuses().stream())
            .filter(one ->
                one.getContainerID() != null && one.getContainerID().endsWith("://" + run.id()))
            .findFirst();
  }

  /** Stops the liveness and startup probes. A terminating pod needs only its readiness probes. */
  public synchronized void onlyReadiness() {
    onlyReadiness = true;
    threads
        .entrySet()
        .removeIf(entry -> {
          boolean over = entry.getKey().kind() != Kind.READINESS;
          if (over) {
            entry.getValue().interrupt();
          }
          return over;
        });
  }

  public synchronized Health health() {
    Set<String> unready = new LinkedHashSet<>();
    Map<String, String> failed = new LinkedHashMap<>();
    results.forEach((key, good) -> {
      if (!good) {
        switch (key.kind()) {
          case READINESS -> unready.add(key.containerId());
          case LIVENESS, STARTUP -> failed.put(key.containerId(), key.kind().word);
        }
      }
    });
    return new Health(startupPending, unready, failed);
  }

  @Override
  public synchronized void close() {
    threads.values().forEach(Thread::interrupt);
    threads.clear();
    counts.forget(pod);
  }

  private void start(
      Kind kind, @Nullable Probe probe, Handlers.Target target, ContainerRun run, boolean initial) {
    Key key = new Key(run.id(), kind);
    if (probe == null || threads.containsKey(key) || onlyReadiness && kind != Kind.READINESS) {
      return;
    }
    if (kind != Kind.STARTUP) {
      results.put(key, initial);
    }
    threads.put(
        key,
        Thread.ofVirtual()
            .name("probe-" + kind.word + "-" + target.container().getName())
            .start(() -> loop(key, probe, target, run)));
  }

  /** Probes until the container stops or, for a startup probe, until a threshold is reached. */
  private void loop(Key key, Probe probe, Handlers.Target target, ContainerRun run) {
    Instant startedAt = run.startedAt() == null ? run.createdAt() : run.startedAt();
    Duration period =
        Duration.ofSeconds(Math.max(1, Handlers.orElse(probe.getPeriodSeconds(), 10)));
    Instant first = startedAt.plusSeconds(Handlers.orElse(probe.getInitialDelaySeconds(), 0));
    int failureThreshold = Math.max(1, Handlers.orElse(probe.getFailureThreshold(), 3));
    int successThreshold = Math.max(1, Handlers.orElse(probe.getSuccessThreshold(), 1));
    long streak = 0;
    boolean streakGood = false;
    try {
      pause(Duration.between(Instant.now(), first));
      if (key.kind() != Kind.STARTUP) {
        awaitStartup(key.containerId());
      }
      while (true) {
        long began = System.nanoTime();
        HandlerResult result = check(key, probe, target);
        if (result.outcome() != HandlerResult.Outcome.UNKNOWN) {
          streak = result.good() == streakGood ? streak + 1 : 1;
          streakGood = result.good();
          if (streak >= (result.good() ? successThreshold : failureThreshold)
              && decided(key, result.good())) {
            return;
          }
        }
        pause(period.minusNanos(System.nanoTime() - began));
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  /** Runs the probe once, and records its metrics and its event. */
  private HandlerResult check(Key key, Probe probe, Handlers.Target target)
      throws InterruptedException {
    checks.acquire();
    long began = System.nanoTime();
    HandlerResult result;
    try {
      result = handlers.probe(probe, target);
    } finally {
      checks.release();
    }
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    String name = target.container().getName();
    count(key, name, result.good(), Duration.ofNanos(System.nanoTime() - began));
    String title = key.kind().title;
    switch (result.outcome()) {
      case SUCCESS -> {}
      case WARNING ->
          unhealthy.accept(
              new Unhealthy(name, "ProbeWarning", title + " probe warning: " + result.message()));
      case FAILURE ->
          unhealthy.accept(
              new Unhealthy(name, "Unhealthy", title + " probe failed: " + result.message()));
      case UNKNOWN ->
          unhealthy.accept(
              new Unhealthy(name, "Unhealthy", title + " probe errored: " + result.message()));
    }
    return result;
  }

  /** Does nothing after {@link #close}, which removes the pod's metrics. */
  private synchronized void count(Key key, String container, boolean good, Duration took) {
    if (threads.containsKey(key)) {
      counts.count(pod, container, key.kind().title, good, took);
    }
  }

  private synchronized void awaitStartup(String containerId) throws InterruptedException {
    while (startupPending.contains(containerId)) {
      wait();
    }
  }

  /** Records a result, and returns whether probing should stop. */
  private boolean decided(Key key, boolean good) {
    boolean news;
    synchronized (this) {
      if (!threads.containsKey(key)) {
        return true;
      }
      news = !Boolean.valueOf(good).equals(results.put(key, good));
      if (key.kind() == Kind.STARTUP && good) {
        startupPending.remove(key.containerId());
        notifyAll();
      }
    }
    if (news) {
      changed.run();
    }
    return key.kind() == Kind.STARTUP || key.kind() == Kind.LIVENESS && !good;
  }

  private static void pause(Duration duration) throws InterruptedException {
    if (duration.isPositive()) {
      Thread.sleep(duration);
    }
  }
}
