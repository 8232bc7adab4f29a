package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import kontiki.node.cri.CriException;
import kontiki.node.cri.CriRuntime;
import kontiki.node.cri.pb.ContainerConfig;
import kontiki.node.cri.pb.Image;
import kontiki.node.cri.pb.PodSandboxConfig;
import kontiki.node.kubelet.device.ContainerDevices;
import kontiki.node.kubelet.logs.ContainerLogManager;
import kontiki.node.kubelet.plan.ContainerInstance;
import kontiki.node.kubelet.plan.KubeletPodSpecLimits;
import kontiki.node.kubelet.plan.PodActions;
import kontiki.node.kubelet.plan.PodAdmissionChecks;
import kontiki.node.kubelet.plan.PodCgroupResourceCalculator;
import kontiki.node.kubelet.plan.PodRuntimeState;
import kontiki.node.kubelet.plan.PodSpecContainers;
import kontiki.node.kubelet.plan.PodStatusInputs;
import kontiki.node.kubelet.plan.SandboxInstance;
import kontiki.node.kubelet.plan.StartErrorRedactor;
import kontiki.node.kubelet.runtime.CgroupManager;
import kontiki.node.kubelet.runtime.ComposeContainer;
import kontiki.node.kubelet.runtime.ContainerConfigBuilder;
import kontiki.node.kubelet.runtime.ContainerConfigException;
import kontiki.node.kubelet.runtime.DownwardApiResolver;
import kontiki.node.kubelet.runtime.KubeletApiObjectLookup;
import kontiki.node.kubelet.runtime.OutputFifos;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.kubelet.runtime.SandboxConfigBuilder;
import kontiki.node.kubelet.topology.Placement;
import kontiki.node.kubelet.userns.IdRange;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.ComposeMetadata;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs a pod's actions in the container runtime, on the calling pod worker thread, and records
 * events for them. Calls block until the runtime responds. Thread-safe.
 */
