package kontiki.orchestrator.cli.problems.checks;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks Deployments, StatefulSets, DaemonSets, Jobs and HorizontalPodAutoscalers. */
final class WorkloadChecks {
  private final SnapshotIndex index;
  private final Set<ObjectName> failingPods;
  private final List<Problem> found = new ArrayList<>();

  WorkloadChecks(SnapshotIndex index, List<Problem> podProblems) {
    this.index = index;
    this.failingPods = podProblems.stream().map(Problem::object).collect(Collectors.toSet());
  }

  List<Problem> run() {
    for (ObjectView object : index.all()) {
      switch (object.isTerminating() ? "" : object.kind()) {
        case "Deployment" -> checkDeployment(object);
        case "StatefulSet" ->
            checkReplicas(
                "KubeStatefulSetReplicasMismatch",
                object,
                object.number("spec", "replicas"),
                "readyReplicas");
        case "DaemonSet" ->
            checkReplicas(
                "KubeDaemonSetRolloutStuck",
                object,
                object.number("status", "desiredNumberScheduled"),
                "numberReady");
        case "Job" -> checkJob(object);
        case "HorizontalPodAutoscaler" -> checkAutoscaler(object);
        default -> {}
      }
    }
    return found;
  }

  private void checkDeployment(ObjectView deployment) {
    ObjectView progress = deployment.condition("Progressing", "False");
    if (progress.exists()) {
      found.add(index.problem("KubeDeploymentRolloutStuck", deployment, progress));
    }
    checkReplicas(
        "KubeDeploymentReplicasMismatch",
        deployment,
        deployment.number("spec", "replicas"),
        "readyReplicas");
  }

  /** Missing replicas are a problem if a pod has one, or if the pods are not being created. */
  private void checkReplicas(String name, ObjectView workload, long desired, String readyField) {
    if (workload.number("status", "observedGeneration")
        < workload.number("metadata", "generation")) {
      Instant changed = lastSpecChange(workload);
      if (index.isOlder(changed, SnapshotIndex.GRACE_PERIOD)) {
        String cause =
            "the controller has not seen the latest change; check the controller manager";
        found.add(
            index
                .problem("Kube" + workload.kind() + "GenerationMismatch", workload, cause)
                .withSince(changed));
      }
      return;
    }
    long ready = workload.number("status", readyField);
    if (ready >= desired) {
      return;
    }
    List<ObjectView> pods =
        index.podsOf(workload).stream()
            .filter(pod -> !pod.text("status", "phase").equals("Failed"))
            .toList();
    ObjectView failure = workload.condition("ReplicaFailure", "True");
    String cause = ready + " of " + desired + " pods are ready";
    Problem problem;
    if (index.isOlder(failure.transition(), SnapshotIndex.SHORT_GRACE_PERIOD)) {
      problem =
          index
              .problem(name, workload, cause + ": " + failure.explanation())
              .withSince(failure.transition());
    } else if (pods.stream().anyMatch(pod -> failingPods.contains(pod.reference()))
        || (pods.size() < desired && isCreationStuck(workload, pods))) {
      problem = index.problem(name, workload, cause);
    } else {
      return;
    }
    found.add(ready == 0 ? problem.critical() : problem);
  }

  /** A StatefulSet creates the next pod only when the others are ready, which may take long. */
  private boolean isCreationStuck(ObjectView workload, List<ObjectView> pods) {
    Instant changed = lastSpecChange(workload);
    for (ObjectView pod : pods) {
      Instant ready = pod.condition("Ready", "True").transition();
      if (ready == null || pod.isTerminating()) {
        return false;
      }
      changed = ready.isAfter(changed) ? ready : changed;
    }
    return hasFailedCreate(workload, changed)
        || index.isOlder(
            changed,
            SnapshotIndex.GRACE_PERIOD.plusSeconds(workload.number("spec", "minReadySeconds")));
  }

  private boolean hasFailedCreate(ObjectView workload, Instant since) {
    Problem.Warning warning = index.lastWarning(workload);
    return warning != null
        && warning.reason().equals("FailedCreate")
        && !warning.time().isBefore(since)
        && index.isOlder(since, SnapshotIndex.SHORT_GRACE_PERIOD);
  }

  /** Only managedFields records when an object was changed. */
  static Instant lastSpecChange(ObjectView workload) {
    return workload.list("metadata", "managedFields").stream()
        .filter(entry -> !entry.text("subresource").equals("status"))
        .flatMap(entry -> Stream.ofNullable(entry.time("time")))
        .max(Comparator.naturalOrder())
        .orElse(workload.created());
  }

  private void checkJob(ObjectView job) {
    ObjectView failed = job.condition("Failed", "True");
    if (!failed.exists()) {
      boolean idle =
          index.podsOf(job).isEmpty()
              && job.number("status", "active") + job.number("status", "succeeded") == 0;
      if (idle && !job.isTrue("spec", "suspend") && hasFailedCreate(job, job.created())) {
        found.add(
            index
                .problem("KubeJobNotCompleted", job, "the Job cannot create its pods")
                .withSince(job.created()));
      }
      return;
    }
    List<ObjectName> owners = index.owners(job);
    Instant success =
        owners.isEmpty()
            ? null
            : index.find(owners.getFirst()).time("status", "lastSuccessfulTime");
    if (success != null
        && success.isAfter(Objects.requireNonNullElse(failed.transition(), job.created()))) {
      return; // A later run of the CronJob succeeded.
    }
    found.add(
        index.podsOf(job).stream()
            .filter(pod -> pod.text("status", "phase").equals("Failed"))
            .max(Comparator.comparing(ObjectView::created))
            .map(pod ->
                PodChecks.withFailureOf(
                    pod,
                    cause ->
                        index.problem("KubeJobFailed", job, failed.explanation() + "; " + cause)))
            .orElseGet(() -> index.problem("KubeJobFailed", job, failed))
            .withReason(failed.text("reason"))
            .withSince(failed.transition()));
  }

  private void checkAutoscaler(ObjectView autoscaler) {
    for (String type : List.of("AbleToScale", "ScalingActive")) {
      ObjectView condition = autoscaler.condition(type, "False");
      if (!condition.text("reason").equals("ScalingDisabled")
          && index.isOlder(condition.transition(), SnapshotIndex.GRACE_PERIOD)) {
        found.add(index.problem("KubeHpaNotScaling", autoscaler, condition));
        return;
      }
    }
    ObjectView limited = autoscaler.condition("ScalingLimited", "True");
    if (limited.text("reason").equals("TooManyReplicas")
        && autoscaler.number("spec", "minReplicas") < autoscaler.number("spec", "maxReplicas")
        && index.isOlder(limited.transition(), SnapshotIndex.GRACE_PERIOD)) {
      found.add(index.problem("KubeHpaMaxedOut", autoscaler, limited));
    }
  }
}
