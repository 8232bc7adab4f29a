package kontiki.orchestrator.scheduler;

import io.fabric8.kubernetes.api.model.Binding;
import io.fabric8.kubernetes.api.model.BindingBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import kontiki.base.metrics.MetricsWriter;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.scheduler.SchedulerMetrics.Result;
import kontiki.orchestrator.scheduler.model.ClusterSnapshot;
import kontiki.orchestrator.scheduler.model.PodInfo;
import kontiki.orchestrator.scheduler.plugin.ClusterEvent;
import kontiki.orchestrator.scheduler.plugin.SchedulerPodVolumeClaims;
import kontiki.orchestrator.scheduler.profile.SchedulerProfile;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules pending pods one at a time: takes a pod from the queue, selects a node from a snapshot,
 * assumes the pod on that node, and binds it asynchronously. A failed binding removes the assumed
 * pod. {@link #step} schedules one pod; {@link SchedulerLoops} runs the loop.
 */
final class Scheduler {
  /** The maximum number of concurrent bindings. At the limit, scheduling blocks. */
  static final int MAX_BINDINGS = 64;

  /** Every request has a timeout, so a loop that spends this long on one pod is stuck. */
  static final Duration STALL_TIMEOUT = Duration.ofMinutes(5);

  private static final Logger LOG = LoggerFactory.getLogger(Scheduler.class);

  /** The scheduling attempt in progress. */
  private record Attempt(String pod, Instant startedAt) {}

  private final Resource<Pod> pods;
  private final SchedulerInformers informers;
  private final Map<String, SchedulingAlgorithm> algorithms;
  private final Events events;
  private final Executor binder;
  private final InstantSource clock;
  private final RandomGenerator random;
  private final Semaphore bindings = new Semaphore(MAX_BINDINGS);
  private final SchedulerPodStatusUpdater statusUpdater;
  private final PreemptionExecutor preemptionExecutor;
  private final VolumeBinder volumeBinder;
  private final SchedulerMetrics metrics;
  private volatile @Nullable Attempt currentAttempt;

  Scheduler(
      ApiClient client,
      SchedulerInformers informers,
      List<SchedulerProfile> profiles,
      Events events,
      Executor binder,
      InstantSource clock,
      RandomGenerator random) {
    this.pods = client.resource(Pod.class);
    this.informers = informers;
    this.algorithms =
        profiles.stream()
            .collect(
                Collectors.toUnmodifiableMap(SchedulerProfile::name, SchedulingAlgorithm::new));
    this.events = events;
    this.binder = binder;
    this.clock = clock;
    this.random = random;
    this.statusUpdater = new SchedulerPodStatusUpdater(pods, clock);
    this.preemptionExecutor =
        new PreemptionExecutor(pods, informers.cache(), statusUpdater, events);
    this.volumeBinder = new VolumeBinder(client);
    this.metrics = new SchedulerMetrics(informers, profiles, clock);
  }

  void writeMetrics(MetricsWriter out) {
    metrics.write(out);
  }

  /** Schedules one pod. Returns false if no pod is ready. */
  boolean step() throws InterruptedException {
    Optional<Pod> next = informers.queue().poll();
    if (next.isPresent()) {
      scheduleSafely(next.get());
    }
    return next.isPresent();
  }

  /** Schedules pods until the queue is closed. */
  void run() throws InterruptedException {
    for (Optional<Pod> next = informers.queue().take();
        next.isPresent();
        next = informers.queue().take()) {
      currentAttempt = new Attempt(Store.key(next.get()), clock.instant());
      scheduleSafely(next.get());
      currentAttempt = null;
    }
  }

  /** A pod that hits a bug gets an event and is retried with backoff. */
  private void scheduleSafely(Pod pod) throws InterruptedException {
    SchedulerMetrics.Attempt attempt = metrics.begin(pod);
    try {
      schedule(pod, attempt);
    } catch (RuntimeException | StackOverflowError e) {
      attempt.finish(Result.ERROR);
      LOG.error("pod={} event=defect", Store.key(pod), e);
      informers.queue().requeueAfterError(Store.key(pod));
      events.warning(
          pod,
          "FailedScheduling",
          "the scheduler failed on this pod with "
              + e.getClass().getSimpleName()
              + " and will retry; its log has the details");
    }
  }

  /** Returns why the loop is stuck, or empty if it is healthy. Thread-safe and non-blocking. */
  Optional<String> stuck() {
    Attempt attempt = currentAttempt;
    return attempt != null && clock.instant().isAfter(attempt.startedAt().plus(STALL_TIMEOUT))
        ? Optional.of(
            "the scheduler has been stuck on pod "
                + attempt.pod()
                + " since "
                + attempt.startedAt())
        : Optional.empty();
  }

  private void schedule(Pod pod, SchedulerMetrics.Attempt attempt) throws InterruptedException {
    PodInfo info = PodInfo.of(pod);
    boolean resolved = !informers.cache().isAssumed(info.key()) || resolveAssumedPod(info);
    if (!resolved) {
      return;
    }
    if (informers.cache().isAssigned(info.key()) || Pods.isTerminating(pod)) {
      informers.queue().delete(info.key());
      return;
    }
    ClusterSnapshot snapshot = informers.snapshot();
    ScheduleResult decision = algorithmFor(pod).decide(info, snapshot, random);
    attempt.decided(decision);
    switch (decision) {
      case ScheduleResult.Scheduled placed -> {
        SchedulerPodVolumeClaims volumes = SchedulerPodVolumeClaims.of(info, snapshot.storage());
        if (volumes.isFullyBound()) {
          bind(info, placed, attempt);
        } else {
          awaitVolumes(info, volumes, node(snapshot, placed.node()), attempt);
        }
      }
      case ScheduleResult.Unschedulable unschedulable -> {
        informers.cache().clearNomination(info.key());
        handleUnschedulable(info, unschedulable, "");
      }
      case ScheduleResult.Preempting plan -> {
        preemptionExecutor.nominate(info, plan);
        handleUnschedulable(info, plan.unschedulable(), plan.node());
        binder.execute(() -> preemptionExecutor.deleteVictims(info, plan));
      }
    }
    String nominatedNode = snapshot.nominatedNodeOf(info);
    if (!nominatedNode.isEmpty() && !nominatedNode.equals(chosenNode(decision))) {
      informers.queue().onClusterEvent(ClusterEvent.POD_DELETED);
    }
  }

  private static String chosenNode(ScheduleResult decision) {
    return switch (decision) {
      case ScheduleResult.Scheduled placed -> placed.node();
      case ScheduleResult.Preempting plan -> plan.node();
      case ScheduleResult.Unschedulable _ -> "";
    };
  }

  private static Node node(ClusterSnapshot snapshot, String name) {
    return snapshot.nodes().stream()
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElseThrow()
        .node();
  }

  /** Nominates the node to hold the pod's resources. The pod is retried when its PVCs are bound. */
  private void awaitVolumes(
      PodInfo pod, SchedulerPodVolumeClaims volumes, Node node, SchedulerMetrics.Attempt attempt) {
    informers.cache().nominate(pod, node.getMetadata().getName());
    binder.execute(() -> {
      long startNanos = System.nanoTime();
      try {
        volumeBinder.reserve(volumes, node);
        metrics.recordVolumeBinding(System.nanoTime() - startNanos);
        informers.queue().markUnschedulable(pod.key(), Set.of(ClusterEvent.STORAGE));
      } catch (ApiException e) {
        attempt.finish(Result.ERROR);
        LOG.info("pod={} event=volumes-not-reserved error={}", pod.key(), e.getMessage());
        informers.queue().requeueAfterError(pod.key());
      }
    });
  }

  /** Returns the pod's schedulerName, or the default. */
  static String schedulerNameOf(Pod pod) {
    String name = pod.getSpec().getSchedulerName();
    return name == null || name.isEmpty() ? SchedulerProfile.DEFAULT_NAME : name;
  }

  private SchedulingAlgorithm algorithmFor(Pod pod) {
    return Objects.requireNonNull(
        algorithms.get(schedulerNameOf(pod)), "no profile matches the pod's schedulerName");
  }

  /** {@code nominatedNode} is an empty string if there is none. */
  private void handleUnschedulable(
      PodInfo info, ScheduleResult.Unschedulable unschedulable, String nominatedNode) {
    Pod pod = info.pod();
    events.warning(pod, "FailedScheduling", unschedulable.message());
    informers
        .queue()
        .markUnschedulable(Store.key(pod), algorithmFor(pod).hints(info, unschedulable.plugins()));
    statusUpdater.markUnschedulable(pod, unschedulable.message(), nominatedNode);
  }

  /**
   * Checks the result of a binding whose response was lost.
   *
   * @return false if the pod is deleted, or if the request fails, in which case the pod is retried
   */
  private boolean resolveAssumedPod(PodInfo pod) {
    try {
      Optional<Pod> live =
          pods.inNamespace(pod.namespace()).find(pod.pod().getMetadata().getName());
      if (live.isEmpty() || Pods.nodeName(live.get()).isEmpty()) {
        informers.forget(pod);
      }
      if (live.isEmpty()) {
        informers.queue().delete(pod.key());
      }
      return live.isPresent();
    } catch (ApiException e) {
      informers.queue().requeueAfterError(pod.key());
      return false;
    }
  }

  private void bind(PodInfo pod, ScheduleResult.Scheduled placed, SchedulerMetrics.Attempt attempt)
      throws InterruptedException {
    informers.cache().assume(pod, placed.node());
    bindings.acquire();
    binder.execute(() -> {
      try {
        attempt.finish(sendBinding(pod, placed.node()));
      } finally {
        bindings.release();
      }
    });
  }

  private Result sendBinding(PodInfo pod, String node) {
    Binding binding =
        new BindingBuilder()
            .withNewMetadata()
            .withName(pod.pod().getMetadata().getName())
            .withNamespace(pod.namespace())
            .withUid(pod.pod().getMetadata().getUid())
            .endMetadata()
            .withNewTarget()
            .withApiVersion("v1")
            .withKind("Node")
            .withName(node)
            .endTarget()
            .build();
    try {
      pods.inNamespace(pod.namespace())
          .subresource("POST", pod.pod().getMetadata().getName(), "binding", binding);
      informers.queue().delete(pod.key());
      events.normal(pod.pod(), "Scheduled", "Successfully assigned " + pod.key() + " to " + node);
      LOG.debug("pod={} event=bound node={}", pod.key(), node);
      return Result.SCHEDULED;
    } catch (ApiException e) {
      if (e.code() == 0 || e.code() >= 500) {
        // The result is unknown, so the pod stays assumed until the next attempt checks it.
        LOG.info("pod={} event=binding-unknown node={} error={}", pod.key(), node, e.getMessage());
        informers.queue().requeueAfterError(pod.key());
        return Result.ERROR;
      }
      informers.forget(pod);
      if (e.isNotFound()) {
        informers.queue().delete(pod.key());
        return Result.ERROR;
      }
      LOG.warn("pod={} event=binding-failed node={} error={}", pod.key(), node, e.getMessage());
      events.warning(pod.pod(), "FailedScheduling", "binding rejected: " + e.getMessage());
      informers.queue().requeueAfterError(pod.key());
    } catch (RuntimeException e) {
      LOG.error("pod={} event=defect", pod.key(), e);
      informers.forget(pod);
      informers.queue().requeueAfterError(pod.key());
    }
    return Result.ERROR;
  }
}
