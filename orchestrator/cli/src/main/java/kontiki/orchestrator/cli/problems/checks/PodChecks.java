package kontiki.orchestrator.cli.problems.checks;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Checks pods and their containers. A pod that is not ready gets only its most specific problem.
 */
final class PodChecks {
  /** How long an OOM kill or an eviction is reported after the workload has recovered. */
  private static final Duration RECENT = Duration.ofHours(1);

  /** The kubelet resets the restart backoff of a container that has run this long. */
  private static final Duration STABLE_RUN = Duration.ofMinutes(10);

  private static final Set<String> NORMAL_WAITING =
      Set.of("", "ContainerCreating", "PodInitializing");

  private final SnapshotIndex index;

  /** A container's spec and status. */
  private record Container(ObjectView pod, ObjectView spec, ObjectView status, boolean init) {
    String title() {
      return (init ? "init container " : "container ") + status.text("name");
    }

    ObjectView state(String name) {
      return status.at("state", name);
    }

    ObjectView lastExit() {
      return state("terminated").exists()
          ? state("terminated")
          : status.at("lastState", "terminated");
    }

    Problem.LogSource log(boolean previous) {
      return new Problem.LogSource(pod.namespace(), pod.name(), status.text("name"), previous);
    }

    Problem.LogSource lastExitLog() {
      return log(!state("terminated").exists());
    }

    String describeExit() {
      ObjectView exit = lastExit();
      if (exit.text("reason").equals("OOMKilled")) {
        String limit = spec.text("resources", "limits", "memory");
        return title()
            + " ran out of memory ("
            + (limit.isEmpty() ? "no limit" : "limit " + limit)
            + ")";
      }
      String message = exit.text("message").strip();
      return title()
          + " exited with code "
          + exit.number("exitCode")
          + (message.isEmpty() ? "" : " (" + message + ")");
    }
  }

  PodChecks(SnapshotIndex index) {
    this.index = index;
  }

  List<Problem> run() {
    return index.ofKind("Pod").stream()
        .filter(pod -> !pod.isTerminating())
        .flatMap(pod -> check(pod).stream())
        .toList();
  }

  private List<Problem> check(ObjectView pod) {
    String phase = pod.text("status", "phase");
    if (phase.equals("Succeeded")) {
      return List.of();
    }
    if (phase.equals("Failed")) {
      return failed(pod).stream().toList();
    }
    List<Problem> found =
        containers(pod).stream()
            .flatMap(one -> crashLoop(one).or(() -> waiting(one)).or(() -> oomKill(one)).stream())
            .toList();
    return found.isEmpty() ? unschedulable(pod).or(() -> notReady(pod)).stream().toList() : found;
  }

  private static List<Container> containers(ObjectView pod) {
    List<Container> all = new ArrayList<>();
    for (boolean init : List.of(true, false)) {
      List<ObjectView> specs = pod.list("spec", init ? "initContainers" : "containers");
      for (ObjectView status :
          pod.list("status", init ? "initContainerStatuses" : "containerStatuses")) {
        ObjectView spec =
            specs.stream()
                .filter(one -> one.text("name").equals(status.text("name")))
                .findFirst()
                .orElse(ObjectView.EMPTY);
        all.add(new Container(pod, spec, status, init));
      }
    }
    return all;
  }

  private static Optional<Container> failedContainer(ObjectView pod) {
    return containers(pod).stream()
        .filter(one -> one.lastExit().number("exitCode") != 0)
        .findFirst();
  }

  /** Adds the exit code and the log of the container that made a pod fail. */
  static Problem withFailureOf(ObjectView pod, Function<String, Problem> problem) {
    Optional<Container> container = failedContainer(pod);
    String message = pod.at("status").explanation();
    return problem
        .apply(
            message.isEmpty()
                ? container.map(Container::describeExit).orElse("the pod failed")
                : message)
        .withLog(container.map(Container::lastExitLog).orElse(null));
  }

  /** A Job reports its own failure, and other controllers replace a failed pod. */
  private Optional<Problem> failed(ObjectView pod) {
    Instant since =
        Objects.requireNonNullElse(pod.condition("Ready", "False").transition(), pod.created());
    ObjectView owner = pod.ownerReference();
    if (owner.text("kind").equals("Job") || (owner.exists() && index.isOlder(since, RECENT))) {
      return Optional.empty();
    }
    return Optional.of(
        withFailureOf(pod, cause -> index.problem("KubePodFailed", pod, cause))
            .withReason(pod.text("status", "reason"))
            .withSince(since));
  }

  private Optional<Problem> crashLoop(Container container) {
    if (!container.state("waiting").text("reason").equals("CrashLoopBackOff")
        && !isBetweenBackoffs(container)) {
      return Optional.empty();
    }
    long restarts = container.status().number("restartCount");
    String cause =
        container.describeExit()
            + " and has restarted "
            + (restarts == 1 ? "once" : restarts + " times");
    return Optional.of(
        index
            .problem("KubePodCrashLooping", container.pod(), cause)
            .critical()
            .withReason(container.lastExit().text("reason"))
            .withLog(container.lastExitLog()));
  }

