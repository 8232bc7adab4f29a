package kontiki.node.kubelet.plan;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateBuilder;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.VolumeMountStatus;
import io.fabric8.kubernetes.api.model.VolumeMountStatusBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.IntPredicate;
import kontiki.orchestrator.api.value.GoDuration;
import kontiki.orchestrator.client.Timestamps;
import org.jspecify.annotations.Nullable;

/** Builds a pod's {@code containerStatuses}, with the same reasons as the upstream kubelet. */
final class ContainerStatusGenerator {
  static final String CREATING = "ContainerCreating";
  static final String INITIALIZING = "PodInitializing";
  static final String CRASH_LOOP = "CrashLoopBackOff";

  private final PodStatusInputs inputs;
  private final String runtime;

  /** Creates a generator. The runtime name prefixes each container ID: {@code containerd://...}. */
  ContainerStatusGenerator(PodStatusInputs inputs, String runtime) {
    this.inputs = inputs;
    this.runtime = runtime;
  }

  /** Returns a regular or sidecar container's status. */
  ContainerStatus ofMain(Container container) {
    ContainerInstance run = inputs.runs().newest(container.getName());
    boolean started = run != null && run.running() && inputs.probeResults().started(run.id());
    boolean ready =
        run != null
            && run.running()
            && inputs.probeResults().ready(run.id())
            && !inputs.runs().isReset(run);
    return status(container, run, code -> restarts(container, code), started, ready);
  }

  ContainerStatus ofInit(Container init) {
    if (PodSpecContainers.isSidecar(init)) {
      return ofMain(init);
    }
    ContainerInstance run = inputs.runs().newest(init.getName());
    boolean ready = run != null && run.succeeded() && !inputs.runs().isReset(run);
    return status(
        init, run, code -> code != 0 && restarts(init, code), run != null && run.running(), ready);
  }

  /** Returns the status of an ephemeral container, which is never ready. */
  ContainerStatus ofEphemeral(Container container) {
    return status(container, inputs.runs().newest(container.getName()), _ -> false, null, false);
  }

  private boolean restarts(Container container, int exitCode) {
    return RestartRules.restarts(inputs.pod().getSpec(), container, exitCode);
  }

  private ContainerStatus status(
      Container container,
      @Nullable ContainerInstance run,
      IntPredicate restarts,
      @Nullable Boolean started,
      boolean ready) {
    String name = container.getName();
    String defaultReason =
        inputs.pod().getSpec().getInitContainers().isEmpty() ? CREATING : INITIALIZING;
    ContainerStatusBuilder status =
        new ContainerStatusBuilder()
            .withName(name)
            .withImage(
                run == null || run.source().image().isEmpty()
                    ? container.getImage()
                    : run.source().image())
            .withImageID(run == null ? "" : run.source().imageId())
            .withRestartCount(run == null ? 0 : run.attempt())
            .withStarted(started)
            .withReady(ready)
            .withVolumeMounts(container.getVolumeMounts().stream().map(this::mountStatus).toList())
            .withLastState(new ContainerState());
    if (run != null) {
      status.withUser(run.user()).withContainerID(runtime + "://" + run.id());
      ContainerInstance previous = previous(run);
      if (previous != null) {
        status.withLastState(terminated(previous));
      }
    }
    if (run != null && run.exited() && isWaiting(run, restarts)) {
      return status
          .withLastState(terminated(run))
          .withState(
              waiting(name, inputs.runs().isReset(run) ? "RestartingAllContainers" : defaultReason))
          .build();
    }
    return status.withState(state(name, run, defaultReason)).build();
  }

  private VolumeMountStatus mountStatus(VolumeMount mount) {
    var status =
        new VolumeMountStatusBuilder()
            .withName(mount.getName())
            .withMountPath(mount.getMountPath());
    if (Boolean.TRUE.equals(mount.getReadOnly())) {
      boolean recursive =
          "Enabled".equals(mount.getRecursiveReadOnly())
              || ("IfPossible".equals(mount.getRecursiveReadOnly())
                  && inputs.node().recursiveReadOnly().getAsBoolean());
      status.withReadOnly(true).withRecursiveReadOnly(recursive ? "Enabled" : "Disabled");
    }
    return status.build();
  }

