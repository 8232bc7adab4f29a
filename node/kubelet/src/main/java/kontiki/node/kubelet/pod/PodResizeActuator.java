package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import kontiki.node.cri.pb.ContainerStats;
import kontiki.node.cri.pb.ContainerStatsFilter;
import kontiki.node.cri.pb.LinuxContainerResources;
import kontiki.node.kubelet.plan.ContainerInstance;
import kontiki.node.kubelet.plan.PodCgroupResourceCalculator.PodLimits;
import kontiki.node.kubelet.plan.PodSpecContainers;
import org.jspecify.annotations.Nullable;

/**
 * Writes the limits of a resize to one pod's cgroup and containers. It never lowers a memory limit
 * below the usage, at which cgroup v2 kills the container. Used only by the pod worker thread.
 */
final class PodResizeActuator {
  private final PodRuntimeManager executor;

  /** The limits of the pod's cgroup, or null if they are unknown. */
  private @Nullable PodLimits written;

  PodResizeActuator(PodRuntimeManager executor) {
    this.executor = executor;
  }

  /** Records that the pod is new, so that its cgroup is created with these resources. */
  void created(Pod pod) {
    written = executor.limits().podLimits(pod);
  }

  /** Gives the pod's cgroup room for both the desired and the current resources. */
  void limitPod(Pod desired, Pod current) throws IOException {
    PodLimits limits =
        executor.limits().podLimits(desired).widenedTo(executor.limits().podLimits(current));
    if (limits.equals(written)) {
      return;
    }
    requireNone(memoryError(desired, limits).stream().toList());
    written = null;
    executor.cgroups().create(executor.sandboxes().cgroups().pod(desired), limits);
    written = limits;
  }

  /** Returns an error if the pod uses more memory than its new, lower limit. */
  Optional<String> podMemoryError(Pod pod) throws IOException {
    return memoryError(pod, executor.limits().podLimits(pod));
  }

  private Optional<String> memoryError(Pod pod, PodLimits limits) throws IOException {
    Long limit = limits.memoryBytes();
    return limit == null
        ? Optional.empty()
        : executor
            .cgroups()
            .memoryUsageAbove(executor.sandboxes().cgroups().pod(pod), limit)
            .stream()
            .mapToObj(usage -> belowUsage("pod", limit, usage))
            .findFirst();
  }

  /** Returns an error if the container uses more memory than its new, lower limit. */
  Optional<String> memoryError(Pod pod, Pod applied, ContainerInstance run) {
    long limit = resources(pod, run).getMemoryLimitInBytes();
    long before = resources(applied, run).getMemoryLimitInBytes();
    if (limit == 0 || (before != 0 && limit >= before)) {
      return Optional.empty();
    }
    String subject = "container \"" + run.name() + "\"";
    List<ContainerStats> stats =
        executor
            .runtime()
            .listContainerStats(ContainerStatsFilter.newBuilder().setId(run.id()).build());
    if (stats.isEmpty() || !stats.getFirst().getMemory().hasUsageBytes()) {
      return Optional.of("missing " + subject + " memory usage");
    }
    long usage = stats.getFirst().getMemory().getUsageBytes().getValue();
    return usage < limit ? Optional.empty() : Optional.of(belowUsage(subject, limit, usage));
  }

  static void requireNone(List<String> errors) throws IOException {
    if (!errors.isEmpty()) {
      throw new IOException(
          "cannot decrease memory limits: " + (errors.size() == 1 ? errors.getFirst() : errors));
    }
  }

  void update(Pod pod, ContainerInstance run) {
    executor.runtime().updateContainerResources(run.id(), resources(pod, run));
  }

  private LinuxContainerResources resources(Pod pod, ContainerInstance run) {
    Container container =
        Objects.requireNonNull(PodSpecContainers.named(pod.getSpec(), run.name()));
    return executor.limits().resources(pod, container);
  }

  private static String belowUsage(String subject, long limit, long usage) {
    return "attempting to set %s memory limit (%d) below current usage (%d)"
        .formatted(subject, limit, usage);
  }
}
