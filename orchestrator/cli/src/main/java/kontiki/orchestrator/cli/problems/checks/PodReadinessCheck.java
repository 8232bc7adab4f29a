package kontiki.orchestrator.cli.problems.checks;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import kontiki.orchestrator.objects.ComposeMetadata;
import org.jspecify.annotations.Nullable;

/** Explains a pod that is not ready, although none of its containers is known to be broken. */
record PodReadinessCheck(
    SnapshotIndex index,
    Findings found,
    ContainerDiagnoser diagnoser,
    DependencyDiagnoser dependencies) {
  private static final String NOT_READY = "KubePodNotReady";

  Optional<Problem> check(ObjectView pod) {
    if (pod.isReady()) {
      return Optional.empty();
    }
    ObjectView ready = pod.condition("Ready", "False");
    Instant since = Objects.requireNonNullElse(ready.transition(), pod.created());
    List<ContainerView> containers = ContainerView.of(pod);
    Optional<ContainerView> running =
        containers.stream()
            .filter(one -> one.state("running").exists() && !one.status().isTrue("ready"))
            .findFirst();
    boolean pending = pod.text("status", "phase").equals("Pending");
    // The Job of a Compose service can be a server, whose health check matters.
    boolean serves =
        running.isPresent()
            && !index
                .owner(pod)
                .text("metadata", "annotations", ComposeMetadata.MIN_READY_SECONDS)
                .isEmpty();
    if (pod.ownerReference().text("kind").equals("Job")
        && !serves
        && (!pending || (running.isPresent() && !dependencies.isBlocked(pod)))) {
      return Optional.empty();
    }
    Optional<Problem> problem;
    if (pod.node().name().isEmpty()) {
      problem = unassigned(pod, since);
    } else if (index.isMissing(pod.node())) {
      problem =
          after(
              since,
              SnapshotIndex.SHORT_GRACE_PERIOD,
              pod,
              index.missing(pod, pod.node(), "but the pod's nodeName names it"));
    } else if (ClusterChecks.isDown(index.find(pod.node()))) {
      Diagnosis diagnosis =
          new Diagnosis("node " + pod.node().name() + " is not ready", "check the node")
              .withKey(pod.node());
      return after(
              since,
              SnapshotIndex.SHORT_GRACE_PERIOD,
              pod,
              ClusterChecks.causedByNode(diagnosis, pod.node()))
          .map(one -> one.withReason("NodeNotReady").withSince(since));
    } else if (running.isPresent()) {
      problem =
          runningButNotReady(running.get(), since)
              .map(one -> one.withLog(running.get().log(false)));
    } else if (pending) {
      problem =
          notStarted(pod, since)
              .map(one ->
                  index.problem(
                      containers.isEmpty() ? NOT_READY : "KubeContainerWaiting", pod, one));
    } else {
      problem =
          ContainerView.failed(pod)
              .filter(_ -> pod.text("spec", "restartPolicy").equals("Never"))
              .flatMap(one ->
                  after(since, SnapshotIndex.SHORT_GRACE_PERIOD, pod, diagnoser.exit(one, false))
                      .map(failed -> failed.withLog(one.lastExitLog())))
              .or(() -> readinessGate(pod, since))
              .or(() ->
                  after(
                      since,
                      SnapshotIndex.GRACE_PERIOD,
                      pod,
                      new Diagnosis(
                              "the pod on node " + pod.node().name() + " is not ready",
                              "check its containers and its node")
                          .withEvidence(ready.explanation())));
    }
    return problem.map(one -> one.withReason(ready.text("reason")).withSince(since));
  }

  private Optional<Problem> after(
      @Nullable Instant since, Duration gracePeriod, ObjectView pod, Diagnosis diagnosis) {
    return index.isOlder(since, gracePeriod)
        ? Optional.of(index.problem(NOT_READY, pod, diagnosis))
        : Optional.empty();
  }

  private Optional<Problem> unassigned(ObjectView pod, Instant since) {
    if (!pod.list("spec", "schedulingGates").isEmpty()) {
      // A queue of batch work holds pods back on purpose, but a service needs its pods now.
      return Set.of("ReplicaSet", "StatefulSet", "DaemonSet")
              .contains(pod.ownerReference().text("kind"))
          ? after(
              since,
              SnapshotIndex.MEDIUM_GRACE_PERIOD,
              pod,
              new Diagnosis(
                  "the scheduling gate %s has not been removed"
                      .formatted(pod.list("spec", "schedulingGates").getFirst().text("name")),
                  "check the gate's controller, or remove the gate"))
          : Optional.empty();
    }
    String scheduler = pod.text("spec", "schedulerName");
    Diagnosis diagnosis =
        new Diagnosis(
                "scheduler " + scheduler + " has not assigned the pod to a node",
                "check schedulerName, and that this scheduler runs")
            .withKey("scheduler", scheduler);
    return scheduler.equals("default-scheduler")
        ? PodReferences.pvcs(pod).stream()
            .filter(pvc -> found.has(pvc, VolumeChecks.PENDING))
            .findFirst()
            .map(pvc ->
                index.problem(
                    NOT_READY,
                    pod,
                    new Diagnosis("the pod waits for PVC " + pvc.name(), "fix the PVC")
                        .causedBy(pvc, VolumeChecks.PENDING)))
            .or(() ->
                after(
                    since,
                    SnapshotIndex.GRACE_PERIOD,
                    pod,
                    diagnosis.causedBy(ClusterChecks.SCHEDULER, "")))
        : after(since, SnapshotIndex.MEDIUM_GRACE_PERIOD, pod, diagnosis);
  }

  private Optional<Problem> readinessGate(ObjectView pod, Instant since) {
    return pod.list("spec", "readinessGates").stream()
        .limit(SnapshotIndex.MAX_LISTED)
        .map(gate -> gate.text("conditionType"))
        .filter(type -> !pod.condition(type, "True").exists())
        .findFirst()
        .flatMap(type ->
            after(
                since,
                pod.condition(type, "False").exists()
                    ? SnapshotIndex.GRACE_PERIOD
                    : SnapshotIndex.MEDIUM_GRACE_PERIOD,
                pod,
                new Diagnosis(
                        "no controller has set the readiness gate " + type + " to True",
                        "check the gate's controller, or remove the gate")
                    .withEvidence(pod.condition(type, "False").explanation())));
  }

  private Optional<Diagnosis> notStarted(ObjectView pod, Instant since) {
    // Volumes are mounted, and the sandbox is created, before this condition is true.
    Instant sandbox = pod.condition("PodReadyToStartContainers", "True").transition();
    List<Problem.Warning> warnings =
        index
            .warnings(pod)
            .filter(one ->
                !one.reason().equals("FailedScheduling")
                    && (sandbox == null || one.time().isAfter(sandbox)))
            .toList();
    String message = warnings.isEmpty() ? "" : warnings.getFirst().message();
    Optional<Diagnosis> missing = diagnoser.missingReference(pod, message);
    boolean failing =
        missing.isPresent() || warnings.stream().mapToLong(Problem.Warning::count).sum() > 1;
    if (!index.isOlder(
        since, failing ? SnapshotIndex.SHORT_GRACE_PERIOD : SnapshotIndex.GRACE_PERIOD)) {
      return Optional.empty();
    }
    Diagnosis diagnosis =
        switch (warnings.isEmpty() ? "" : warnings.getFirst().reason()) {
          case "FailedMount", "FailedAttachVolume", "FailedMapVolume" ->
              new Diagnosis(
                  "a volume cannot be mounted: " + MessageRule.after("\" : ", message),
                  "correct the volume's source, or check its storage and driver");
          case "FailedCreatePodSandBox", "NetworkNotReady" ->
              new Diagnosis(
                  "the node cannot create the pod's sandbox: "
                      + MessageRule.after("desc = ", message),
                  "check the pod's runtime class, resources and sysctls, and the node's network"
                      + " plugin");
          default ->
              new Diagnosis(
                  "node %s has not started the pod's containers%s"
                      .formatted(pod.node().name(), message.isEmpty() ? "" : ": " + message),
                  "check the pod's events for a slow image pull, and the node's kubelet");
        };
    return missing.or(() ->
        Optional.of(
            ClusterChecks.causedByNode(VolumeChecks.causedByPvcs(diagnosis, pod), pod.node())));
  }

  /** Failing probes are normal during a start, for as long as the container's probes allow. */
  private Optional<Problem> runningButNotReady(ContainerView container, Instant since) {
    ObjectView pod = container.pod();
    ObjectView startup = container.spec().at("startupProbe");
    long startupSeconds =
        startup.number("initialDelaySeconds")
            + startup.number("periodSeconds") * startup.number("failureThreshold");
    long seconds =
        (container.status().isTrue("started") ? 0 : startupSeconds)
            + container.spec().number("readinessProbe", "initialDelaySeconds");
    Optional<Problem.Warning> failure = diagnoser.probeFailures(container, "readiness").findFirst();
    String cause =
        container.title()
            + (container.init() && !container.isSidecar()
                ? " has not finished"
                : " is running but not ready");
    Diagnosis diagnosis =
        failure
            .map(one -> diagnoser.probe(container, "readiness", one))
            .orElseGet(() ->
                new Diagnosis(cause, LogDiagnoser.READ_LOG)
                    .withLogRule(diagnoser.logRule(container)));
    // A wrong path or port does not come right with time, and is not the fault of another Service.
    boolean wrongProbe =
        failure
            .filter(one ->
                one.message().contains("statuscode: 404") || probesUndeclaredPort(container, one))
            .isPresent();
    Diagnosis explained = wrongProbe ? diagnosis : dependencies.explain(pod, diagnosis);
    Duration running =
        wrongProbe || (container.init() && dependencies.isBlocked(pod))
            ? SnapshotIndex.SHORT_GRACE_PERIOD
            : failure.isPresent() ? SnapshotIndex.MEDIUM_GRACE_PERIOD : SnapshotIndex.GRACE_PERIOD;
    return after(since, SnapshotIndex.GRACE_PERIOD.plusSeconds(seconds), pod, explained)
        .or(() ->
            after(
                    container.state("running").time("startedAt"),
                    running.plusSeconds(seconds),
                    pod,
                    explained)
                .filter(_ -> index.isOlder(since, SnapshotIndex.SHORT_GRACE_PERIOD)))
        .map(one -> one.withCause(cause));
  }

  private static boolean probesUndeclaredPort(ContainerView container, Problem.Warning failure) {
    String port = container.spec().at("readinessProbe").probePort();
    List<ObjectView> declared = container.spec().list("ports");
    return !port.isEmpty()
        && !declared.isEmpty()
        && !failure.message().contains("statuscode")
        && declared.stream()
            .noneMatch(
                one -> one.scalar("containerPort").equals(port) || one.text("name").equals(port));
  }
}
