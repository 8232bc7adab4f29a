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
import kontiki.node.cri.CriException;
import kontiki.node.cri.CriRuntime;
import kontiki.node.cri.pb.Image;
import kontiki.node.kubelet.plan.ContainerRun;
import kontiki.node.kubelet.plan.Containers;
import kontiki.node.kubelet.plan.PodActions;
import kontiki.node.kubelet.plan.PodAdmission;
import kontiki.node.kubelet.plan.PodRuns;
import kontiki.node.kubelet.plan.PodSize;
import kontiki.node.kubelet.plan.SandboxRun;
import kontiki.node.kubelet.plan.StatusFacts;
import kontiki.node.kubelet.runtime.Cgroups;
import kontiki.node.kubelet.runtime.ClusterObjects;
import kontiki.node.kubelet.runtime.ContainerConfigException;
import kontiki.node.kubelet.runtime.ContainerSpec;
import kontiki.node.kubelet.runtime.Fields;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.kubelet.runtime.PodResources;
import kontiki.node.kubelet.runtime.SandboxSpec;
import kontiki.node.kubelet.settings.NodeLimits;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs a pod's actions in the container runtime, on the calling pod worker thread, and records
 * events for them. Calls block until the runtime responds. Thread-safe.
 */
final class PodExecutor {
  private static final Logger LOG = LoggerFactory.getLogger(PodExecutor.class);

  private final CriRuntime runtime;
  private final EngineFeatures features;
  private final SandboxSpec sandboxes;
  private final ContainerSpec containers;
  private final Cgroups cgroups;

  private final PodPaths paths;
  private final ClusterObjects objects;
  private final PodEvents events;

  /** The dependencies. */
  record Tools(
      CriRuntime runtime,
      EngineFeatures features,
      SandboxSpec sandboxes,
      ContainerSpec containers,
      Cgroups cgroups,
      PodPaths paths,
      ClusterObjects objects,
      PodEvents events) {}

  PodExecutor(Tools tools) {
    this.runtime = tools.runtime;
    this.features = tools.features;
    this.sandboxes = tools.sandboxes;
    this.containers = tools.containers;
    this.cgroups = tools.cgroups;

    this.paths = tools.paths;
    this.objects = tools.objects;
    this.events = tools.events;
  }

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

  /** Creates the pod's cgroup, log directory and sandbox. */
  void createSandbox(Pod pod, int attempt, NodeLimits limits) {
    try {
      cgroups.make(sandboxes.cgroupParent(pod), PodResources.ofPod(pod.getSpec()));
      for (String resource : PodResources.limitedByPod(pod.getSpec())) {
        cgroups.requireController(sandboxes.cgroupParent(pod), resource);
      }
      if (limits.podProcesses() > 0) {
        cgroups.limitProcesses(sandboxes.cgroupParent(pod), limits.podProcesses());
      }
      Files.createDirectories(paths.logs(pod.getMetadata()));
      Files.createDirectories(paths.pod(pod.getMetadata().getUid()));
    } catch (IOException unusable) {
      String message = "cannot prepare the pod's cgroup and directories: " + unusable.getMessage();
      events.warning(pod, null, "FailedCreatePodContainer", message);
      throw new UncheckedIOException(message, unusable);
    }
    sandboxes
        .resolver(pod)
        .omissions()
        .forEach(message -> events.warning(pod, null, "DNSConfigForming", message));
    try {
      // Labels and annotations may have grown since the pod was admitted.
      PodSize.excess(pod)
          .ifPresent(why -> {
            throw new IllegalArgumentException(why);
          });
      String id = runtime.runPodSandbox(sandboxes.of(pod, attempt), handler(pod));
      LOG.debug("pod={} event=sandbox-created id={}", name(pod), id);
    } catch (CriException | IllegalArgumentException failure) {
      checkInterrupted("creating a sandbox");
      events.warning(
          pod,
          null,
          "FailedCreatePodSandBox",
          "Failed to create pod sandbox: " + withoutId(failure.getMessage()));
      throw failure instanceof CriException
          ? failure
          : new ContainerConfigException(String.valueOf(failure.getMessage()));
    }
  }

  /** Returns the pod's runtime handler, or an empty string for the default. */
  private String handler(Pod pod) {
    String name = pod.getSpec().getRuntimeClassName();
    return name == null || name.isEmpty() ? "" : objects.runtimeHandler(name);
  }

  /** The inputs for starting a container, other than the pod. */
  record StartRequest(
      Container container,
      PodActions.Start start,
      SandboxRun sandbox,
      Image image,
      Fields fields,
      Map<String, Path> volumes) {}

