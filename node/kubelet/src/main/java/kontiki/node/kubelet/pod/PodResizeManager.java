package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import kontiki.base.files.DurableFiles;
import kontiki.node.cri.CriException;
import kontiki.node.kubelet.plan.ContainerInstance;
import kontiki.node.kubelet.plan.PodActions;
import kontiki.node.kubelet.plan.PodPhase;
import kontiki.node.kubelet.plan.PodResizePlanner;
import kontiki.node.kubelet.plan.PodResourceRequests;
import kontiki.node.kubelet.plan.PodRuntimeState;
import kontiki.node.kubelet.plan.PodSpecContainers;
import kontiki.node.kubelet.plan.PodStatusInputs;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.Timestamps;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the resources allocated to one pod, which can lag behind its spec (KEP-1287). The
 * allocation is checkpointed in the pod directory, so it survives restarts and power cuts. Used
 * only by the pod worker thread.
 */
final class PodResizeManager {
  private static final Logger LOG = LoggerFactory.getLogger(PodResizeManager.class);
  private static final String POD = PodResizePlanner.POD;
  private static final String IN_PROGRESS = "PodResizeInProgress";

  /** What all pods share. Each is thread-safe. */
  record Services(
      PodPaths paths,
      PodRuntimeManager runtime,
      PodAdmissionManager admissions,
      PodEventSink events,
      InstantSource clock) {}

  private final Services services;
  private final Path file;
  private final Runnable wake;
  private final PodResizeActuator actuator;
  private volatile @Nullable Allocation allocation;
  private Optional<ResizeCondition> pending = Optional.empty();
  private Optional<ResizeCondition> inProgress = Optional.empty();

  /**
   * The checkpointed allocation.
   *
   * @param allocated the allocated resources, by container name
   * @param applied the resources last applied to running containers, by container ID, and the
   *     pod-level ones at that time, by that ID followed by {@link #POD}
   */
  record Allocation(
      Map<String, ResourceRequirements> allocated, Map<String, ResourceRequirements> applied) {
    ResourceRequirements podLevel() {
      return allocated.getOrDefault(POD, new ResourceRequirements());
    }

    ResourceRequirements podLevelOf(ContainerInstance run) {
      return applied.getOrDefault(run.id() + POD, podLevel());
    }
  }

  /** A PodResizePending or PodResizeInProgress condition. */
  private record ResizeCondition(String type, String reason, String message, Instant since) {}

  PodResizeManager(Services services, String uid, Runnable wake) {
    this.services = services;
    this.wake = wake;
    this.actuator = new PodResizeActuator(services.runtime());
    this.file = services.paths().pod(uid).resolve("resources.json");
  }

  /** Allocates the spec's resources if they fit, and returns the pod with its allocation. */
  Pod allocated(Pod pod, PodRuntimeState runs) {
    Map<String, ResourceRequirements> desired = PodResizePlanner.resources(pod.getSpec());
    Allocation previous = allocation == null ? load() : allocation;
    if (previous == null) {
      previous = new Allocation(desired, Map.of());
      actuator.created(pod);
    } else if (!previous.allocated.containsKey(POD)) {
      // Earlier releases did not record the pod-level resources.
      previous =
          new Allocation(
              PodResizePlanner.resources(PodResizePlanner.with(pod, previous.allocated).getSpec()),
              previous.applied);
    }
    Map<String, ResourceRequirements> applied = new LinkedHashMap<>();
    for (ContainerInstance run : runs.containers()) {
      ResourceRequirements initial = previous.allocated.get(run.name());
      if (run.running() && initial != null) {
        // A new container instance was created with the previous allocation.
        applied.put(run.id(), previous.applied.getOrDefault(run.id(), initial));
        applied.put(run.id() + POD, previous.podLevelOf(run));
      }
    }
    Map<String, ResourceRequirements> allocated = previous.allocated;
    if (desired.equals(allocated)) {
      pending = Optional.empty();
    } else {
      Optional<PodStatusInputs.StatusReason> reason =
          services
              .runtime()
              .allocators()
              .topology()
              .checkResize(PodResizePlanner.with(pod, allocated).getSpec(), pod.getSpec())
              .or(() -> services.admissions().resize(pod, wake));
      if (reason.isEmpty()) {
        allocated = desired;
        inProgress = Optional.of(condition(inProgress, IN_PROGRESS, "", ""));
        services.events().normal(pod, null, "ResizeStarted", "Pod resize started");
      } else if (!reason.get().equals(PodAdmissionManager.STARTING)
          && pending.filter(old -> old.message.equals(reason.get().message())).isEmpty()) {
        services
            .events()
            .warning(pod, null, "Resize" + reason.get().reason(), reason.get().message());
      }
      pending =
          reason.map(one -> condition(pending, "PodResizePending", one.reason(), one.message()));
    }
    save(new Allocation(allocated, applied));
    return PodResizePlanner.with(pod, allocated);
  }

