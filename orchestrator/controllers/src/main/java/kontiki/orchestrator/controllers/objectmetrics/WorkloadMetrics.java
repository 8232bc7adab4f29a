package kontiki.orchestrator.controllers.objectmetrics;

import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.DaemonSetStatus;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentCondition;
import io.fabric8.kubernetes.api.model.apps.DeploymentSpec;
import io.fabric8.kubernetes.api.model.apps.DeploymentStatus;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetSpec;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetStatus;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatus;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscaler;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerSpec;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerStatus;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobSpec;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatus;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetStatus;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import kontiki.orchestrator.client.Informer;

/** The metric families of workloads, and of their autoscalers and disruption budgets. */
final class WorkloadMetrics {
  private static final String OBSERVED = "status_observed_generation";
  private static final String OBSERVED_HELP = "Generation that the controller has processed.";
  private static final Set<String> DEPLOYMENT_REASONS =
      Set.of(
          "",
          "DeploymentPaused",
          "DeploymentResumed",
          "FoundNewReplicaSet",
          "MinimumReplicasAvailable",
          "MinimumReplicasUnavailable",
          "NewReplicaSetAvailable",
          "NewReplicaSetCreated",
          "ProgressDeadlineExceeded",
          "ReplicaSetCreateError",
          "ReplicaSetUpdated");

  private WorkloadMetrics() {}

  static KindMetrics<Deployment> deployments(Informer<Deployment> informer) {
    KindMetrics<Deployment> kind = new KindMetrics<>(informer, "deployment").withGeneration();
    kind.part(Deployment::getSpec, DeploymentSpec::new)
        .number("spec_replicas", "Desired pods.", DeploymentSpec::getReplicas)
        .flag("spec_paused", "1 if rollouts are paused.", DeploymentSpec::getPaused);
    kind.part(Deployment::getStatus, DeploymentStatus::new)
        .number(OBSERVED, OBSERVED_HELP, DeploymentStatus::getObservedGeneration)
        .number("status_replicas", "Current pods.", DeploymentStatus::getReplicas)
        .number("status_replicas_ready", "Ready pods.", DeploymentStatus::getReadyReplicas)
        .number(
            "status_replicas_available", "Available pods.", DeploymentStatus::getAvailableReplicas)
        .number(
            "status_replicas_unavailable",
            "Unavailable pods.",
            DeploymentStatus::getUnavailableReplicas)
        .number("status_replicas_updated", "Updated pods.", DeploymentStatus::getUpdatedReplicas)
        .family("status_condition", "Status of each condition.", WorkloadMetrics::conditions);
    return kind;
  }

  private static void conditions(DeploymentStatus status, Samples out) {
    for (DeploymentCondition condition : status.getConditions()) {
      String given = Objects.requireNonNullElse(condition.getReason(), "");
      String reason = DEPLOYMENT_REASONS.contains(given) ? given : "unknown";
      out.condition(
          "status", condition.getStatus(), "reason", reason, "condition", condition.getType());
    }
  }

  static KindMetrics<ReplicaSet> replicaSets(Informer<ReplicaSet> informer) {
    KindMetrics<ReplicaSet> kind = new KindMetrics<>(informer, "replicaset").withOwners();
    kind.part(ReplicaSet::getSpec, ReplicaSetSpec::new)
        .number("spec_replicas", "Desired pods.", ReplicaSetSpec::getReplicas);
    kind.part(ReplicaSet::getStatus, ReplicaSetStatus::new)
        .number("status_ready_replicas", "Ready pods.", ReplicaSetStatus::getReadyReplicas);
    return kind;
  }

  static KindMetrics<StatefulSet> statefulSets(Informer<StatefulSet> informer) {
    KindMetrics<StatefulSet> kind = new KindMetrics<>(informer, "statefulset").withGeneration();
    kind.part(StatefulSet::getSpec, StatefulSetSpec::new)
        .number("replicas", "Desired pods.", StatefulSetSpec::getReplicas);
    kind.part(StatefulSet::getStatus, StatefulSetStatus::new)
        .number(OBSERVED, OBSERVED_HELP, StatefulSetStatus::getObservedGeneration)
        .number("status_replicas", "Current pods.", StatefulSetStatus::getReplicas)
        .number("status_replicas_ready", "Ready pods.", StatefulSetStatus::getReadyReplicas)
        .number("status_replicas_updated", "Updated pods.", StatefulSetStatus::getUpdatedReplicas)
        .family(
            "status_current_revision",
            "Revision of the pods that are not updated yet.",
            (status, out) -> out.add(1, "revision", status.getCurrentRevision()))
        .family(
            "status_update_revision",
            "Revision of the updated pods.",
            (status, out) -> out.add(1, "revision", status.getUpdateRevision()));
    return kind;
  }

