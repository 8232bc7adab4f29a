package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Quantity;
import java.time.InstantSource;
import java.util.Map;
import kontiki.node.cri.CriRuntime;
import kontiki.node.kubelet.csi.DriverVolumes;
import kontiki.node.kubelet.runtime.Cgroups;
import kontiki.node.kubelet.runtime.ClusterObjects;
import kontiki.node.kubelet.runtime.SandboxSpec;
import kontiki.node.kubelet.volume.Mounts;

/** The dependencies that the kubelet passes to its pod workers. All are thread-safe. */
public record PodParts(
    CriRuntime runtime,
    ClusterObjects objects,
    ImagePulls.Credentials credentials,
    Cgroups cgroups,
    Mounts mounts,
    DriverVolumes drivers,
    SandboxSpec.NodeResolver resolver,
    PodEvents events,
    PodStatusSink statuses,
    NodeGate gate,
    Map<String, Quantity> nodeAllocatable,
    long nodeMemoryBytes,
    InstantSource clock) {}