  /**
   * Returns the pod with its last allocated resources. A resize that does not fit must not raise
   * its CPU weight or protect it from eviction. Thread-safe.
   */
  Pod withAllocatedResources(Pod pod) {
    Allocation current = allocation;
    return current == null ? pod : PodResizePlanner.with(pod, current.allocated);
  }

  /** Resizes containers in place where possible, and adds kills for those that need a restart. */
  PodActions apply(Pod pod, PodRuntimeState runs, PodActions actions) {
    Allocation current = Objects.requireNonNull(allocation);
    Map<String, ResourceRequirements> applied = new LinkedHashMap<>(current.applied);
    List<PodActions.Kill> kills = new ArrayList<>();
    List<ContainerInstance> inPlace = new ArrayList<>();
    for (ContainerInstance run : runs.containers()) {
      Container container = PodSpecContainers.named(pod.getSpec(), run.name());
      ResourceRequirements actual = applied.get(run.id());
      ResourceRequirements desired = current.allocated.get(run.name());
      if (container == null || actual == null || desired == null) {
        continue;
      }
      switch (PodResizePlanner.actionFor(
          container,
          PodResizePlanner.inheriting(actual, current.podLevelOf(run)),
          PodResizePlanner.inheriting(desired, current.podLevel()))) {
        case NONE -> {
          if (!current.podLevelOf(run).equals(current.podLevel())) {
            inPlace.add(run);
          }
        }
        case IN_PLACE -> inPlace.add(run);
        case RESTART ->
            kills.add(
                new PodActions.Kill(
                    run.id(),
                    run.name(),
                    "Container " + run.name() + " resize requires restart",
                    null,
                    true));
      }
    }
    try {
      if (!runs.isStopped()) {
        actuate(pod, runs, inPlace, applied);
      }
      if (inProgress.isPresent() && kills.isEmpty()) {
        services.events().normal(pod, null, "ResizeCompleted", "Pod resize completed");
      }
      inProgress =
          kills.isEmpty()
              ? Optional.empty()
              : Optional.of(condition(inProgress, IN_PROGRESS, "", ""));
    } catch (CriException | IOException failure) {
      String message = String.valueOf(failure.getMessage());
      if (inProgress.filter(old -> old.reason.equals("Error")).isEmpty()) {
        services.events().warning(pod, null, "ResizeError", "Pod resize error: " + message);
      }
      inProgress = Optional.of(condition(inProgress, IN_PROGRESS, "Error", message));
    }
    save(new Allocation(current.allocated, applied));
    kills.addAll(actions.kills());
    return new PodActions(
        actions.stopPod(),
        actions.sandboxAttempt(),
        kills,
        actions.starts(),
        actions.crashLoops(),
        actions.backingOff(),
        actions.requeueAt());
  }

  /** The pod's limits rise before those of its containers, and fall after them. */
  private void actuate(
      Pod pod,
      PodRuntimeState runs,
      List<ContainerInstance> inPlace,
      Map<String, ResourceRequirements> applied)
      throws IOException {
    Pod before = withApplied(pod, runs, applied);
    List<String> errors = new ArrayList<>();
    if (!inPlace.isEmpty()) {
      actuator.podMemoryError(pod).ifPresent(errors::add);
    }
    for (ContainerInstance run : inPlace) {
      actuator.memoryError(pod, before, run).ifPresent(errors::add);
    }
    PodResizeActuator.requireNone(errors);
    actuator.limitPod(pod, before);
    for (ContainerInstance run : inPlace) {
      actuator.update(pod, run);
      applied.put(run.id() + POD, Objects.requireNonNull(allocation).podLevel());
      applied.put(
          run.id(),
          Objects.requireNonNull(PodResizePlanner.resources(pod.getSpec()).get(run.name())));
    }
    actuator.limitPod(pod, withApplied(pod, runs, applied));
  }

