package kontiki.node.kubelet.runtime;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import kontiki.node.cri.pb.LinuxContainerResources;
import kontiki.node.kubelet.plan.PodCgroupResourceCalculator;
import kontiki.node.kubelet.plan.PodCgroupResourceCalculator.Qos;
import kontiki.node.kubelet.plan.StaticMirrorCriticalPods;

/** Builds a container's CRI resources, including those that depend on the node's features. */
final class ContainerCgroupResources {
  private ContainerCgroupResources() {}

  static LinuxContainerResources of(
      Pod pod, Container container, ContainerConfigBuilder.NodeInfo node) {
    PodSpec spec = pod.getSpec();
    LinuxContainerResources.Builder resources =
        PodCgroupResourceCalculator.ofContainer(spec, container, node.settings())
            .addAllHugepageLimits(HugePages.ofContainer(spec, container))
            .setOomScoreAdj(
                PodCgroupResourceCalculator.oomScore(spec, container, node.memoryBytes()));
    if (node.unifiedCgroups() && !node.settings().singleProcessOomKill()) {
      // An OOM kill terminates the whole container, not just one of its processes.
      resources.putUnified("memory.oom.group", "1");
    }
    if (node.canLimitSwap() && node.unifiedCgroups()) {
      resources.putUnified("memory.swap.max", Long.toString(swapBytes(pod, container, node)));
    } else if (node.canLimitSwap()) {
      // In cgroup v1, this limits memory and swap together.
      resources.setMemorySwapLimitInBytes(resources.getMemoryLimitInBytes());
    }
    return resources.build();
  }

  /** With LimitedSwap, a container's share of the swap is that of its memory request (KEP-2400). */
  private static long swapBytes(
      Pod pod, Container container, ContainerConfigBuilder.NodeInfo node) {
    long request =
        PodCgroupResourceCalculator.bytes(PodCgroupResourceCalculator.request(container, "memory"));
    boolean maySwap =
        node.settings().limitedSwap()
            && !StaticMirrorCriticalPods.isCritical(pod)
            && PodCgroupResourceCalculator.qos(pod.getSpec()) == Qos.BURSTABLE
            && request
                != PodCgroupResourceCalculator.bytes(
                    PodCgroupResourceCalculator.limit(container, "memory"))
            && request <= node.memoryBytes();
    return maySwap ? (long) ((double) request / node.memoryBytes() * node.swapBytes()) : 0;
  }
}