  /** Returns whether an exited container will run again, and something keeps it from starting. */
  private boolean isWaiting(ContainerInstance run, IntPredicate restarts) {
    boolean held =
        inputs.backingOff().containsKey(run.name()) || inputs.waiting().containsKey(run.name());
    SandboxInstance sandbox = inputs.runs().newestSandbox();
    // A pod that never restarts gets no second sandbox.
    boolean canRun =
        !RestartRules.neverRestarts(inputs.pod().getSpec()) || (sandbox != null && sandbox.ready());
    boolean restarting = canRun && inputs.runs().restarting().contains(run.id());
    return !inputs.stopping()
        && (restarting || inputs.runs().isReset(run) || (held && restarts.test(run.exit().code())));
  }

  private ContainerState state(String name, @Nullable ContainerInstance run, String defaultReason) {
    if (run == null) {
      return waiting(name, defaultReason);
    }
    return switch (run.state()) {
      case RUNNING ->
          new ContainerStateBuilder()
              .withNewRunning()
              .withStartedAt(time(run.times().startedAt()))
              .endRunning()
              .build();
      case EXITED -> terminated(run);
      case CREATED, UNKNOWN -> waiting(name, CREATING);
    };
  }

  private ContainerState waiting(String name, String defaultReason) {
    Duration backOff = inputs.backingOff().get(name);
    PodStatusInputs.StatusReason waiting = inputs.stopping() ? null : inputs.waiting().get(name);
    String reason = defaultReason;
    String message = null;
    if (backOff != null) {
      reason = CRASH_LOOP;
      message =
          "back-off %s restarting failed container=%s pod=%s_%s(%s)"
              .formatted(
                  GoDuration.format(backOff.toNanos()),
                  name,
                  inputs.pod().getMetadata().getName(),
                  inputs.pod().getMetadata().getNamespace(),
                  inputs.pod().getMetadata().getUid());
    } else if (waiting != null) {
      reason = waiting.reason();
      message = waiting.message().isEmpty() ? null : waiting.message();
    }
    return new ContainerStateBuilder()
        .withNewWaiting()
        .withReason(reason)
        .withMessage(message)
        .endWaiting()
        .build();
  }

  private ContainerState terminated(ContainerInstance run) {
    String terminationMessage = inputs.terminationMessages().getOrDefault(run.id(), "");
    String message = terminationMessage.isEmpty() ? runtimeMessage(run) : terminationMessage;
    String reason = run.exit().reason();
    if (reason.isEmpty()) {
      reason = run.exit().code() == 0 ? "Completed" : "Error";
    }
    return new ContainerStateBuilder()
        .withNewTerminated()
        .withContainerID(runtime + "://" + run.id())
        .withExitCode(run.exit().code())
        .withReason(reason)
        .withMessage(message.isEmpty() ? null : message)
        .withStartedAt(time(Objects.requireNonNullElse(run.times().startedAt(), Instant.EPOCH)))
        .withFinishedAt(time(run.times().finishedAt()))
        .endTerminated()
        .build();
  }

  private String runtimeMessage(ContainerInstance run) {
    Container container =
        run.exit().message().isEmpty()
            ? null
            : PodSpecContainers.named(inputs.pod().getSpec(), run.name());
    return container == null
        ? run.exit().message()
        : StartErrorRedactor.redact(run.exit().message(), container);
  }

  private @Nullable ContainerInstance previous(ContainerInstance run) {
    List<ContainerInstance> runs = inputs.runs().instancesOf(run.name());
    return runs.stream()
        .filter(other -> other.attempt() < run.attempt() && other.exited())
        .findFirst()
        .orElse(null);
  }

  /** Formats a time for the API. Returns null for null, which omits the field. */
  private static @Nullable String time(@Nullable Instant time) {
    return time == null ? null : Timestamps.format(time);
  }
}
