package kontiki.orchestrator.compose.run;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.compose.translate.ObjectKind;
import kontiki.orchestrator.compose.translate.ObjectNames;
import kontiki.orchestrator.compose.translate.ProjectObject;
import kontiki.orchestrator.objects.ComposeMetadata;

/**
 * The state of a service at one moment.
 *
 * @param pods the pods of the workload's current template that are not terminating
 */
record ServiceStatus(ProjectObject workload, List<ProjectObject> pods) {
  /** Many applications exit a few times until their database accepts connections. */
  private static final int MAX_RESTARTS = 3;

  private static final Set<String> FATAL_REASONS =
      Set.of(
          "ImagePullBackOff",
          "ErrImageNeverPull",
          "InvalidImageName",
          "CreateContainerConfigError");

  /** Why a kubelet rejects every pod of a template. The controller replaces each one at once. */
  private static final Set<String> REJECTION_REASONS =
      Set.of("SysctlForbidden", "AppArmor", "PodTooLarge", "PodOSNotSupported");

  static List<ServiceStatus> list(ProjectClient client) {
    List<ProjectObject> workloads = client.list(ProjectClient.WORKLOADS);
    List<ProjectObject> pods =
        client.list(ObjectKind.POD).stream()
            .sorted(
                Comparator.comparing(
                        (ProjectObject pod) -> pod.text("metadata", "creationTimestamp"))
                    .reversed())
            .toList();
    return workloads.stream()
        .map(workload ->
            new ServiceStatus(
                workload, pods.stream().filter(pod -> isCurrent(pod, workload)).toList()))
        .toList();
  }

  static String templateHash(ProjectObject workload) {
    return workload.text(
        "spec", "template", "metadata", "annotations", ObjectNames.TEMPLATE_HASH_ANNOTATION);
  }

  static boolean isCurrent(ProjectObject pod, ProjectObject workload) {
    if (workload.kind() == ObjectKind.JOB) {
      return pod.objects("metadata", "ownerReferences").stream()
          .anyMatch(owner -> workload.text("metadata", "uid").equals(owner.string("uid")));
    }
    return pod.service().equals(workload.service())
        && pod.text("metadata", "deletionTimestamp").isEmpty()
        && pod.text("metadata", "annotations", ObjectNames.TEMPLATE_HASH_ANNOTATION)
            .equals(templateHash(workload));
  }

  static boolean isFinished(ProjectObject job) {
    return Stream.of("Complete", "Failed")
        .anyMatch(type -> job.condition(type, "True").isPresent());
  }

  /** Returns whether a Job is stopped or has a replica that has exited for good. */
  static boolean needsNewRun(ProjectObject job) {
    return ServiceStopper.isStopped(job)
        || isFinished(job)
        || (minReady(job).isPresent() && job.number("status", "succeeded") > 0)
        || hasFailedReplica(job);
  }

  private static boolean hasFailedReplica(ProjectObject job) {
    return !job.text("status", "failedIndexes").isEmpty();
  }

  /** Returns how long a Job's pods must be ready, or empty if they must complete instead. */
  static Optional<Duration> minReady(ProjectObject job) {
    return Optional.of(job.text("metadata", "annotations", ComposeMetadata.MIN_READY_SECONDS))
        .filter(seconds -> seconds.matches("[0-9]{1,9}"))
        .map(seconds -> Duration.ofSeconds(Long.parseLong(seconds)));
  }

  private boolean runsToCompletion() {
    return isJob() && minReady(workload).isEmpty();
  }

  /** Returns whether all replicas of a service that could have kept running have exited with 0. */
  boolean hasExited() {
    return isJob()
        ? !runsToCompletion() && workload.number("status", "succeeded") >= desired()
        : desired() > 0 && exitedPods().size() >= desired();
  }

  /** Returns the pods of a Deployment or DaemonSet whose container has exited with 0 for good. */
  List<ProjectObject> exitedPods() {
    return pods.stream()
        .filter(pod ->
            !pod.text("metadata", "annotations", ComposeMetadata.KEEP_AFTER_EXIT).isEmpty()
                && pod.text("status", "phase").equals("Running"))
        .filter(pod ->
            pod.objects("status", "containerStatuses").stream()
                .anyMatch(container ->
                    container.objectOrEmpty("state", "terminated").integer("exitCode", 1) == 0))
        .toList();
  }

  boolean isJob() {
    return workload.kind() == ObjectKind.JOB;
  }

  long desired() {
    return workload.kind() == ObjectKind.DAEMON_SET
        ? workload.number("status", "desiredNumberScheduled")
        : workload.number("spec", isJob() ? "completions" : "replicas");
  }

  long readyPods() {
    return runsToCompletion()
        ? workload.number("status", "succeeded")
        : pods.stream()
            .filter(pod -> pod.text("metadata", "deletionTimestamp").isEmpty())
            .filter(pod -> pod.condition("Ready", "True").isPresent())
            .count();
  }