  static KindMetrics<DaemonSet> daemonSets(Informer<DaemonSet> informer) {
    KindMetrics<DaemonSet> kind = new KindMetrics<>(informer, "daemonset").withGeneration();
    kind.part(DaemonSet::getStatus, DaemonSetStatus::new)
        .number(OBSERVED, OBSERVED_HELP, DaemonSetStatus::getObservedGeneration)
        .number(
            "status_desired_number_scheduled",
            "Nodes that should run a pod.",
            DaemonSetStatus::getDesiredNumberScheduled)
        .number(
            "status_current_number_scheduled",
            "Nodes that should run a pod and do.",
            DaemonSetStatus::getCurrentNumberScheduled)
        .number(
            "status_number_misscheduled",
            "Nodes that run a pod but should not.",
            DaemonSetStatus::getNumberMisscheduled)
        .number(
            "status_updated_number_scheduled",
            "Nodes with an updated pod.",
            DaemonSetStatus::getUpdatedNumberScheduled)
        .number("status_number_ready", "Nodes with a ready pod.", DaemonSetStatus::getNumberReady)
        .number(
            "status_number_available",
            "Nodes with an available pod.",
            DaemonSetStatus::getNumberAvailable);
    return kind;
  }

  static KindMetrics<Job> jobs(Informer<Job> informer) {
    KindMetrics<Job> kind = new KindMetrics<>(informer, "job").withOwners();
    kind.part(Job::getStatus, JobStatus::new)
        .number("status_active", "Active pods.", JobStatus::getActive)
        .number("status_succeeded", "Pods that succeeded.", JobStatus::getSucceeded)
        .time("status_start_time", "Start, in Unix time.", JobStatus::getStartTime)
        .time("status_completion_time", "Completion, in Unix time.", JobStatus::getCompletionTime)
        .family("complete", "Status of the Complete condition.", jobCondition("Complete"))
        .family("failed", "Status of the Failed condition.", jobCondition("Failed"));
    return kind;
  }

  private static BiConsumer<JobStatus, Samples> jobCondition(String type) {
    return (status, out) -> {
      for (JobCondition condition : status.getConditions()) {
        if (type.equals(condition.getType())) {
          out.condition("condition", condition.getStatus());
        }
      }
    };
  }

  static KindMetrics<CronJob> cronJobs(Informer<CronJob> informer) {
    KindMetrics<CronJob> kind = new KindMetrics<>(informer, "cronjob");
    kind.part(CronJob::getSpec, CronJobSpec::new)
        .flag("spec_suspend", "1 if the CronJob is suspended.", CronJobSpec::getSuspend);
    kind.part(CronJob::getStatus, CronJobStatus::new)
        .number("status_active", "Active Jobs.", status -> status.getActive().size())
        .time(
            "status_last_schedule_time",
            "Last scheduled run, in Unix time.",
            CronJobStatus::getLastScheduleTime)
        .time(
            "status_last_successful_time",
            "Last successful run, in Unix time.",
            CronJobStatus::getLastSuccessfulTime);
    return kind;
  }

  static KindMetrics<HorizontalPodAutoscaler> autoscalers(
      Informer<HorizontalPodAutoscaler> informer) {
    var kind = new KindMetrics<>(informer, "horizontalpodautoscaler");
    kind.part(HorizontalPodAutoscaler::getSpec, HorizontalPodAutoscalerSpec::new)
        .number("spec_min_replicas", "Minimum pods.", HorizontalPodAutoscalerSpec::getMinReplicas)
        .number("spec_max_replicas", "Maximum pods.", HorizontalPodAutoscalerSpec::getMaxReplicas);
    kind.part(HorizontalPodAutoscaler::getStatus, HorizontalPodAutoscalerStatus::new)
        .number(
            "status_current_replicas",
            "Current pods.",
            HorizontalPodAutoscalerStatus::getCurrentReplicas)
        .number(
            "status_desired_replicas",
            "Desired pods.",
            HorizontalPodAutoscalerStatus::getDesiredReplicas);
    return kind;
  }

  static KindMetrics<PodDisruptionBudget> disruptionBudgets(
      Informer<PodDisruptionBudget> informer) {
    KindMetrics<PodDisruptionBudget> kind = new KindMetrics<>(informer, "poddisruptionbudget");
    kind.part(PodDisruptionBudget::getStatus, PodDisruptionBudgetStatus::new)
        .number(
            "status_current_healthy", "Healthy pods.", PodDisruptionBudgetStatus::getCurrentHealthy)
        .number(
            "status_desired_healthy",
            "Pods that must be healthy.",
            PodDisruptionBudgetStatus::getDesiredHealthy)
        .number(
            "status_expected_pods",
            "Pods that the budget counts.",
            PodDisruptionBudgetStatus::getExpectedPods)
        .number(
            "status_pod_disruptions_allowed",
            "Pods that can be evicted now.",
            PodDisruptionBudgetStatus::getDisruptionsAllowed);
    return kind;
  }
}
