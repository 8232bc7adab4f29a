package kontiki.node.kubelet.runtime;

import io.fabric8.kubernetes.api.model.ContainerUserBuilder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import kontiki.node.cri.CriException;
import kontiki.node.cri.CriRuntime;
import kontiki.node.cri.pb.Container;
import kontiki.node.cri.pb.ContainerFilter;
import kontiki.node.cri.pb.ContainerState;
import kontiki.node.cri.pb.ContainerStateValue;
import kontiki.node.cri.pb.ContainerStatus;
import kontiki.node.cri.pb.PodIP;
import kontiki.node.cri.pb.PodSandbox;
import kontiki.node.cri.pb.PodSandboxFilter;
import kontiki.node.cri.pb.PodSandboxState;
import kontiki.node.cri.pb.PodSandboxStatus;
import kontiki.node.kubelet.plan.ContainerInstance;
import kontiki.node.kubelet.plan.PodRuntimeState;
import kontiki.node.kubelet.plan.SandboxInstance;
import kontiki.node.kubelet.settings.CgroupSettings.Driver;
import kontiki.orchestrator.api.value.IpFamily;
import org.jspecify.annotations.Nullable;

/** Reads the state of pods from the container runtime, without caching. Thread-safe. */
public final class RuntimeStateReader {
  /** A pod's identity, taken from the labels of its sandboxes and containers. */
  public record PodIdentity(String uid, String namespace, String name) {}

  public static final ContainerFilter RUNNING_CONTAINERS =
      ContainerFilter.newBuilder()
          .setState(ContainerStateValue.newBuilder().setState(ContainerState.CONTAINER_RUNNING))
          .build();

  private final CriRuntime runtime;
  private final IpFamily family;
  private final Driver driver;

  /** Creates a reader that puts the node's primary IP family first in a pod's IPs. */
  public RuntimeStateReader(CriRuntime runtime, IpFamily family, Driver driver) {
    this.driver = driver;
    this.runtime = runtime;
    this.family = family;
  }

  /** Returns all sandboxes and container runs of one pod. */
  public PodRuntimeState read(String uid) {
    var filter = PodSandboxFilter.newBuilder().putLabelSelector(CriLabels.POD_UID, uid).build();
    return new PodRuntimeState(
        runtime.listPodSandboxes(filter).stream().map(this::sandbox).toList(),
        containersOf(uid).stream().map(this::container).filter(Objects::nonNull).toList());
  }

  /** Returns every pod that has a sandbox or a container, with the ID and state of each. */
  public Map<PodIdentity, Set<String>> states() {
    Map<PodIdentity, Set<String>> states = new LinkedHashMap<>();
    for (PodSandbox sandbox : runtime.listPodSandboxes(PodSandboxFilter.getDefaultInstance())) {
      states
          .computeIfAbsent(identity(sandbox.getLabelsMap()), id -> new HashSet<>())
          .add(sandbox.getId() + sandbox.getStateValue());
    }
    for (Container container : runtime.listContainers(ContainerFilter.getDefaultInstance())) {
      states
          .computeIfAbsent(identity(container.getLabelsMap()), id -> new HashSet<>())
          .add(container.getId() + container.getStateValue());
    }
    states.keySet().removeIf(identity -> identity.uid().isEmpty());
    return states;
  }

  /** Returns the grace period that a pod's containers were created with; empty if it has none. */
  public OptionalLong gracePeriodSeconds(String uid) {
    return containersOf(uid).stream()
        .map(container -> container.getAnnotationsMap().getOrDefault(CriLabels.GRACE_PERIOD, ""))
        .filter(text -> text.matches("\\d{1,9}"))
        .mapToLong(Long::parseLong)
        .max();
  }

  private List<Container> containersOf(String uid) {
    return runtime.listContainers(
        ContainerFilter.newBuilder().putLabelSelector(CriLabels.POD_UID, uid).build());
  }

  private static PodIdentity identity(Map<String, String> labels) {
    return new PodIdentity(
        labels.getOrDefault(CriLabels.POD_UID, ""),
        labels.getOrDefault(CriLabels.POD_NAMESPACE, ""),
        labels.getOrDefault(CriLabels.POD_NAME, ""));
  }

  private SandboxInstance sandbox(PodSandbox sandbox) {
    // A sandbox of another cgroup driver can start no containers, and is outside the pod's limits.
    boolean ready =
        sandbox.getState() == PodSandboxState.SANDBOX_READY
            && sandbox
                .getAnnotationsOrDefault(CriLabels.CGROUP_DRIVER, Driver.CGROUPFS.name())
                .equals(driver.name());
    List<String> ips = new ArrayList<>();
    if (ready) {
      try {
        PodSandboxStatus status = runtime.podSandboxStatus(sandbox.getId());
        if (!status.getNetwork().getIp().isEmpty()) {
          ips.add(status.getNetwork().getIp());
        }
        status.getNetwork().getAdditionalIpsList().stream().map(PodIP::getIp).forEach(ips::add);
        ready = status.getState() == PodSandboxState.SANDBOX_READY;
      } catch (CriException failure) {
        if (failure.reason() != CriException.Reason.NOT_FOUND) {
          throw failure;
        }
        ready = false;
      }
    }
    return new SandboxInstance(
        sandbox.getId(),
        sandbox.getMetadata().getAttempt(),
        ready,
        "true".equals(sandbox.getAnnotationsMap().get(CriLabels.HOST_NETWORK)),
        Instant.EPOCH.plusNanos(sandbox.getCreatedAt()),
        // Runtimes order IPs differently. In Kubernetes, the node's primary IP family comes first.
        family.first(ips));
  }

  private @Nullable ContainerInstance container(Container container) {
    ContainerStatus status;
    try {
      status = runtime.containerStatus(container.getId());
    } catch (CriException failure) {
      if (failure.reason() == CriException.Reason.NOT_FOUND) {
        return null;
      }
      throw failure;
    }
    Map<String, String> annotations = container.getAnnotationsMap();
    var user = status.getUser().getLinux();
    return new ContainerInstance(
        container.getId(),
        container.getPodSandboxId(),
        container.getMetadata().getName(),
        container.getMetadata().getAttempt(),
        switch (status.getState()) {
          case CONTAINER_CREATED -> ContainerInstance.State.CREATED;
          case CONTAINER_RUNNING -> ContainerInstance.State.RUNNING;
          case CONTAINER_EXITED -> ContainerInstance.State.EXITED;
          case CONTAINER_UNKNOWN, UNRECOGNIZED -> ContainerInstance.State.UNKNOWN;
        },
        new ContainerInstance.Times(
            Instant.EPOCH.plusNanos(container.getCreatedAt()),
            status.getStartedAt() == 0 ? null : Instant.EPOCH.plusNanos(status.getStartedAt()),
            status.getFinishedAt() == 0 ? null : Instant.EPOCH.plusNanos(status.getFinishedAt())),
        new ContainerInstance.Exit(status.getExitCode(), status.getReason(), status.getMessage()),
        new ContainerInstance.Source(
            annotations.getOrDefault(CriLabels.IMAGE, status.getImage().getImage()),
            status.getImageRef(),
            annotations.getOrDefault(CriLabels.HASH, "")),
        annotations.get(CriLabels.TERMINATION_FILE),
        status.getUser().hasLinux()
            ? new ContainerUserBuilder()
                .withNewLinux()
                .withUid(user.getUid())
                .withGid(user.getGid())
                .withSupplementalGroups(user.getSupplementalGroupsList())
                .endLinux()
                .build()
            : null);
  }
}