record PodRuntimeManager(
    CriRuntime runtime,
    RuntimeFeatureDetector features,
    SandboxConfigBuilder sandboxes,
    PodLimitManager limits,
    PodAllocators allocators,
    CgroupManager cgroups,
    PodPaths paths,
    ContainerLogManager logs,
    KubeletApiObjectLookup objects,
    PodEventSink events) {
  private static final Logger LOG = LoggerFactory.getLogger(PodRuntimeManager.class);

  /** Each sandbox that cannot be removed may hold a network namespace and an IP address. */
  static final int MAX_UNREMOVABLE_SANDBOXES = 5;

  /** Thrown if a container could not be started. The reason is used in the container's status. */
  static final class StartFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final String reason;

    StartFailure(String reason, String message) {
      super(message);
      this.reason = reason;
    }

    String reason() {
      return reason;
    }
  }

  /** Creates the pod's cgroup, directory and sandbox. */
  void createSandbox(Pod pod, int attempt) {
    prepareClaims(pod);
    try {
      limits.createCgroup(pod);
      Files.createDirectories(paths.pod(pod.getMetadata().getUid()));
    } catch (IOException unusable) {
      String message = "cannot prepare the pod's cgroup and directories: " + unusable.getMessage();
      events.warning(pod, null, "FailedCreatePodContainer", message);
      throw new UncheckedIOException(message, unusable);
    }
    sandboxes
        .dnsSettings(pod)
        .warnings()
        .forEach(message -> events.warning(pod, null, "DNSConfigForming", message));
    try {
      // Labels and annotations may have grown since the pod was admitted.
      KubeletPodSpecLimits.checkLimits(pod)
          .ifPresent(detail -> {
            throw new IllegalArgumentException(detail);
          });
      String id =
          runtime.runPodSandbox(sandboxConfig(pod, attempt, userIds(pod)), runtimeHandler(pod));
      LOG.debug("pod={} event=sandbox-created id={}", Store.key(pod), id);
    } catch (CriException | IllegalArgumentException | IOException failure) {
      checkInterrupted("creating a sandbox");
      events.warning(
          pod,
          null,
          "FailedCreatePodSandBox",
          "Failed to create pod sandbox: " + withoutId(failure.getMessage()));
      throw failure instanceof CriException cri
          ? cri
          : new ContainerConfigException(String.valueOf(failure.getMessage()));
    }
  }

  private void prepareClaims(Pod pod) {
    try {
      allocators.claims().prepare(pod);
    } catch (IOException failure) {
      checkInterrupted("preparing ResourceClaims");
      events.warning(
          pod,
          null,
          "FailedPrepareDynamicResources",
          "Failed to prepare dynamic resources: " + failure.getMessage());
      throw new UncheckedIOException(failure);
    }
  }

  /** Frees the devices and IDs of a pod whose containers have stopped for good. Idempotent. */
  void release(Pod pod) {
    try {
      allocators.release(pod.getMetadata().getUid());
    } catch (IOException failure) {
      events.warning(
          pod,
          null,
          "FailedReleaseResources",
          "Failed to release the pod's resources: " + failure.getMessage());
      throw new UncheckedIOException(failure);
    }
  }

  /** Returns why the pod cannot have the user namespace that it asks for, if so. */
  Optional<String> userNamespaceError(Pod pod) {
    try {
      return Boolean.FALSE.equals(pod.getSpec().getHostUsers())
          ? features.userNamespaceError(runtimeHandler(pod))
          : Optional.empty();
    } catch (IllegalArgumentException noRuntimeClass) {
      return features.userNamespaceError("");
    }
  }

  /** Checks the runtime each time, because an older one would ignore the IDs. */
  private Optional<IdRange> userIds(Pod pod) throws IOException {
    Optional<String> error = userNamespaceError(pod);
    if (error.isPresent()) {
      throw new IOException(error.get());
    }
    return Boolean.FALSE.equals(pod.getSpec().getHostUsers())
        ? Optional.of(allocators.users().allocate(pod.getMetadata().getUid()))
        : Optional.empty();
  }

  private PodSandboxConfig sandboxConfig(Pod pod, int attempt, Optional<IdRange> ids) {
    PodSandboxConfig config = sandboxes.of(pod, attempt);
    return ids.map(range -> range.applyTo(config)).orElse(config);
  }

  boolean supportsRecursiveReadOnly(Pod pod) {
    try {
      return features.supportsRecursiveReadOnly(runtimeHandler(pod));
    } catch (IllegalArgumentException noRuntimeClass) {
      return false; // The sandbox reports this.
    }
  }

  /** Returns the pod's runtime handler, or an empty string for the default. */
  private String runtimeHandler(Pod pod) {
    String name = pod.getSpec().getRuntimeClassName();
    return name == null || name.isEmpty() ? "" : objects.runtimeHandler(name);
  }

  /** The inputs for starting a container, other than the pod. */
  record StartRequest(
      Container container,
      PodActions.Start start,
      SandboxInstance sandbox,
      Image image,
      DownwardApiResolver fields,
      Map<String, Path> volumes) {}

  /** Creates and starts a container, and returns its ID or throws StartFailure. */
  String start(Pod pod, StartRequest request) {
    Container container = PodAdmissionChecks.withAppArmorAnnotation(pod, request.container());
    String name = container.getName();
    boolean ephemeral =
        PodSpecContainers.all(pod.getSpec()).stream().noneMatch(one -> one.getName().equals(name));
    Optional<String> rejection =
        PodAdmissionChecks.check(pod, container, features::detect)
            .map(PodStatusInputs.StatusReason::message)
            .or(() -> ephemeral ? KubeletPodSpecLimits.checkLimits(pod) : Optional.empty());
    if (rejection.isPresent()) {
      throw startFailure(pod, container, "CreateContainerConfigError", rejection.get());
    }
    String id;
    try {
      ContainerDevices allocated = prepareDevices(pod, container);
      Optional<IdRange> ids = userIds(pod);
      Optional<UnaryOperator<byte[]>> specChange =
          new ComposeContainer(pod, container)
              .specChange(
                  Path.of("/proc"),
                  text -> events.warning(pod, name, ComposeMetadata.NOT_APPLIED, text));
      logs.store().prepare(pod.getMetadata(), name, request.start().attempt());
      id =
          limits
              .containers()
              .build(
                  pod,
                  container,
                  new ContainerConfigBuilder.RunContext(
                      request.fields(),
                      request.volumes(),
                      request.image(),
                      request.start().attempt(),
                      request.start().target(),
                      () -> supportsRecursiveReadOnly(pod)),
                  built -> {
                    ContainerConfig config =
                        limits.pin(pod, allocated.addTo(withLauncher(pod, built)));
                    return runtime.createContainer(
                        request.sandbox().id(),
                        ids.map(range -> range.applyTo(config, pod.getSpec(), container))
                            .orElse(config),
                        sandboxConfig(pod, request.sandbox().attempt(), ids));
                  });
      if (specChange.isPresent()) {
        changeSpec(pod, id, specChange.get());
      }
    } catch (ContainerConfigException | IOException unusable) {
      throw startFailure(pod, container, "CreateContainerConfigError", unusable.getMessage());
    } catch (CriException failure) {
      throw startFailure(pod, container, "CreateContainerError", failure.getMessage());
    }
    events.normal(pod, name, "Created", "Created container: " + name);
    try {
      runtime.startContainer(id);
    } catch (CriException failure) {
      throw startFailure(pod, container, "RunContainerError", failure.getMessage());
    }
    logs.containerStarted(pod, name, request.start().attempt(), id);
    events.normal(pod, name, "Started", "Started container " + name);
    LOG.info("pod={} container={} event=started id={}", Store.key(pod), name, id);
    return id;
  }

  /** If the change fails, the container is removed, so that it never runs without it. */
  private void changeSpec(Pod pod, String id, UnaryOperator<byte[]> change) {
    try {
      runtime.updateSpec(id, change);
    } catch (CriException failure) {
      tryRemove(pod, id, runtime::removeContainer);
      throw new CriException(
          failure.reason(),
          "cannot set ulimits, a PID limit or tmpfs options, which needs containerd: "
              + failure.getMessage(),
          failure);
    }
  }

  private ContainerConfig withLauncher(Pod pod, ContainerConfig config) {
    String first = pod.getSpec().getContainers().getFirst().getName();
    return PodSpecContainers.startsOnAttach(pod)
            && config.getMetadata().getName().equals(first)
            && config.getMetadata().getAttempt() == 0
        ? OutputFifos.of(paths, pod).applyTo(config, runtime.verboseImageInfo(config.getImage()))
        : config;
  }

  private ContainerDevices prepareDevices(Pod pod, Container container) throws IOException {
    List<String> claimed = allocators.claims().cdiIds(pod, container);
    Placement placement = allocators.topology().of(pod.getMetadata().getUid(), container.getName());
    ContainerDevices allocated =
        allocators.devices().prepare(pod, container, placement::devices).withCdiDevices(claimed);
    // A runtime without CDI would start the container without its devices.
    if (allocated.needsCdi()
        && !RuntimeFeatureDetector.supportsCdi(runtime.version(), runtime.status(true))) {
      throw new ContainerConfigException(
          (claimed.isEmpty() ? "the device plugin" : "the DRA driver")
              + " uses CDI, which this node's container runtime does not support: use containerd"
              + " 1.7.2 or later with enable_cdi"
              + (claimed.isEmpty() ? ", or turn off CDI in the plugin and recreate the pod" : ""));
    }
    return allocated;
  }

  /** Throws CriException if the calling thread was interrupted because the pod is terminating. */
  static void checkInterrupted(String operation) {
    if (Thread.currentThread().isInterrupted()) {
      throw new CriException(CriException.Reason.UNAVAILABLE, "interrupted while " + operation);
    }
  }

  private StartFailure startFailure(
      Pod pod, Container container, String reason, @Nullable String detail) {
    checkInterrupted("starting " + container.getName());
    String message = StartErrorRedactor.redact(withoutId(detail), container);
    events.warning(pod, container.getName(), "Failed", "Error: " + message);
    return new StartFailure(reason, message);
  }

  /** Strips IDs, which differ on each attempt and would make a repeated failure look new. */
  static String withoutId(@Nullable String message) {
    return String.valueOf(message).replaceAll("(container|sandbox) \"[0-9a-f]{64}\"", "$1");
  }

  /**
   * Removes a stopped pod's containers, sandboxes and cgroup.
   *
   * @return false if the runtime failed to remove a container or a sandbox
   */
  boolean removeFromRuntime(Pod pod, PodRuntimeState runs) {
    boolean removed = true;
    for (ContainerInstance run : runs.containers()) {
      removed &= tryRemove(pod, run.id(), runtime::removeContainer);
    }
    for (SandboxInstance sandbox : runs.sandboxes()) {
      removed = removed && tryRemove(pod, sandbox.id(), runtime::removePodSandbox);
    }
    if (!removed) {
      return false;
    }
    try {
      for (PodCgroupResourceCalculator.Qos qos : PodCgroupResourceCalculator.Qos.values()) {
        cgroups.remove(sandboxes.cgroups().pod(qos, pod.getMetadata().getUid()));
      }
    } catch (IOException busy) {
      LOG.warn("pod={} event=cgroup-not-removed error={}", Store.key(pod), busy.toString());
    }
    return true;
  }

  /**
   * Removes a stopped container or sandbox, and returns whether that succeeded. A failure must not
   * block the pod, because it can be permanent: containerd refuses to remove a container whose task
   * was left behind by a cancelled start.
   */
  private static boolean tryRemove(Pod pod, String id, Consumer<String> remove) {
    try {
      remove.accept(id);
      return true;
    } catch (CriException failure) {
      checkInterrupted("removing " + id);
      if (failure.reason() == CriException.Reason.UNAVAILABLE) {
        throw failure;
      }
      LOG.warn(
          "pod={} event=remove-failed id={} error={}", Store.key(pod), id, failure.getMessage());
      return false;
    }
  }

  /** Removes what earlier attempts left behind, and throws CriException if too much remains. */
  void removeFailedSandboxes(Pod pod, PodRuntimeState runs) {
    if (removeOldInstances(pod, runs) >= MAX_UNREMOVABLE_SANDBOXES) {
      String message =
          "the container runtime cannot remove the pod's earlier sandboxes; the kubelet's log has"
              + " the error";
      events.warning(
          pod, null, "FailedCreatePodSandBox", "Failed to create pod sandbox: " + message);
      throw new CriException(CriException.Reason.FAILED, message);
    }
  }

  /**
   * Removes all but the two newest instances of each container, and unused sandboxes.
   *
   * @return the number of sandboxes that the runtime failed to remove
   */
  int removeOldInstances(Pod pod, PodRuntimeState runs) {
    SandboxInstance newest = runs.newestSandbox();
    List<ContainerInstance> retained = new ArrayList<>();
    runs.containers().stream()
        .map(ContainerInstance::name)
        .distinct()
        .forEach(name -> retained.addAll(runs.instancesOf(name).stream().limit(2).toList()));
    for (ContainerInstance run : runs.containers()) {
      if (!retained.contains(run) && !run.running()) {
        tryRemove(pod, run.id(), runtime::removeContainer);
      }
    }
    int unremovable = 0;
    for (SandboxInstance sandbox : runs.sandboxes()) {
      boolean inUse =
          sandbox.equals(newest)
              || sandbox.ready()
              || retained.stream().anyMatch(run -> run.sandboxId().equals(sandbox.id()));
      if (!inUse && !tryRemove(pod, sandbox.id(), runtime::removePodSandbox)) {
        unremovable++;
      }
    }
    return unremovable;
  }
}
