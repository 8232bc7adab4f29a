package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.util.OptionalLong;
import kontiki.node.cri.pb.ContainerStats;
import kontiki.node.cri.pb.ContainerStatsFilter;
import kontiki.node.cri.pb.LinuxContainerResources;
import kontiki.node.kubelet.plan.ContainerInstance;
import kontiki.node.kubelet.runtime.PodCgroupResourceCalculator.PodLimits;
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
    written = executor.containers().podLimits(pod);
  }

  /** Gives the pod's cgroup room for both the desired and the current resources. */
  void limitPod(Pod desired, Pod current) throws IOException {
    PodLimits limits =
        executor
            .containers()
            .podLimits(desired)
            .widenedTo(executor.containers().podLimits(current));
    if (limits.equals(written)) {
      return;
    }
    String cgroup = executor.sandboxes().cgroups().pod(desired);
    Long memory = limits.memoryBytes();
    if (memory != null) {
      OptionalLong usage = executor.cgroups().memoryUsageAbove(cgroup, memory);
      if (usage.isPresent()) {
        throw belowUsage("pod", memory, usage.getAsLong());
      }
    }
    written = null;
    executor.cgroups().create(cgroup, limits);
    written = limits;
  }

  /** Throws if the container uses more memory than its new, lower limit. */
  void checkMemory(Pod pod, ContainerInstance run, Container desired, Container current)
      throws IOException {
    long limit = resources(pod, desired).getMemoryLimitInBytes();
    long before = resources(pod, current).getMemoryLimitInBytes();
    if (limit == 0 || (before != 0 && limit >= before)) {
      return;
    }
    String subject = "container \"" + run.name() + "\"";
    long usage =
        executor
            .runtime()
            .listContainerStats(ContainerStatsFilter.newBuilder().setId(run.id()).build())
            .stream()
            .map(ContainerStats::getMemory)
            .mapToLong(memory -> memory.getUsageBytes().getValue())
            .findFirst()
            .orElseThrow(() ->
                new IOException(
                    "cannot decrease memory limits: missing " + subject + " memory usage"));
    if (usage >= limit) {
      throw belowUsage(subject, limit, usage);
    }
  }

  void update(Pod pod, ContainerInstance run, Container desired) {
    executor.runtime().updateContainerResources(run.id(), resources(pod, desired));
  }

  private LinuxContainerResources resources(Pod pod, Container container) {
    return executor.containers().resources(pod, container);
  }

  private static IOException belowUsage(String subject, long limit, long usage) {
    return new IOException(
        "cannot decrease memory limits: attempting to set %s memory limit (%d) below current usage (%d)"
            .formatted(subject, limit, usage));
  }
}