  /** Returns the pod with the resources that its running containers have now. */
  private static Pod withApplied(
      Pod pod, PodRuntimeState runs, Map<String, ResourceRequirements> applied) {
    Map<String, ResourceRequirements> resources = PodResizePlanner.resources(pod.getSpec());
    for (ContainerInstance run : runs.containers()) {
      resources.computeIfPresent(
          run.name(), (_, desired) -> applied.getOrDefault(run.id(), desired));
    }
    ResourceRequirements desired = resources.get(POD);
    applied.forEach((key, podLevel) -> {
      if (key.endsWith(POD) && !podLevel.equals(desired)) {
        resources.put(POD, podLevel);
      }
    });
    return PodResizePlanner.with(pod, resources);
  }

  /** Creates a condition, keeping the transition time of the previous one. */
  private ResizeCondition condition(
      Optional<ResizeCondition> previous, String type, String reason, String message) {
    Instant since = previous.map(ResizeCondition::since).orElse(services.clock().instant());
    return new ResizeCondition(type, reason, message, since);
  }

  /** Adds the resize conditions and the container resources to a status. */
  PodStatus applyToStatus(PodStatus status, Pod pod, PodRuntimeState runs) {
    // After a kubelet restart, a finished pod has no allocation in memory.
    Allocation current = allocation == null ? load() : allocation;
    if (current == null) {
      return status;
    }
    List<PodCondition> conditions = new ArrayList<>(status.getConditions());
    if (PodPhase.isTerminal(status.getPhase())) {
      pending = Optional.empty();
      inProgress = Optional.empty();
    }
    for (ResizeCondition condition :
        List.of(pending, inProgress).stream().flatMap(Optional::stream).toList()) {
      conditions.add(
          new PodConditionBuilder()
              .withType(condition.type)
              .withStatus("True")
              .withReason(condition.reason.isEmpty() ? null : condition.reason)
              .withMessage(condition.message.isEmpty() ? null : condition.message)
              .withObservedGeneration(pod.getMetadata().getGeneration())
              .withLastProbeTime(Timestamps.format(condition.since))
              .withLastTransitionTime(Timestamps.format(condition.since))
              .build());
    }
    Pod allocated = PodResizePlanner.with(pod, current.allocated);
    return new PodStatusBuilder(status)
        .withAllocatedResources(PodResourceRequests.totals(allocated.getSpec()).getRequests())
        .withResources(
            PodResourceRequests.totals(withApplied(allocated, runs, current.applied).getSpec()))
        .withConditions(conditions)
        .withInitContainerStatuses(
            status.getInitContainerStatuses().stream().map(one -> of(one, current)).toList())
        .withContainerStatuses(
            status.getContainerStatuses().stream().map(one -> of(one, current)).toList())
        .build();
  }

  private static ContainerStatus of(ContainerStatus status, Allocation current) {
    ResourceRequirements allocated = current.allocated.get(status.getName());
    if (allocated == null || status.getContainerID() == null) {
      return status;
    }
    String id = status.getContainerID().replaceFirst("^.*://", "");
    boolean running = status.getState().getRunning() != null;
    return new ContainerStatusBuilder(status)
        .withAllocatedResources(allocated.getRequests())
        .withResources(running ? current.applied.getOrDefault(id, allocated) : allocated)
        .build();
  }

  private @Nullable Allocation load() {
    try {
      return Files.exists(file) ? Json.read(Files.readAllBytes(file), Allocation.class) : null;
    } catch (IOException unreadable) {
      throw new UncheckedIOException("cannot read " + file, unreadable);
    } catch (IllegalArgumentException damaged) {
      // Earlier releases did not sync the file, so a power cut could leave it empty.
      LOG.warn("path={} event=allocation-damaged: using the resources in the pod's spec", file);
      return null;
    }
  }

  private void save(Allocation current) {
    if (current.equals(allocation)) {
      return;
    }
    try {
      Files.createDirectories(file.getParent());
      DurableFiles.write(file, Json.write(current));
    } catch (IOException failure) {
      throw new UncheckedIOException("cannot write " + file, failure);
    }
    allocation = current;
  }
}
