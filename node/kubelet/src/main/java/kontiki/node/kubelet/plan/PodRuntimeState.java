package kontiki.node.kubelet.plan;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The sandboxes and containers that the container runtime has for one pod, newest first. The
 * attempt number decides the order: the clock can be set back, and containerd 1.6 reports no
 * creation time for a sandbox whose network setup failed.
 *
 * @param restarting the IDs of containers that the kubelet stopped in order to restart them
 * @param reset the IDs of containers from before a restart of all containers
 */
public record PodRuntimeState(
    List<SandboxInstance> sandboxes,
    List<ContainerInstance> containers,
    Set<String> restarting,
    Set<String> reset) {
  public static final PodRuntimeState NONE = new PodRuntimeState(List.of(), List.of());

  public PodRuntimeState {
    sandboxes =
        sandboxes.stream()
            .sorted(
                Comparator.comparing(SandboxInstance::attempt)
                    .thenComparing(SandboxInstance::createdAt)
                    .reversed())
            .toList();
    containers =
        containers.stream()
            .sorted(
                Comparator.comparing(ContainerInstance::attempt)
                    .thenComparing(each -> each.times().createdAt())
                    .reversed())
            .toList();
  }

  public PodRuntimeState(List<SandboxInstance> sandboxes, List<ContainerInstance> containers) {
    this(sandboxes, containers, Set.of(), Set.of());
  }

  public PodRuntimeState withRestarting(Set<String> ids) {
    return new PodRuntimeState(sandboxes, containers, Set.copyOf(ids), reset);
  }

  public PodRuntimeState withReset(Set<String> ids) {
    return new PodRuntimeState(sandboxes, containers, restarting, Set.copyOf(ids));
  }

  /** Returns the containers that still have to stop for a restart of all containers. */
  List<ContainerInstance> resetting() {
    return containers.stream().filter(run -> run.running() && isReset(run)).toList();
  }

  public @Nullable SandboxInstance newestSandbox() {
    return sandboxes.isEmpty() ? null : sandboxes.getFirst();
  }

  /** Returns all instances of a container, newest first. */
  public List<ContainerInstance> instancesOf(String container) {
    return containers.stream().filter(run -> run.name().equals(container)).toList();
  }

  public @Nullable ContainerInstance newest(String container) {
    List<ContainerInstance> runs = instancesOf(container);
    return runs.isEmpty() ? null : runs.getFirst();
  }

  /** Returns the newest instance of a container in the given sandbox, unless it was reset. */
  public @Nullable ContainerInstance newestIn(String sandboxId, String container) {
    return instancesOf(container).stream()
        .filter(run -> run.sandboxId().equals(sandboxId) && !isReset(run))
        .findFirst()
        .orElse(null);
  }

  /** Returns a copy in which these containers count as created but not yet running. */
  public PodRuntimeState withNotStarted(Set<String> ids) {
    return new PodRuntimeState(
        sandboxes,
        containers.stream()
            .map(run -> run.running() && ids.contains(run.id()) ? run.asCreated() : run)
            .toList(),
        restarting,
        reset);
  }

  public boolean anyRunning() {
    return containers.stream().anyMatch(ContainerInstance::running);
  }

  /** Returns whether no container is running and no sandbox is ready. */
  public boolean isStopped() {
    return !anyRunning() && sandboxes.stream().noneMatch(SandboxInstance::ready);
  }

  boolean isReset(ContainerInstance run) {
    return reset.contains(run.id());
  }
}
