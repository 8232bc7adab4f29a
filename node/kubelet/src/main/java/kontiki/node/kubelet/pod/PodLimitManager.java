package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import java.io.IOException;
import java.util.Map;
import kontiki.node.cri.pb.ContainerConfig;
import kontiki.node.cri.pb.LinuxContainerResources;
import kontiki.node.kubelet.node.MachineInfo;
import kontiki.node.kubelet.plan.PodCgroupResourceCalculator;
import kontiki.node.kubelet.plan.PodCgroupResourceCalculator.PodLimits;
import kontiki.node.kubelet.runtime.CgroupLayout;
import kontiki.node.kubelet.runtime.CgroupManager;
import kontiki.node.kubelet.runtime.ContainerConfigBuilder;
import kontiki.node.kubelet.runtime.HugePages;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.node.kubelet.topology.TopologyManager;

/**
 * Computes the limits of pods and containers on this node, and creates the pods' cgroups.
 * Thread-safe.
 */
record PodLimitManager(
    KubeletConfig config,
    MachineInfo machine,
    ContainerConfigBuilder containers,
    CgroupManager cgroups,
    TopologyManager topology) {
  void createCgroup(Pod pod) throws IOException {
    String cgroup = CgroupLayout.of(config).pod(pod);
    cgroups.create(cgroup, podLimits(pod));
    for (String resource : PodCgroupResourceCalculator.limitedByPod(pod.getSpec())) {
      cgroups.requireController(cgroup, resource);
    }
    long maxPids = config.settings().limits().podPidsLimit();
    if (maxPids > 0) {
      cgroups.limitProcesses(cgroup, maxPids);
    }
    for (Map.Entry<String, Quantity> pool : machine.capacity().entrySet()) {
      if (pool.getKey().startsWith(HugePages.PREFIX)
          && pool.getValue().getNumericalAmount().signum() > 0) {
        long bytes = HugePages.ofPod(pod.getSpec()).getOrDefault(pool.getKey(), 0L);
        if (!cgroups.limitHugePages(cgroup, pool.getKey(), bytes) && bytes > 0) {
          throw new IOException(
              "huge pages cannot be limited: enable the hugetlb cgroup controller on the node");
        }
      }
    }
    if (topology.hasExclusiveCpus(pod.getMetadata().getUid())) {
      topology.reconcile();
    }
  }

  PodLimits podLimits(Pod pod) {
    PodLimits limits = containers.podLimits(pod);
    return topology.hasExclusiveCpus(pod.getMetadata().getUid())
        ? limits.withoutCpuQuota()
        : limits;
  }

  /** Returns the limits for a resize, which leaves the container's CPUs as they are. */
  LinuxContainerResources resources(Pod pod, Container container) {
    return topology
        .applyTo(
            containers.resources(pod, container), pod.getMetadata().getUid(), container.getName())
        .toBuilder()
        .clearCpusetCpus()
        .build();
  }

  /** Adds the CPUs and NUMA nodes to a new container. */
  ContainerConfig pin(Pod pod, ContainerConfig container) {
    ContainerConfig.Builder result = container.toBuilder();
    result
        .getLinuxBuilder()
        .setResources(
            topology.applyTo(
                container.getLinux().getResources(),
                pod.getMetadata().getUid(),
                container.getMetadata().getName()));
    return result.build();
  }
}