  /**
   * A crash-looping container is also seen while it runs or has just exited. It counts as recovered
   * once it has run clearly longer than the last time.
   */
  private boolean isBetweenBackoffs(Container container) {
    ObjectView exit = container.lastExit();
    Instant started = exit.time("startedAt");
    Instant finished = exit.time("finishedAt");
    if (container.status().number("restartCount") < 2 || started == null || finished == null) {
      return false;
    }
    Duration lastRun = Duration.between(started, finished);
    if (lastRun.compareTo(STABLE_RUN) >= 0) {
      return false;
    }
    if (container.state("terminated").exists()) {
      boolean alwaysRestarts =
          (container.init() ? container.spec() : container.pod().at("spec"))
              .text("restartPolicy")
              .equals("Always");
      return alwaysRestarts || exit.number("exitCode") != 0;
    }
    Instant running = container.state("running").time("startedAt");
    return running != null && !index.isOlder(running, lastRun.multipliedBy(2).plusSeconds(10));
  }

  private Optional<Problem> waiting(Container container) {
    ObjectView waiting = container.state("waiting");
    String reason = waiting.text("reason");
    if (NORMAL_WAITING.contains(reason)) {
      return Optional.empty();
    }
    // The kubelet alternates between these two reasons.
    boolean pull = reason.equals("ErrImagePull") || reason.equals("ImagePullBackOff");
    String what = pull ? " cannot pull image " + container.spec().text("image") : " cannot start";
    String why = reason.equals("ImagePullBackOff") ? "" : ": " + waiting.explanation();
    if (reason.equals("ImagePullBackOff") && waiting.text("message").contains("\": ")) {
      why = ": " + waiting.text("message").split("\": ", 2)[1];
    }
    return Optional.of(
        index
            .problem("KubeContainerWaiting", container.pod(), container.title() + what + why)
            .critical()
            .withReason(pull ? "ErrImagePull" : reason));
  }

  private Optional<Problem> oomKill(Container container) {
    Instant finished = container.lastExit().time("finishedAt");
    if (!container.lastExit().text("reason").equals("OOMKilled")
        || index.isOlder(finished, RECENT)) {
      return Optional.empty();
    }
    return Optional.of(
        index
            .problem("KubeContainerOOMKilled", container.pod(), container.describeExit())
            .withReason("OOMKilled")
            .withSince(finished)
            .withLog(container.lastExitLog()));
  }

  private Optional<Problem> unschedulable(ObjectView pod) {
    ObjectView condition = pod.condition("PodScheduled", "False");
    return condition.text("reason").equals("Unschedulable")
            && index.isOlder(condition.transition(), SnapshotIndex.SHORT_GRACE_PERIOD)
        ? Optional.of(index.problem("KubePodUnschedulable", pod, condition).critical())
        : Optional.empty();
  }

  private Optional<Problem> notReady(ObjectView pod) {
    ObjectView ready = pod.condition("Ready", "False");
    Instant since = Objects.requireNonNullElse(ready.transition(), pod.created());
    List<Container> containers = containers(pod);
    Optional<Container> running =
        containers.stream()
            .filter(one -> one.state("running").exists() && !one.status().isTrue("ready"))
            .findFirst();
    boolean pending = pod.text("status", "phase").equals("Pending");
    if (pod.condition("Ready", "True").exists()
        || !pod.list("spec", "schedulingGates").isEmpty()
        || (pod.ownerReference().text("kind").equals("Job") && (!pending || running.isPresent()))
        || !index.isOlder(since, gracePeriod(pod, running))) {
      return Optional.empty();
    }
    String node = pod.text("spec", "nodeName");
    String name = "KubePodNotReady";
    String cause;
    if (node.isEmpty()) {
      cause =
          "scheduler " + pod.text("spec", "schedulerName") + " has not assigned the pod to a node";
    } else if (ClusterChecks.isDown(index.find(new ObjectName("Node", "", node)))) {
      return Optional.of(
          index
              .problem(name, pod, "node " + node + " is not ready")
              .withReason("NodeNotReady")
              .withSince(since));
    } else if (running.isPresent()) {
      boolean blocking = running.get().init() && pending;
      cause =
          running.get().title() + (blocking ? " has not finished" : " is running but not ready");
    } else if (pending) {
      name = containers.isEmpty() ? name : "KubeContainerWaiting";
      cause = "node " + node + " has not started the pod's containers";
    } else {
      cause =
          ready.explanation().isEmpty()
              ? "the pod on node " + node + " is not ready"
              : ready.explanation();
    }
    return Optional.of(
        index
            .problem(name, pod, cause)
            .withReason(ready.text("reason"))
            .withSince(since)
            .withLog(running.map(one -> one.log(false)).orElse(null)));
  }

  /** Failing probes are normal during a start, for as long as the container's probes allow. */
  private Duration gracePeriod(ObjectView pod, Optional<Container> running) {
    if (running.isEmpty()) {
      Problem.Warning warning = index.lastWarning(pod);
      boolean failing =
          warning != null
              && warning.count() > 1
              && !warning.reason().equals("FailedScheduling")
              && !index.isOlder(warning.time(), SnapshotIndex.GRACE_PERIOD);
      return failing ? SnapshotIndex.SHORT_GRACE_PERIOD : SnapshotIndex.GRACE_PERIOD;
    }
    ObjectView spec = running.get().spec();
    ObjectView startup =
        running.get().status().isTrue("started") ? ObjectView.EMPTY : spec.at("startupProbe");
    long seconds =
        startup.number("initialDelaySeconds")
            + startup.number("periodSeconds") * startup.number("failureThreshold")
            + spec.number("readinessProbe", "initialDelaySeconds");
    return SnapshotIndex.GRACE_PERIOD.plusSeconds(seconds);
  }
}
