package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import kontiki.node.cri.pb.Image;
import kontiki.node.kubelet.plan.CrashLoopBackoff;
import kontiki.node.kubelet.plan.PodActions;
import kontiki.node.kubelet.plan.PodSpecContainers;
import kontiki.node.kubelet.plan.PodStatusInputs;
import kontiki.node.kubelet.plan.SandboxInstance;
import kontiki.node.kubelet.probe.ProbeAndHookRunner;
import kontiki.node.kubelet.runtime.DownwardApiResolver;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.node.kubelet.volume.VolumeException;
import kontiki.node.kubelet.volume.VolumeManager;
import org.jspecify.annotations.Nullable;

/**
 * Starts the containers of one pod, and tracks their waiting reasons and restart backoff. Used only
 * by the pod worker thread.
 */
final class ContainerStarter implements AutoCloseable {
  /** The context for starting containers, with the host paths of prepared volumes by name. */
  record StartContext(
      Pod pod,
      SandboxInstance sandbox,
      String podIp,
      DownwardApiResolver fields,
      Map<String, Path> volumes) {}

  private record StartedContainer(String name, String id) {}

  private static final String CREATE_CONTAINER_ERROR = "CreateContainerError";

  /** What all pods share. Each is thread-safe. */
  record Services(
      KubeletConfig config,
      PodRuntimeManager runtime,
      ContainerLifecycle lifecycle,
      ImagePullManager pulls,
      VolumeManager volumes,
      PodEventSink events) {}

  private final Services services;
  private final Runnable wake;
  private final Map<String, PodStatusInputs.StatusReason> waiting = new LinkedHashMap<>();
  private final Map<String, CrashLoopBackoff> crashLoops = new LinkedHashMap<>();
  private final Set<String> failed = new HashSet<>();
  private final PodTaskRunner<StartedContainer> hooks;

  /** The IDs of containers whose postStart hook has not succeeded, cancelled ones included. */
  private final Set<String> awaitingHookIds = new HashSet<>();

  /**
   * Creates a starter.
   *
   * @param wake called when a pull or a postStart hook has finished
   */
  ContainerStarter(Services services, Runnable wake) {
    this.services = services;
    this.wake = wake;
    this.hooks = new PodTaskRunner<>(wake);
  }

  /** Returns the IDs of running containers that count as started only once postStart succeeds. */
  Set<String> awaitingHook() {
    return Set.copyOf(awaitingHookIds);
  }

  /**
   * Processes finished postStart hooks. Call this before reading the runtime state.
   *
   * @return the names of the containers that were stopped because their hook failed
   */
  Set<String> removeFinishedHooks() {
    Set<String> names = new HashSet<>();
    hooks
        .removeFinished()
        .forEach((started, hook) -> {
          awaitingHookIds.remove(started.id);
          if (hook.state() == Future.State.FAILED) {
            names.add(started.name);
            String message = String.valueOf(hook.exceptionNow().getMessage());
            waiting.put(
                started.name, new PodStatusInputs.StatusReason("PostStartHookError", message));
          }
        });
    return names;
  }

  /** Returns whether a postStart hook is running. No other container starts until it finishes. */
  boolean hookRunning() {
    return !hooks.pending().isEmpty();
  }

  /** Cancels the postStart hooks, which a stopping pod does not wait for. */
  void cancelHooks() {
    hooks.cancel();
  }

  @Override
  public void close() {
    hooks.close();
  }

  /** Returns the waiting reasons of containers that could not be started, by name. */
  Map<String, PodStatusInputs.StatusReason> waiting() {
    return Map.copyOf(waiting);
  }

  Map<String, CrashLoopBackoff> crashLoops() {
    return Map.copyOf(crashLoops);
  }

  /** Returns the containers that failed to start in the last call. */
  Set<String> failed() {
    return Set.copyOf(failed);
  }

  /** Clears the waiting reasons of containers that now wait only for their backoff. */
  void markBackingOff(Set<String> names) {
    names.forEach(waiting::remove);
  }

  /**
   * Attempts every start, so that one failure does not block the others. Returns whether any
   * container started.
   *
   * @throws PodRuntimeManager.StartFailure the first failure
   */
  boolean start(PodActions actions, StartContext context) {
    failed.clear();
    boolean started = false;
    PodRuntimeManager.StartFailure firstFailure = null;
    for (PodActions.Start start : actions.starts()) {
      try {
        started |= !hookRunning() && start(start, actions, context);
      } catch (PodRuntimeManager.StartFailure failure) {
        failed.add(start.name());
        firstFailure = firstFailure == null ? failure : firstFailure;
      }
    }
    if (firstFailure != null) {
      throw firstFailure;
    }
    return started;
  }

