package kontiki.node.kubelet.pod;

import java.time.InstantSource;
import kontiki.node.cri.CriRuntime;
import kontiki.node.kubelet.csi.CsiVolumeManager;
import kontiki.node.kubelet.logs.ContainerLogManager;
import kontiki.node.kubelet.mount.Mounter;
import kontiki.node.kubelet.node.MachineInfo;
import kontiki.node.kubelet.node.PodAdmitHandler;
import kontiki.node.kubelet.runtime.CgroupManager;
import kontiki.node.kubelet.runtime.KubeletApiObjectLookup;
import kontiki.node.kubelet.runtime.SandboxConfigBuilder;
import kontiki.node.kubelet.stats.KubeletTracer;

/** The dependencies that the kubelet passes to its pod workers. All are thread-safe. */
public record PodWorkerDependencies(
    CriRuntime runtime,
    Api api,
    Host host,
    ContainerLogManager logs,
    CsiVolumeManager drivers,
    PodAllocators allocators,
    PodAdmitHandler admitHandler,
    KubeletTracer tracer,
    InstantSource clock) {
  /** What the workers read from the API server, and write to it. */
  public record Api(
      KubeletApiObjectLookup objects,
      ImagePullManager.Credentials credentials,
      PodEventSink events,
      PodStatusSink statuses) {}

  /** The parts of the host that the workers use. */
  public record Host(
      MachineInfo machine,
      CgroupManager cgroups,
      Mounter mounts,
      SandboxConfigBuilder.NodeDnsConfigSource resolver) {}
}