  boolean hasStarted() {
    return isReady()
        || pods.stream().anyMatch(pod -> pod.text("status", "phase").matches("Running|Succeeded"))
        || pods.stream()
            .flatMap(pod -> pod.objects("status", "containerStatuses").stream())
            .anyMatch(container ->
                container
                    .stringOrEmpty("state", "terminated", "reason")
                    .matches("Error|OOMKilled"));
  }

  /** Returns whether every replica is up to date and ready, or has exited with 0 for good. */
  boolean isReady() {
    if (runsToCompletion()) {
      return workload.condition("Complete", "True").isPresent();
    }
    if (isJob()) {
      return readyPods() + workload.number("status", "succeeded") >= desired();
    }
    boolean global = workload.kind() == ObjectKind.DAEMON_SET;
    Stream<String> fields =
        global ? Stream.of("updatedNumberScheduled") : Stream.of("replicas", "updatedReplicas");
    long running = desired() - exitedPods().size();
    return workload.number("status", "observedGeneration")
            >= workload.number("metadata", "generation")
        && readyPods() >= running
        && workload.number("status", global ? "numberAvailable" : "availableReplicas") == running
        && fields.allMatch(field -> workload.number("status", field) == desired());
  }

  /** Returns whether waiting longer is unlikely to help. */
  boolean hasFailed() {
    return workload.condition("Failed", "True").isPresent()
        || hasFailedReplica(workload)
        || !failedPods().isEmpty();
  }

  List<ProjectObject> failedPods() {
    return pods.stream()
        .filter(pod -> isRejected(pod) || containers(pod).anyMatch(this::isFailing))
        .toList();
  }

  boolean hasRejectedPods() {
    return pods.stream().anyMatch(ServiceStatus::isRejected);
  }

  static boolean isRejected(ProjectObject pod) {
    return REJECTION_REASONS.contains(pod.text("status", "reason"));
  }

  private boolean isFailing(JsonObject container) {
    return FATAL_REASONS.contains(waitingReason(container))
        || (!runsToCompletion()
            && container.integer("restartCount", 0) >= MAX_RESTARTS
            && !container.bool("ready")
            && container.at("state", "running") == null);
  }

  /** Returns the IDs of the containers that run but do not pass their health check. */
  List<String> unhealthyContainers() {
    return pods.stream()
        .flatMap(pod -> pod.objects("status", "containerStatuses").stream())
        .filter(container ->
            !runsToCompletion()
                && !container.bool("ready")
                && container.at("state", "running") != null)
        .map(container -> container.string("containerID", ""))
        .toList();
  }

  String describe() {
    if (ServiceStopper.isStopped(workload)) {
      return "stopped";
    }
    if (isReady()) {
      return runsToCompletion() ? "completed" : hasExited() ? "exited with code 0" : "ready";
    }
    Stream<String> conditions =
        Stream.concat(
                workload.condition("ReplicaFailure", "True").stream(),
                pods.stream().flatMap(pod -> pod.condition("PodScheduled", "False").stream()))
            .map(condition -> condition.string("message", ""));
    return Stream.of(
            pods.stream()
                .filter(ServiceStatus::isRejected)
                .map(pod -> pod.text("status", "message")),
            pods.stream().flatMap(ServiceStatus::containers).map(this::problem),
            conditions,
            pods.stream().map(pod -> pod.text("status", "message")),
            workload.condition("Failed", "True").stream().map(_ -> "exited, and its pod is gone"))
        .flatMap(messages -> messages)
        .filter(message -> !message.isEmpty())
        .findFirst()
        .orElse(
            unhealthyContainers().isEmpty()
                ? (hasStarted() ? "running" : "starting")
                : "waiting for the health check");
  }

  private String problem(JsonObject container) {
    String reason = waitingReason(container);
    JsonObject exit =
        container.objectAt(reason.equals("CrashLoopBackOff") ? "lastState" : "state", "terminated");
    boolean copiesFiles = ObjectNames.COPY_CONTAINER.equals(container.string("name"));
    String problem;
    if (exit == null) {
      String message = container.stringAt("state", "waiting", "message");
      problem = message == null ? "" : reason + ": " + message;
    } else if (exit.integer("exitCode", 0) == 0) {
      return copiesFiles || isJob() ? "" : "exited with code 0; to run it once, set restart to no";
    } else {
      problem =
          "exited with code %d (%s) %s"
              .formatted(
                  exit.integer("exitCode", 0),
                  exit.string("reason", ""),
                  exit.string("message", ""))
              .strip();
    }
    return copiesFiles && (exit != null || reason.equals("RunContainerError"))
        ? "cannot fill its volumes; if the image has no sh, ls or cp, mount them with nocopy: "
            + problem
        : problem;
  }

  private static String waitingReason(JsonObject container) {
    return Objects.toString(container.stringAt("state", "waiting", "reason"), "");
  }

  private static Stream<JsonObject> containers(ProjectObject pod) {
    return Stream.of("initContainerStatuses", "containerStatuses")
        .flatMap(field -> pod.objects("status", field).stream());
  }
}