  /** Starts a container if its image is present, and returns whether it started. */
  private boolean start(PodActions.Start start, PodActions actions, StartContext context) {
    Container container = PodSpecContainers.named(context.pod.getSpec(), start.name());
    if (container == null) {
      return false;
    }
    Image image =
        imageIfPresent(
            start, services.pulls().ensure(context.pod, container, start.attempt(), wake));
    Map<String, Path> volumes = image == null ? null : withImageVolumes(container, start, context);
    if (image == null || volumes == null) {
      return false;
    }
    Optional<PodStatusInputs.StatusReason> inspected =
        new ImageInspector(services.runtime().runtime(), services.volumes().images())
            .inspect(context.pod, image);
    if (inspected.isPresent()) {
      waiting.put(start.name(), inspected.get());
      return false;
    }
    StartContext complete =
        new StartContext(context.pod, context.sandbox, context.podIp, context.fields, volumes);
    start(container, start, image, actions, complete);
    return true;
  }

  /** Returns the image if present, or updates the container's waiting reason and returns null. */
  private @Nullable Image imageIfPresent(PodActions.Start start, ImagePullManager.State state) {
    return switch (state) {
      case ImagePullManager.State.Pulling _ -> {
        waiting.remove(start.name());
        yield null;
      }
      case ImagePullManager.State.Absent absent -> {
        waiting.put(
            start.name(), new PodStatusInputs.StatusReason(absent.reason(), absent.message()));
        yield null;
      }
      case ImagePullManager.State.Present present -> present.image();
    };
  }

  /** Returns the pod's volumes and the container's image volumes; null if an image is missing. */
  private @Nullable Map<String, Path> withImageVolumes(
      Container container, PodActions.Start start, StartContext context) {
    Map<String, Path> volumes = new LinkedHashMap<>(context.volumes);
    for (Volume volume : context.pod.getSpec().getVolumes()) {
      boolean mounted =
          volume.getImage() != null
              && container.getVolumeMounts().stream()
                  .anyMatch(mount -> mount.getName().equals(volume.getName()));
      if (mounted) {
        Image image =
            imageIfPresent(
                start,
                services.pulls().ensure(context.pod, volume.getImage(), start.attempt(), wake));
        if (image == null) {
          return null;
        }
        volumes.put(volume.getName(), mountImageVolume(context.pod, container, volume, image));
      }
    }
    return volumes;
  }

  private Path mountImageVolume(Pod pod, Container container, Volume volume, Image image) {
    try {
      return services.volumes().images().mount(pod, volume.getName(), image);
    } catch (VolumeException unusable) {
      String message = String.valueOf(unusable.getMessage());
      services.events().warning(pod, container.getName(), "Failed", "Error: " + message);
      waiting.put(
          container.getName(), new PodStatusInputs.StatusReason(CREATE_CONTAINER_ERROR, message));
      throw new PodRuntimeManager.StartFailure(CREATE_CONTAINER_ERROR, message);
    }
  }

  private void start(
      Container container,
      PodActions.Start start,
      Image image,
      PodActions actions,
      StartContext context) {
    try {
      String id =
          services
              .runtime()
              .start(
                  context.pod,
                  new PodRuntimeManager.StartRequest(
                      container, start, context.sandbox, image, context.fields, context.volumes));
      waiting.remove(start.name());
      if (container.getLifecycle() != null && container.getLifecycle().getPostStart() != null) {
        ProbeAndHookRunner.Target target =
            new ProbeAndHookRunner.Target(container, id, context.podIp);
        awaitingHookIds.add(id);
        hooks.start(
            new StartedContainer(start.name(), id),
            () -> services.lifecycle().postStart(context.pod, target));
      }
    } catch (PodRuntimeManager.StartFailure failure) {
      waiting.put(
          start.name(),
          new PodStatusInputs.StatusReason(failure.reason(), String.valueOf(failure.getMessage())));
      throw failure;
    } finally {
      CrashLoopBackoff backoff = actions.crashLoops().get(start.name());
      if (backoff == null) {
        crashLoops.remove(start.name());
      } else {
        crashLoops.put(
            start.name(), backoff.atMost(services.config().settings().pods().maxRestartDelay()));
      }
    }
  }
}
