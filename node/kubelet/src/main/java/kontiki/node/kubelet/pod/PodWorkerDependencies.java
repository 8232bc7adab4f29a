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
    KubeletApiObjectLookup objects,
    ImagePullManager.Credentials credentials,
    ContainerLogManager logs,
    CgroupManager cgroups,
    Mounter mounts,
    CsiVolumeManager drivers,
    PodAllocators allocators,
    SandboxConfigBuilder.NodeDnsConfigSource resolver,
    PodEventSink events,
    PodStatusSink statuses,
    PodAdmitHandler admitHandler,
    MachineInfo machine,
    KubeletTracer tracer,
    InstantSource clock) {}
