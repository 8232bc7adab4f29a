package kontiki.node.kubelet.plan;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Probe;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Computes the actions that move a pod toward its spec, following the Pod lifecycle and sidecar
 * (KEP-753) documents.
 *
 * <ul>
 *   <li>If there is no ready sandbox, one is created, unless nothing would run in it.
 *   <li>Init containers run in order, each until it succeeds; a sidecar (an init container with
 *       restart policy Always) only has to have started. A new sandbox runs them all again.
 *   <li>Exited containers restart according to {@link RestartRules}, with exponential backoff, or
 *       immediately if the image changed.
 *   <li>A container whose image changed, or whose startup or liveness probe failed, is stopped; the
 *       next sync restarts it, even if it exits with 0. Only a failed probe heeds the policy Never.
 *   <li>An ephemeral container (KEP-277) starts once, independently of the others, as soon as its
 *       target is running. It does not keep the pod alive.
 *   <li>When no container will run again, the pod is stopped.
 * </ul>
 */
public final class PodActionPlanner {
  /**
   * The inputs for computing the actions.
   *
   * @param keptAfterExit whether the sandbox keeps running when no container will run again
   */
  public record Input(
      PodSpec spec,
      boolean keptAfterExit,
      PodRuntimeState runs,
      ProbeResults probeResults,
      Map<String, CrashLoopBackoff> crashLoops,
      Instant now) {}

  private final Input input;
  private final List<PodActions.Kill> kills = new ArrayList<>();
  private final List<PodActions.Start> starts = new ArrayList<>();
  private final Map<String, CrashLoopBackoff> crashLoops;
  private final Map<String, Duration> backingOff = new LinkedHashMap<>();
  private @Nullable Instant requeueAt;

  private PodActionPlanner(Input input) {
    this.input = input;
    this.crashLoops = new LinkedHashMap<>(input.crashLoops);
  }

  /** Computes the next actions. */
  public static PodActions decide(Input input) {
    return new PodActionPlanner(input).decide();
  }

  private PodActions decide() {
    SandboxInstance sandbox = input.runs.newestSandbox();
    if (sandbox == null || !isUsable(sandbox)) {
      return withoutSandbox(sandbox);
    }
    planEphemeralContainers(sandbox);
    for (ContainerInstance run : input.runs.resetting()) {
      kills.add(
          new PodActions.Kill(
              run.id(),
              run.name(),
              "Stopping container " + run.name() + " to restart all containers",
              0L));
    }
    if (!kills.isEmpty()) {
      return actions(false, null);
    }
    boolean initialized =
        input.spec.getContainers().stream()
            .anyMatch(container -> input.runs.newestIn(sandbox.id(), container.getName()) != null);
    for (Container init : input.spec.getInitContainers()) {
      InitResult step =
          PodSpecContainers.isSidecar(init)
              ? planSidecar(init, sandbox, initialized)
              : planInitContainer(init, sandbox, initialized);
      switch (step) {
        case PASSED -> {}
        case WAITS -> {
          return actions(false, null);
        }
        case FAILED -> {
          return stopOnly();
        }
      }
    }
    boolean allFinished = true;
    for (Container container : input.spec.getContainers()) {
      allFinished &= planContainer(container);
    }
    return allFinished && !input.keptAfterExit ? stopOnly() : actions(false, null);
  }

  private enum InitResult {
    PASSED,
    WAITS,
    FAILED
  }

  /**
   * Returns whether containers can run in the sandbox. A sandbox cannot switch to or from the host
   * network.
   */
  private boolean isUsable(SandboxInstance sandbox) {
    boolean hostNetwork = Boolean.TRUE.equals(input.spec.getHostNetwork());
    return sandbox.ready()
        && sandbox.hostNetwork() == hostNetwork
        && (hostNetwork || !sandbox.ips().isEmpty());
  }

  private PodActions withoutSandbox(@Nullable SandboxInstance oldSandbox) {
    boolean neverRestarts = RestartRules.neverRestarts(input.spec);
    boolean initFailed =
        input.spec.getInitContainers().stream()
            .anyMatch(init -> failsPod(init, input.runs.newest(init.getName())));
    boolean ranBefore = oldSandbox != null && !input.runs.containers().isEmpty();
    boolean wanted =
        input.spec.getContainers().stream()
            .anyMatch(container -> shouldRun(container, input.runs.newest(container.getName())));
    if (!wanted || initFailed || neverRestarts && ranBefore) {
      return stopOnly();
    }
    int attempt = oldSandbox == null ? 0 : oldSandbox.attempt() + 1;
    return actions(!input.runs.isStopped(), attempt);
  }

  private void planEphemeralContainers(SandboxInstance sandbox) {
    for (Container container : PodSpecContainers.ephemeral(input.spec)) {
      String target = PodSpecContainers.target(input.spec, container.getName());
      ContainerInstance targetInstance =
          target == null ? null : input.runs.newestIn(sandbox.id(), target);
      if (input.runs.newest(container.getName()) == null
          && (target == null || targetInstance != null && targetInstance.running())) {
        starts.add(
            new PodActions.Start(
                container.getName(), 0, targetInstance == null ? null : targetInstance.id()));
      }
    }
  }

