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
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import kontiki.node.cri.CriException;
import kontiki.node.kubelet.plan.ContainerRun;
import kontiki.node.kubelet.plan.Containers;
import kontiki.node.kubelet.plan.PodActions;
import kontiki.node.kubelet.plan.PodRuns;
import kontiki.node.kubelet.plan.ResizePlan;
import kontiki.node.kubelet.plan.StatusFacts;
import kontiki.orchestrator.client.Json;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the resources allocated to one pod, which can lag behind its spec (KEP-1287). The
 * allocation is checkpointed in the pod directory, so it survives kubelet restarts. Used only by
 * the pod worker thread.
 */
final class PodResizes {
  private final PodTools tools;
  private final Path file;
  private final Runnable wake;
  private volatile @Nullable Given given;
  private Optional<Told> pending = Optional.empty();
  private Optional<Told> inProgress = Optional.empty();

  /**
   * The checkpointed allocation.
   *
   * @param allocated the allocated resources, by container name
   * @param applied the resources last applied to running containers, by container ID
   */
  record Given(
      Map<String, ResourceRequirements> allocated, Map<String, ResourceRequirements> applied) {}

  /** A PodResizePending or PodResizeInProgress condition. */
  private record Told(String type, String reason, String message, Instant since) {}

  PodResizes(PodTools tools, String uid, Runnable wake) {
    this.tools = tools;
    this.wake = wake;
    this.file = tools.paths().pod(uid).resolve("resources.json");
  }

  /**
   * Allocates the resources in the spec if they fit, and returns the pod with its allocated
   * resources.
   */
  Pod allocated(Pod pod, PodRuns runs) {
    Map<String, ResourceRequirements> wanted = ResizePlan.resources(pod.getSpec());
    Given before = given == null ? load().orElse(new Given(wanted, Map.of())) : given;
    Map<String, ResourceRequirements> applied = new LinkedHashMap<>();
    for (ContainerRun run : runs.containers()) {
      ResourceRequirements made = before.allocated.get(run.name());
      if (run.running() && made != null) {
        // A new container instance was created with the previous allocation.
        applied.put(run.id(), before.applied.getOrDefault(run.id(), made));
      }
    }
    Map<String, ResourceRequirements> allocated = before.allocated;
    if (wanted.equals(allocated)) {
      pending = Optional.empty();
    } else {
      Optional<StatusFacts.Waiting> why = tools.admissions().resize(pod, wake);
      pending = why.map(one -> told(pending, "PodResizePending", one.reason(), one.message()));
      allocated = why.isEmpty() ? wanted : allocated;
    }
    remember(new Given(allocated, applied));
    return ResizePlan.with(pod, allocated);
  }

  /**
   * Returns the pod with its last allocated resources. A resize that does not fit must not raise
   * its CPU weight or protect it from eviction. Thread-safe.
   */
  Pod granted(Pod pod) {
    Given now = given;
    return now == null ? pod : ResizePlan.with(pod, now.allocated);
  }

  /**
   * Resizes containers in place where possible, and adds kills to the actions for those that need a
   * restart.
   */
  PodActions apply(Pod pod, PodRuns runs, PodActions actions) {
    Given now = Objects.requireNonNull(given);
    Map<String, ResourceRequirements> applied = new LinkedHashMap<>(now.applied);
    List<PodActions.Kill> kills = new ArrayList<>(actions.kills());
    Optional<Told> unfinished = Optional.empty();
    for (ContainerRun run : runs.containers()) {
      Container container = Containers.named(pod.getSpec(), run.name());
      ResourceRequirements has = applied.get(run.id());
      ResourceRequirements wanted = now.allocated.get(run.name());
      if (container == null || has == null || wanted == null) {
        continue;
      }
      switch (ResizePlan.way(container, has, wanted)) {
        case NONE -> {}
        case RESTART -> {
          kills.add(
              new PodActions.Kill(
                  run.id(),
                  run.name(),
                  "Container " + run.name() + " resize requires restart",
                  null));
          unfinished = Optional.of(told(inProgress, "PodResizeInProgress", "", ""));
        }
        case IN_PLACE -> {
          try {
            tools.executor().resize(pod, container, run);
            applied.put(run.id(), wanted);
          } catch (CriException | UncheckedIOException failure) {
            String why = "resizing " + run.name() + ": " + failure.getMessage();
            unfinished = Optional.of(told(inProgress, "PodResizeInProgress", "Error", why));
          }
        }
      }
    }
    inProgress = unfinished;
    remember(new Given(now.allocated, applied));
    return new PodActions(
        actions.stopPod(),
        actions.sandboxAttempt(),
        kills,
        actions.starts(),
        actions.crashLoops(),
        actions.backingOff(),
        actions.wakeAt());
  }

  /** Creates a condition, keeping the transition time of the previous one. */
  private Told told(Optional<Told> before, String type, String reason, String message) {
    Instant since = before.map(Told::since).orElse(tools.clock().instant());
    return new Told(type, reason, message, since);
  }

  /** Adds the resize conditions and the container resources to a status. */
  PodStatus into(PodStatus status, @Nullable Long generation) {
    Given now = given;
    if (now == null) {
      return status;
    }
    List<PodCondition> conditions = new ArrayList<>(status.getConditions());
    for (Told told : List.of(pending, inProgress).stream().flatMap(Optional::stream).toList()) {
      conditions.add(
          new PodConditionBuilder()
              .withType(told.type)
              .withStatus("True")
              .withReason(told.reason.isEmpty() ? null : told.reason)
              .withMessage(told.message.isEmpty() ? null : told.message)
              .withObservedGeneration(generation)
              .withLastTransitionTime(told.since.truncatedTo(ChronoUnit.SECONDS).toString())
              .build());
    }
    return new PodStatusBuilder(status)
        .withConditions(conditions)
        .withInitContainerStatuses(
            status.getInitContainerStatuses().stream().map(one -> of(one, now)).toList())
        .withContainerStatuses(
            status.getContainerStatuses().stream().map(one -> of(one, now)).toList())
        .build();
  }

  private static ContainerStatus of(ContainerStatus status, Given now) {
    ResourceRequirements allocated = now.allocated.get(status.getName());
    if (allocated == null) {
      return status;
    }
    String id = Objects.requireNonNullElse(status.getContainerID(), "").replaceFirst("^.*://", "");
    return new ContainerStatusBuilder(status)
        .withAllocatedResources(allocated.getRequests())
        .withResources(now.applied.getOrDefault(id, allocated))
        .build();
  }

  private Optional<Given> load() {
    try {
      return Files.exists(file)
          ? Optional.of(Json.read(Files.readAllBytes(file), Given.class))
          : Optional.empty();
    } catch (IOException unreadable) {
      throw new UncheckedIOException("cannot read " + file, unreadable);
    }
  }

  private void remember(Given now) {
    if (now.equals(given)) {
      return;
    }
    try {
      Files.createDirectories(file.getParent());
      Path fresh = file.resolveSibling("resources.new");
      Files.write(fresh, Json.write(now));
      Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException full) {
      throw new UncheckedIOException("cannot write " + file, full);
    }
    given = now;
  }
}
