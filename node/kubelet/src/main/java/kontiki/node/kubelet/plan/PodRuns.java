package kontiki.node.kubelet.plan;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The sandboxes and containers that the container runtime has for one pod, newest first. */
public record PodRuns(List<SandboxRun> sandboxes, List<ContainerRun> containers) {
  public static final PodRuns NONE = new PodRuns(List.of(), List.of());

  public PodRuns {
    sandboxes =
        sandboxes.stream()
            .sorted(
                Comparator.comparing(SandboxRun::createdAt)
                    .thenComparing(SandboxRun::attempt)
                    .reversed())
            .toList();
    containers =
        containers.stream()
            .sorted(
                Comparator.comparing(ContainerRun::attempt)
                    .thenComparing(ContainerRun::createdAt)
                    .reversed())
            .toList();
  }

  public @Nullable SandboxRun newestSandbox() {
    return sandboxes.isEmpty() ? null : sandboxes.getFirst();
  }

  /** Returns all instances of a container, newest first. */
  public List<ContainerRun> runsOf(String container) {
    return containers.stream().filter(run -> run.name().equals(container)).toList();
  }

  public @Nullable ContainerRun newest(String container) {
    List<ContainerRun> runs = runsOf(container);
    return runs.isEmpty() ? null : runs.getFirst();
  }

  /** Returns the newest instance of a container in the given sandbox. */
  public @Nullable ContainerRun newestIn(String sandboxId, String container) {
    return runsOf(container).stream()
        .filter(run -> run.sandboxId().equals(sandboxId))
        .findFirst()
        .orElse(null);
  }

  /** Returns a copy in which these containers count as created but not yet running. */
  public PodRuns withNotStarted(Set<String> ids) {
    return new PodRuns(
        sandboxes,
        containers.stream()
            .map(run -> run.running() && ids.contains(run.id()) ? run.asCreated() : run)
            .toList());
  }

  public boolean anyRunning() {
    return containers.stream().anyMatch(ContainerRun::running);
  }

  /** Returns whether no container is running and no sandbox is ready. */
  public boolean stopped() {
    return !anyRunning() && sandboxes.stream().noneMatch(SandboxRun::ready);
  }
}
