package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Future;
import kontiki.node.cri.pb.Image;
import kontiki.node.kubelet.plan.Containers;
import kontiki.node.kubelet.plan.CrashLoop;
import kontiki.node.kubelet.plan.PodActions;
import kontiki.node.kubelet.plan.SandboxRun;
import kontiki.node.kubelet.plan.StatusFacts;
import kontiki.node.kubelet.probe.Handlers;
import kontiki.node.kubelet.runtime.Fields;
import kontiki.node.kubelet.volume.VolumeException;
import org.jspecify.annotations.Nullable;

/**
 * Starts the containers of one pod, and tracks their waiting reasons and restart backoff. Used only
 * by the pod worker thread.
 */
final class ContainerStarts implements AutoCloseable {
  /**
   * The context in which containers are started.
   *
   * @param volumes the host paths of the prepared volumes, by name
   */
  record Place(
      Pod pod, SandboxRun sandbox, String podIp, Fields fields, Map<String, Path> volumes) {}

  private record Started(String name, String id) {}

  private static final List<Volume> NO_VOLUMES = List.of();
  private static final String NOT_CREATED = "CreateContainerError";

  private final PodTools tools;
  private final Runnable wake;
  private final Map<String, StatusFacts.Waiting> waiting = new LinkedHashMap<>();
  private final Map<String, CrashLoop> crashLoops = new LinkedHashMap<>();
  private final Set<String> failed = new HashSet<>();
  private final BackgroundTasks<Started> hooks;

  /** The IDs of containers whose postStart hook has not succeeded, cancelled ones included. */
  private final Set<String> hooked = new HashSet<>();

  /**
   * Creates a starter.
   *
   * @param wake called when a pull or a postStart hook has finished
   */
  ContainerStarts(PodTools tools, Runnable wake) {
    this.tools = tools;
    this.wake = wake;
    this.hooks = new BackgroundTasks<>(wake);
  }

  /**
   * Returns the IDs of running containers that do not count as started until their postStart hook
   * succeeds.
   */
  Set<String> awaitingHook() {
    return Set.copyOf(hooked);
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
          hooked.remove(started.id);
          if (hook.state() == Future.State.FAILED) {
            names.add(started.name);
            String why = String.valueOf(hook.exceptionNow().getMessage());
            waiting.put(started.name, new StatusFacts.Waiting("PostStartHookError", why));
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
  Map<String, StatusFacts.Waiting> waiting() {
    return Map.copyOf(waiting);
  }

  Map<String, CrashLoop> crashLoops() {
    return Map.copyOf(crashLoops);
  }

  /** Returns the containers that failed to start in the last call. */
  Set<String> failed() {
    return Set.copyOf(failed);
  }

  /** Clears the waiting reasons of containers that now wait only for their backoff. */
  void backOff(Set<String> names) {
    names.forEach(waiting::remove);
  }

  /**
   * Attempts every start, so that one failure does not block the others. Returns whether any
   * container started.
   *
   * @throws PodExecutor.StartFailure the first failure
   */
  boolean start(PodActions actions, Place place) {
    failed.clear();
    boolean started = false;
    PodExecutor.StartFailure first = null;
    for (PodActions.Start start : actions.starts()) {
      try {
        started |= !hookRunning() && start(start, actions, place);
      } catch (PodExecutor.StartFailure failure) {
        failed.add(start.name());
        first = first == null ? failure : first;
      }
    }
    if (first != null) {
      throw first;
    }
    return started;
  }

  /** Starts a container if its image is present, and returns whether it started. */
  private boolean start(PodActions.Start start, PodActions actions, Place place) {
    Container container = Containers.named(place.pod.getSpec(), start.name());
    if (container == null) {
      return false;
    }
    Image image = present(start, tools.pulls().ensure(place.pod, container, start.attempt(), wake));
    Map<String, Path> volumes = image == null ? null : withImages(container, start, place);
    if (image == null || volumes == null) {
      return false;
    }
    Place complete = new Place(place.pod, place.sandbox, place.podIp, place.fields, volumes);
    start(container, start, image, actions, complete);
    return true;
  }

  /**
   * Returns the image if it is present. Otherwise updates the container's waiting reason and
   * returns null.
   */
  private @Nullable Image present(PodActions.Start start, ImagePulls.State state) {
    return switch (state) {
      case ImagePulls.State.Pulling _ -> {
        waiting.remove(start.name());
        yield null;
      }
      case ImagePulls.State.Absent absent -> {
        waiting.put(start.name(), new StatusFacts.Waiting(absent.reason(), absent.message()));
        yield null;
      }
      case ImagePulls.State.Present present -> present.image();
    };
  }

  /**
   * Returns the pod's volumes plus the image volumes that the container mounts, or null if an image
   * is missing.
   */
  private @Nullable Map<String, Path> withImages(
      Container container, PodActions.Start start, Place place) {
    Map<String, Path> volumes = new LinkedHashMap<>(place.volumes);
    for (Volume volume : Objects.requireNonNullElse(place.pod.getSpec().getVolumes(), NO_VOLUMES)) {
      boolean wanted =
          volume.getImage() != null
              && container.getVolumeMounts().stream()
                  .anyMatch(mount -> mount.getName().equals(volume.getName()));
      if (wanted) {
        Image image =
            present(
                start, tools.pulls().ensure(place.pod, volume.getImage(), start.attempt(), wake));
        if (image == null) {
          return null;
        }
        volumes.put(volume.getName(), shown(place.pod, container, volume, image));
      }
    }
    return volumes;
  }

  private Path shown(Pod pod, Container container, Volume volume, Image image) {
    try {
      return tools.volumes().images().show(pod, volume.getName(), image);
    } catch (VolumeException unusable) {
      String message = String.valueOf(unusable.getMessage());
      tools.events().warning(pod, container.getName(), "Failed", "Error: " + message);
      waiting.put(container.getName(), new StatusFacts.Waiting(NOT_CREATED, message));
      throw new PodExecutor.StartFailure(NOT_CREATED, message);
    }
  }

  private void start(
      Container container, PodActions.Start start, Image image, PodActions actions, Place place) {
    try {
      String id =
          tools
              .executor()
              .start(
                  place.pod,
                  new PodExecutor.StartRequest(
                      container, start, place.sandbox, image, place.fields, place.volumes));
      waiting.remove(start.name());
      if (container.getLifecycle() != null && container.getLifecycle().getPostStart() != null) {
        Handlers.Target target = new Handlers.Target(container, id, place.podIp);
        hooked.add(id);
        hooks.start(
            new Started(start.name(), id), () -> tools.lifecycle().postStart(place.pod, target));
      }
    } catch (PodExecutor.StartFailure failure) {
      waiting.put(
          start.name(),
          new StatusFacts.Waiting(failure.reason(), String.valueOf(failure.getMessage())));
      throw failure;
    } finally {
      CrashLoop loop = actions.crashLoops().get(start.name());
      if (loop == null) {
        crashLoops.remove(start.name());
      } else {
        crashLoops.put(start.name(), loop);
      }
    }
  }
}