  /**
   * Creates and starts a container, and returns its ID.
   *
   * @throws StartFailure if the container could not be started
   */
  String start(Pod pod, StartRequest request) {
    Container container = PodAdmission.withAppArmorAnnotation(pod, request.container());
    String name = container.getName();
    boolean ephemeral =
        Containers.all(pod.getSpec()).stream().noneMatch(one -> one.getName().equals(name));
    Optional<String> refusal =
        PodAdmission.refusal(pod, container, features::abilities)
            .map(StatusFacts.Waiting::message)
            .or(() -> ephemeral ? PodSize.excess(pod) : Optional.empty());
    if (refusal.isPresent()) {
      throw failed(pod, name, "CreateContainerConfigError", refusal.get());
    }
    String id;
    try {
      Files.createDirectories(paths.logs(pod.getMetadata()).resolve(name));
      id =
          containers.build(
              pod,
              container,
              new ContainerSpec.Surroundings(
                  request.fields(),
                  request.volumes(),
                  request.image(),
                  request.start().attempt(),
                  request.start().target(),
                  () -> features.recursiveReadOnly(handler(pod))),
              config ->
                  runtime.createContainer(
                      request.sandbox().id(),
                      config,
                      sandboxes.of(pod, request.sandbox().attempt())));
    } catch (ContainerConfigException | IOException unusable) {
      throw failed(pod, name, "CreateContainerConfigError", unusable.getMessage());
    } catch (CriException failure) {
      throw failed(pod, name, "CreateContainerError", failure.getMessage());
    }
    events.normal(pod, name, "Created", "Created container: " + name);
    try {
      runtime.startContainer(id);
    } catch (CriException failure) {
      throw failed(pod, name, "RunContainerError", failure.getMessage());
    }
    events.normal(pod, name, "Started", "Started container " + name);
    LOG.info("pod={} container={} event=started id={}", name(pod), name, id);
    return id;
  }

  /**
   * Aborts the current operation if the thread was interrupted because the pod is terminating.
   *
   * @throws CriException if the calling thread was interrupted
   */
  static void checkInterrupted(String doing) {
    if (Thread.currentThread().isInterrupted()) {
      throw new CriException(CriException.Reason.UNAVAILABLE, "interrupted while " + doing);
    }
  }

  private StartFailure failed(Pod pod, String name, String reason, @Nullable String why) {
    checkInterrupted("starting " + name);
    String message = withoutId(why);
    events.warning(pod, name, "Failed", "Error: " + message);
    return new StartFailure(reason, message);
  }

  /**
   * Strips IDs, which differ on each attempt and would make a repeated failure look like a new one.
   */
  static String withoutId(@Nullable String message) {
    return String.valueOf(message).replaceAll("(container|sandbox) \"[0-9a-f]{64}\"", "$1");
  }

  /**
   * Applies the pod's current resources to a running container. The pod cgroup's limits are lifted
   * first and set again after the container is updated.
   */
  void resize(Pod pod, Container container, ContainerRun run) {
    String cgroup = sandboxes.cgroupParent(pod);
    try {
      cgroups.make(cgroup, PodResources.ofPod(pod.getSpec()).withoutLimits());
      try {
        runtime.updateContainerResources(run.id(), containers.resources(pod, container));
      } finally {
        cgroups.make(cgroup, PodResources.ofPod(pod.getSpec()));
      }
    } catch (IOException refused) {
      throw new UncheckedIOException("cannot change " + cgroup + ": " + refused, refused);
    }
    events.normal(pod, run.name(), "Resized", "Resized container " + run.name());
    LOG.info("pod={} container={} event=resized", name(pod), run.name());
  }

  /** Removes a stopped pod's containers, sandboxes and cgroup. */
  void removeFromEngine(Pod pod, PodRuns runs) {
    runs.containers().forEach(run -> runtime.removeContainer(run.id()));
    runs.sandboxes().forEach(sandbox -> runtime.removePodSandbox(sandbox.id()));
    try {
      for (PodResources.Qos qos : PodResources.Qos.values()) {
        cgroups.remove(sandboxes.cgroupParent(qos, pod.getMetadata().getUid()));
      }
    } catch (IOException busy) {
      LOG.warn("pod={} event=cgroup-not-removed error={}", name(pod), busy.toString());
    }
  }

  /** Removes all but the two newest instances of each container, and unused sandboxes. */
  void collect(PodRuns runs) {
    SandboxRun newest = runs.newestSandbox();
    List<ContainerRun> kept = new ArrayList<>();
    runs.containers().stream()
        .map(ContainerRun::name)
        .distinct()
        .forEach(name -> kept.addAll(runs.runsOf(name).stream().limit(2).toList()));
    for (ContainerRun run : runs.containers()) {
      if (!kept.contains(run) && !run.running()) {
        runtime.removeContainer(run.id());
      }
    }
    for (SandboxRun sandbox : runs.sandboxes()) {
      boolean inUse =
          sandbox.equals(newest)
              || sandbox.ready()
              || kept.stream().anyMatch(run -> run.sandboxId().equals(sandbox.id()));
      if (!inUse) {
        runtime.removePodSandbox(sandbox.id());
      }
    }
  }

  static String name(Pod pod) {
    return pod.getMetadata().getNamespace() + "/" + pod.getMetadata().getName();
  }
}