  private InitResult planInitContainer(
      Container init, SandboxInstance sandbox, boolean initialized) {
    if (initialized) {
      return InitResult.PASSED;
    }
    ContainerInstance run = input.runs.newestIn(sandbox.id(), init.getName());
    if (run != null && run.running()) {
      return InitResult.WAITS;
    }
    if (run != null && run.succeeded()) {
      return InitResult.PASSED;
    }
    if (failsPod(init, run)) {
      return InitResult.FAILED;
    }
    planStart(init, run);
    return InitResult.WAITS;
  }

  private InitResult planSidecar(Container sidecar, SandboxInstance sandbox, boolean initialized) {
    ContainerInstance run = input.runs.newestIn(sandbox.id(), sidecar.getName());
    boolean up = false;
    if (run == null || !run.running()) {
      planStart(sidecar, run);
    } else if (!killIfNeeded(sidecar, run, true)) {
      up = input.probeResults.started(run.id());
    }
    return up || initialized ? InitResult.PASSED : InitResult.WAITS;
  }

  /** Plans a regular container and returns whether it will never run again. */
  private boolean planContainer(Container container) {
    ContainerInstance run = input.runs.newest(container.getName());
    if (run != null && run.running()) {
      boolean restarts = RestartRules.policy(input.spec, container) != RestartPolicy.NEVER;
      killIfNeeded(container, run, restarts);
      return false;
    }
    if (!shouldRun(container, run)) {
      return true;
    }
    planStart(container, run);
    return false;
  }

  private boolean killIfNeeded(Container container, ContainerInstance run, boolean restarts) {
    String name = container.getName();
    if (!run.source().specHash().equals(ContainerSpecHash.of(container))) {
      kills.add(
          new PodActions.Kill(
              run.id(),
              name,
              "Container " + name + " definition changed, will be restarted",
              null,
              true));
      return true;
    }
    String probe = input.probeResults.failed().get(run.id());
    if (probe == null) {
      return false;
    }
    kills.add(
        new PodActions.Kill(
            run.id(),
            name,
            "Container %s failed %s probe%s"
                .formatted(name, probe, restarts ? ", will be restarted" : ""),
            gracePeriodOf(
                probe.equals("startup")
                    ? container.getStartupProbe()
                    : container.getLivenessProbe()),
            restarts));
    return true;
  }

  private static @Nullable Long gracePeriodOf(@Nullable Probe probe) {
    return probe == null ? null : probe.getTerminationGracePeriodSeconds();
  }

  private boolean failsPod(Container init, @Nullable ContainerInstance run) {
    return run != null
        && run.exited()
        && !input.runs.isReset(run)
        && RestartRules.failsPod(input.spec, init, run.exit().code());
  }

  private boolean shouldRun(Container container, @Nullable ContainerInstance newest) {
    if (newest == null
        || !newest.exited()
        || input.runs.isReset(newest)
        || input.runs.restarting().contains(newest.id())) {
      return true;
    }
    return RestartRules.restarts(input.spec, container, newest.exit().code());
  }

  private void planStart(Container container, @Nullable ContainerInstance inSandbox) {
    String name = container.getName();
    ContainerInstance newest = input.runs.newest(name);
    // A container that crashes its sandbox backs off like any other.
    ContainerInstance previous =
        inSandbox == null && newest != null && !newest.succeeded() ? newest : inSandbox;
    if (newest != null && input.runs.isReset(newest)) {
      // Only a container that can have caused the restart of all backs off.
      previous = RestartRules.restartsAll(container, newest.exit().code()) ? newest : null;
    }
    if (previous != null && !previous.source().specHash().equals(ContainerSpecHash.of(container))) {
      // A changed spec resets the backoff.
      crashLoops.remove(name);
    } else if (previous != null && previous.exited()) {
      CrashLoopBackoff backoff = crashLoops.get(name);
      Instant restartAt = CrashLoopBackoff.earliestRestart(backoff, previous.exitTime());
      if (backoff != null && CrashLoopBackoff.mustWait(restartAt, input.now)) {
        backingOff.put(name, backoff.delay());
        if (requeueAt == null || restartAt.isBefore(requeueAt)) {
          requeueAt = restartAt;
        }
        return;
      }
      crashLoops.put(name, CrashLoopBackoff.next(backoff, previous.exitTime(), input.now));
    }
    starts.add(new PodActions.Start(name, newest == null ? 0 : newest.attempt() + 1));
  }

  private PodActions stopOnly() {
    return new PodActions(
        !input.runs.isStopped(), null, List.of(), List.of(), crashLoops, Map.of(), null);
  }

  private PodActions actions(boolean stopPod, @Nullable Integer sandboxAttempt) {
    return new PodActions(
        stopPod, sandboxAttempt, kills, starts, crashLoops, backingOff, requeueAt);
  }
}
