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
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.scheduler.model.PodInfo;
import kontiki.orchestrator.scheduler.model.Snapshot;
import kontiki.orchestrator.scheduler.plugin.ClusterChange;
import kontiki.orchestrator.scheduler.plugin.PodVolumes;
import kontiki.orchestrator.scheduler.profile.Profile;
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
  static final Duration HANGS_AFTER = Duration.ofMinutes(5);

  private static final Logger LOG = LoggerFactory.getLogger(Scheduler.class);

  /** The scheduling attempt in progress. */
  private record Begun(String pod, Instant at) {}

  private final Resource<Pod> pods;
  private final ClusterView view;
  private final Map<String, Placement> placements;
  private final Events events;
  private final Executor binder;
  private final InstantSource clock;
  private final RandomGenerator random;
  private final Semaphore bindings = new Semaphore(MAX_BINDINGS);
  private final PodNotes notes;
  private final Displacement displacement;
  private final VolumeReservation reservation;
  private volatile @Nullable Begun begun;

  Scheduler(
      ApiClient client,
      ClusterView view,
      List<Profile> profiles,
      Events events,
      Executor binder,
      InstantSource clock,
      RandomGenerator random) {
    this.pods = client.resource(Pod.class);
    this.view = view;
    this.placements =
        profiles.stream().collect(Collectors.toUnmodifiableMap(Profile::name, Placement::new));
    this.events = events;
    this.binder = binder;
    this.clock = clock;
    this.random = random;
    this.notes = new PodNotes(pods, clock);
    this.displacement = new Displacement(pods, view.cache(), notes, events);
    this.reservation = new VolumeReservation(client);
  }

  /** Schedules one pod. Returns false if no pod is ready. */
  boolean step() throws InterruptedException {
    Optional<Pod> next = view.queue().poll();
    if (next.isPresent()) {
      scheduleAlone(next.get());
    }
    return next.isPresent();
  }

  /** Schedules pods until the queue is closed. */
  void run() throws InterruptedException {
    for (Optional<Pod> next = view.queue().take(); next.isPresent(); next = view.queue().take()) {
      begun = new Begun(Store.key(next.get()), clock.instant());
      scheduleAlone(next.get());
      begun = null;
    }
  }

  /** A pod that hits a bug gets an event and is retried with backoff. */
  private void scheduleAlone(Pod pod) throws InterruptedException {
    try {
      schedule(pod);
    } catch (RuntimeException | StackOverflowError e) {
      LOG.error("pod={} event=defect", Store.key(pod), e);
      view.queue().failed(Store.key(pod));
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
    Begun one = begun;
    return one != null && clock.instant().isAfter(one.at().plus(HANGS_AFTER))
        ? Optional.of("the scheduler has been stuck on pod " + one.pod() + " since " + one.at())
        : Optional.empty();
  }

  private void schedule(Pod pod) throws InterruptedException {
    PodInfo info = PodInfo.of(pod);
    boolean settled = !view.cache().isAssumed(info.key()) || settle(info);
    if (!settled) {
      return;
    }
    if (view.cache().isPlaced(info.key()) || Pods.isTerminating(pod)) {
      view.queue().delete(info.key());
      return;
    }
    Snapshot snapshot = view.snapshot();
    Decision decision = placement(pod).decide(info, snapshot, random);
    switch (decision) {
      case Decision.Placed placed -> {
        PodVolumes volumes = PodVolumes.of(info, snapshot.storage());
        if (volumes.isComplete()) {
          bind(info, placed);
        } else {
          awaitVolumes(info, volumes, node(snapshot, placed.node()));
        }
      }
      case Decision.Unschedulable no -> {
        view.cache().breakPromise(info.key());
        refuse(info, no, "");
      }
      case Decision.Displacing plan -> {
        displacement.begin(info, plan);
        refuse(info, plan.until(), plan.node());
        binder.execute(() -> displacement.run(info, plan));
      }
    }
    String promised = snapshot.promisedTo(info);
    if (!promised.isEmpty() && !promised.equals(chosenNode(decision))) {
      view.queue().changed(ClusterChange.POD_GONE);
    }
  }

  private static String chosenNode(Decision decision) {
    return switch (decision) {
      case Decision.Placed placed -> placed.node();
      case Decision.Displacing plan -> plan.node();
      case Decision.Unschedulable _ -> "";
    };
  }

  private static Node node(Snapshot snapshot, String name) {
    return snapshot.nodes().stream()
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElseThrow()
        .node();
  }

  /** Nominates the node to hold the pod's resources. The pod is retried when its PVCs are bound. */
  private void awaitVolumes(PodInfo pod, PodVolumes volumes, Node node) {
    view.cache().promise(pod, node.getMetadata().getName());
    binder.execute(() -> {
      try {
        reservation.reserve(volumes, node);
        view.queue().unschedulable(pod.key(), Set.of(ClusterChange.STORAGE));
      } catch (ApiException e) {
        LOG.info("pod={} event=volumes-not-reserved error={}", pod.key(), e.getMessage());
        view.queue().failed(pod.key());
      }
    });
  }

  /** Returns the pod's schedulerName, or the default. */
  static String nameFor(Pod pod) {
    String name = pod.getSpec().getSchedulerName();
    return name == null || name.isEmpty() ? Profile.DEFAULT_NAME : name;
  }

  private Placement placement(Pod pod) {
    return Objects.requireNonNull(
        placements.get(nameFor(pod)), "no profile matches the pod's schedulerName");
  }

  /**
   * @param promised the nominated node, or an empty string
   */
  private void refuse(PodInfo info, Decision.Unschedulable no, String promised) {
    Pod pod = info.pod();
    events.warning(pod, "FailedScheduling", no.message());
    view.queue().unschedulable(Store.key(pod), placement(pod).hints(info, no.plugins()));
    notes.waits(pod, no.message(), promised);
  }

  /**
   * Checks the result of a binding whose response was lost.
   *
   * @return false if the pod is deleted, or if the request fails, in which case the pod is retried
   */
  private boolean settle(PodInfo pod) {
    try {
      Optional<Pod> live =
          pods.inNamespace(pod.namespace()).find(pod.pod().getMetadata().getName());
      if (live.isEmpty() || Pods.nodeName(live.get()).isEmpty()) {
        view.forget(pod);
      }
      if (live.isEmpty()) {
        view.queue().delete(pod.key());
      }
      return live.isPresent();
    } catch (ApiException e) {
      view.queue().failed(pod.key());
      return false;
    }
  }

  private void bind(PodInfo pod, Decision.Placed placed) throws InterruptedException {
    view.cache().assume(pod, placed.node());
    bindings.acquire();
    binder.execute(() -> {
      try {
        bindNow(pod, placed.node());
      } finally {
        bindings.release();
      }
    });
  }

  private void bindNow(PodInfo pod, String node) {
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
      view.queue().delete(pod.key());
      events.normal(pod.pod(), "Scheduled", "Successfully assigned " + pod.key() + " to " + node);
      LOG.debug("pod={} event=bound node={}", pod.key(), node);
    } catch (ApiException e) {
      if (e.code() == 0 || e.code() >= 500) {
        // The result is unknown, so the pod stays assumed until the next attempt checks it.
        LOG.info("pod={} event=binding-unknown node={} error={}", pod.key(), node, e.getMessage());
        view.queue().failed(pod.key());
        return;
      }
      view.forget(pod);
      if (e.isNotFound()) {
        view.queue().delete(pod.key());
        return;
      }
      LOG.warn("pod={} event=binding-failed node={} error={}", pod.key(), node, e.getMessage());
      events.warning(pod.pod(), "FailedScheduling", "binding rejected: " + e.getMessage());
      view.queue().failed(pod.key());
    } catch (RuntimeException e) {
      LOG.error("pod={} event=defect", pod.key(), e);
      view.forget(pod);
      view.queue().failed(pod.key());
    }
  }
}
