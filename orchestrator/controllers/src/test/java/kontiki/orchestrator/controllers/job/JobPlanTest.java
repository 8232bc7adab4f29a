package kontiki.orchestrator.controllers.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.fabric8.kubernetes.api.model.batch.v1.JobSpecBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import kontiki.orchestrator.client.Timestamps;
import kontiki.orchestrator.objects.ComposeMetadata;
import org.junit.jupiter.api.Test;

/** Tests the plan computed from one snapshot of a Job and its pods. */
class JobPlanTest {
  private static final Instant NOW = Instant.parse("2026-01-01T12:00:00Z");

  private static Job job(UnaryOperator<JobSpecBuilder> spec) {
    return new JobBuilder()
        .withNewMetadata()
        .withName("sum")
        .withNamespace("default")
        .withUid("job")
        .endMetadata()
        .withSpec(
            spec.apply(
                    new JobSpecBuilder()
                        .withParallelism(2)
                        .withCompletions(4)
                        .withNewTemplate()
                        .withNewSpec()
                        .withRestartPolicy("Never")
                        .addNewContainer()
                        .withName("work")
                        .endContainer()
                        .endSpec()
                        .endTemplate())
                .build())
        .build();
  }

  private static Job indexed(UnaryOperator<JobSpecBuilder> spec) {
    return job(s -> spec.apply(s.withCompletionMode("Indexed")));
  }

  private static Job with(Job job, JobStatus status) {
    return new JobBuilder(job).withStatus(status).build();
  }

  private static PodBuilder pod(String name, String phase) {
    return new PodBuilder()
        .withNewMetadata()
        .withName(name)
        .withNamespace("default")
        .withUid(name)
        .withFinalizers(JobPods.FINALIZER)
        .withCreationTimestamp(Timestamps.format(NOW.minusSeconds(3600)))
        .endMetadata()
        .withNewSpec()
        .endSpec()
        .withNewStatus()
        .withPhase(phase)
        .endStatus();
  }

  private static Pod failed(String name, int code) {
    return pod(name, "Failed")
        .editStatus()
        .addNewContainerStatus()
        .withName("work")
        .withNewState()
        .withNewTerminated()
        .withExitCode(code)
        .withFinishedAt(Timestamps.format(NOW))
        .endTerminated()
        .endState()
        .endContainerStatus()
        .endStatus()
        .build();
  }

  private static Pod at(int index, Pod pod) {
    return new PodBuilder(pod)
        .editMetadata()
        .addToAnnotations(JobPods.INDEX, Integer.toString(index))
        .endMetadata()
        .build();
  }

  private static JobPlan decide(Job job, Pod... pods) {
    return JobPlan.decide(
        job, List.of(pods), true, new JobBackoff().update(job, List.of(pods), NOW), NOW);
  }

  private static List<String> conditions(JobPlan plan) {
    return plan.status().getConditions().stream()
        .filter(c -> c.getStatus().equals("True"))
        .map(JobCondition::getType)
        .toList();
  }

  @Test
  void countsPodOnlyAfterFinalizerIsRemoved() {
    Job job = job(s -> s);
    Pod done = pod("a", "Succeeded").build();
    JobPlan listed = decide(job, done);
    assertThat(listed.status().getSucceeded()).isZero();
    assertThat(listed.status().getUncountedTerminatedPods().getSucceeded()).containsExactly("a");
    assertThat(listed.release()).containsExactly(done);
    JobPlan again = decide(with(job, listed.status()), done);
    assertThat(again.status().getSucceeded()).isZero();
    assertThat(again.release()).containsExactly(done);
    Pod free = new PodBuilder(done).editMetadata().withFinalizers().endMetadata().build();
    JobPlan counted = decide(with(job, listed.status()), free);
    assertThat(counted.status().getSucceeded()).isEqualTo(1);
    assertThat(counted.status().getUncountedTerminatedPods().getSucceeded()).isEmpty();
    assertThat(decide(with(job, counted.status()), free).status().getSucceeded()).isEqualTo(1);
  }

  @Test
  void createsOnlyMissingPodsAndWaitsForExpectations() {
    Job job = job(s -> s.withCompletions(3).withParallelism(3));
    Pod done = pod("a", "Succeeded").build();
    Pod runs = pod("b", "Running").build();
    assertThat(decide(job, done, runs).scale().create()).hasSize(1);
    assertThat(JobPlan.decide(job, List.of(done, runs), false, Duration.ZERO, NOW).scale())
        .isEqualTo(JobScalePlan.NONE);
  }

  @Test
  void eachIndexOfAComposeServiceGetsItsOwnPvc() {
    JobBuilder builder = new JobBuilder(indexed(spec -> spec));
    builder.editMetadata().addToAnnotations(ComposeMetadata.INDEXED_VOLUMES, "own").endMetadata();
    Job job = builder.build();
    for (String name : List.of("own", "shared")) {
      job.getSpec()
          .getTemplate()
          .getSpec()
          .getVolumes()
          .add(
              new VolumeBuilder().withName(name).withNewPersistentVolumeClaim(name, false).build());
    }
    assertThat(decide(job).scale().create())
        .flatMap(pod -> pod.getSpec().getVolumes())
        .map(volume -> volume.getPersistentVolumeClaim().getClaimName())
        .containsExactly("own-0", "shared", "own-1", "shared");
  }

  @Test
  void replacesADeletedPodOfAComposeServiceOnceItHasStopped() {
    Job plain =
        job(s -> s.withCompletions(1).withBackoffLimit(0).withPodReplacementPolicy("Failed"));
    Job service =
        new JobBuilder(plain)
            .editMetadata()
            .addToAnnotations(ComposeMetadata.REPLACE_DISRUPTED_PODS, "true")
            .endMetadata()
            .build();
    for (String phase : List.of("Running", "Succeeded", "Failed")) {
      Pod deleted =
          pod("a", phase)
              .editMetadata()
              .withDeletionTimestamp(Timestamps.format(NOW.minusSeconds(60)))
              .endMetadata()
              .build();
      int stopped = phase.equals("Running") ? 0 : 1;
      JobPlan plan = decide(service, deleted);
      assertThat(conditions(plan)).isEmpty();
      assertThat(plan.scale().create()).hasSize(stopped);
      assertThat(plan.release()).hasSize(stopped);
      assertThat(decide(plain, deleted).scale().create()).isEmpty();
      assertThat(decide(service, pod("a", phase).build()).scale().create()).isEmpty();
    }
    Pod evicted =
        pod("a", "Failed")
            .editStatus()
            .addNewCondition()
            .withType("DisruptionTarget")
            .withStatus("True")
            .endCondition()
            .endStatus()
            .build();
    assertThat(decide(service, evicted).scale().create()).hasSize(1);
  }

  @Test
  void deletesSurplusPodsWithoutCountingThem() {
    Job job = job(s -> s.withParallelism(1));
    Pod waits = pod("a", "Pending").build();
    JobPlan plan = decide(job, pod("b", "Running").build(), waits);
    assertThat(plan.scale().delete()).containsExactly(waits);
    assertThat(plan.release()).containsExactly(waits);
    assertThat(plan.status().getUncountedTerminatedPods().getFailed()).isEmpty();
  }

  @Test
  void letsRemainingPodsFinishWhenWorkQueueIsEmpty() {
    Job job = job(s -> s.withCompletions(null).withParallelism(3));
    assertThat(decide(job).scale().create()).hasSize(3);
    Pod done = pod("a", "Succeeded").build();
    JobPlan plan = decide(job, done, pod("b", "Running").build());
    assertThat(plan.scale()).isEqualTo(JobScalePlan.NONE);
    assertThat(conditions(plan)).isEmpty();
    assertThat(conditions(decide(job, done))).containsExactly("SuccessCriteriaMet");
  }

  @Test
  void replacesTerminatingPodPerReplacementPolicy() {
    Pod ending =
        pod("a", "Running")
            .editMetadata()
            .withDeletionTimestamp(Timestamps.format(NOW))
            .endMetadata()
            .build();
    Job job = job(s -> s.withParallelism(1));
    assertThat(decide(job, ending).requeueAfter()).contains(JobBackoff.INITIAL_DELAY);
    JobPlan atOnce = JobPlan.decide(job, List.of(ending), true, Duration.ZERO, NOW);
    assertThat(atOnce.scale().create()).hasSize(1);
    assertThat(atOnce.status().getUncountedTerminatedPods().getFailed()).containsExactly("a");
    JobPlan later =
        decide(job(s -> s.withParallelism(1).withPodReplacementPolicy("Failed")), ending);
    assertThat(later.scale()).isEqualTo(JobScalePlan.NONE);
    assertThat(later.release()).isEmpty();
    assertThat(later.status().getTerminating()).isEqualTo(1);
  }

  @Test
  void backoffGrowsWithPodsThatAreGone() {
    Job job = job(s -> s.withParallelism(1));
    JobBackoff backoff = new JobBackoff();
    for (String name : List.of("a", "a", "b")) {
      Pod evicted =
          pod(name, "Running")
              .editMetadata()
              .withDeletionTimestamp(Timestamps.format(NOW))
              .endMetadata()
              .build();
      backoff.update(job, List.of(evicted), NOW);
    }
    assertThat(backoff.update(job, List.of(), NOW)).hasSeconds(20);
  }

  @Test
  void failsOnExitCodeInFailurePolicy() {
    Job job =
        job(s ->
            s.withNewPodFailurePolicy()
                .addNewRule()
                .withAction("FailJob")
                .withNewOnExitCodes()
                .withOperator("In")
                .withValues(42)
                .endOnExitCodes()
                .endRule()
                .endPodFailurePolicy());
    Pod runs = pod("b", "Running").build();
    assertThat(conditions(decide(job, failed("a", 41), runs))).isEmpty();
    Pod surplus = failed("a", 42);
    surplus.getMetadata().setFinalizers(List.of());
    surplus.getMetadata().setDeletionTimestamp(Timestamps.format(NOW));
    assertThat(conditions(decide(job, surplus, runs))).isEmpty();
    JobPlan plan = decide(job, failed("a", 42), runs);
    assertThat(conditions(plan)).containsExactly("FailureTarget");
    assertThat(plan.status().getConditions().get(0).getReason()).isEqualTo("PodFailurePolicy");
    assertThat(plan.status().getConditions().get(0).getMessage())
        .isEqualTo(
            "Container work for pod default/a failed with exit code 42 matching FailJob rule at"
                + " index 0");
    assertThat(plan.scale().delete()).containsExactly(runs);
    assertThat(plan.status().getUncountedTerminatedPods().getFailed()).containsExactly("a", "b");
  }

  @Test
  void doesNotCountIgnoredFailures() {
    Job job =
        job(s ->
            s.withBackoffLimit(0)
                .withNewPodFailurePolicy()
                .addNewRule()
                .withAction("Ignore")
                .addNewOnPodCondition("True", "DisruptionTarget")
                .endRule()
                .endPodFailurePolicy());
    Pod evicted =
        new PodBuilder(failed("a", 137))
            .editStatus()
            .withConditions(
                new PodConditionBuilder().withType("DisruptionTarget").withStatus("True").build())
            .endStatus()
            .build();
    JobPlan plan = decide(job, evicted);
    assertThat(conditions(plan)).isEmpty();
    assertThat(plan.release()).containsExactly(evicted);
    assertThat(plan.status().getUncountedTerminatedPods().getFailed()).isEmpty();
    assertThat(conditions(decide(job, failed("a", 137)))).containsExactly("FailureTarget");
  }

  @Test
  void namesPodsByIndexAndCarriesFailureCount() {
    Job job = indexed(s -> s.withBackoffLimitPerIndex(3).withCompletions(2));
    Pod lost = at(1, failed("a", 1));
    JobPlan waits = decide(job, lost);
    assertThat(waits.scale().create()).hasSize(1);
    assertThat(waits.scale().requeueAfter()).contains(Duration.ofSeconds(10));
    assertThat(waits.release()).isEmpty();
    JobPlan plan = JobPlan.decide(job, List.of(lost), true, Duration.ZERO, NOW.plusSeconds(10));
    Pod second = plan.scale().create().get(1);
    assertThat(second.getSpec().getHostname()).isEqualTo("sum-1");
    assertThat(second.getMetadata().getGenerateName()).isEqualTo("sum-1-");
    assertThat(second.getMetadata().getLabels()).containsEntry(JobPods.INDEX, "1");
    assertThat(second.getMetadata().getAnnotations())
        .containsAllEntriesOf(
            Map.of(JobPods.INDEX, "1", "batch.kubernetes.io/job-index-failure-count", "1"));
    assertThat(second.getSpec().getContainers().get(0).getEnv())
        .singleElement()
        .satisfies(e -> assertThat(e.getName()).isEqualTo("JOB_COMPLETION_INDEX"));
  }

  @Test
  void failsWhenMaxFailedIndexesIsExceeded() {
    Job job = indexed(s -> s.withBackoffLimitPerIndex(0).withMaxFailedIndexes(1));
    JobPlan one = decide(job, at(0, failed("a", 1)));
    assertThat(one.status().getFailedIndexes()).isEqualTo("0");
    assertThat(conditions(one)).isEmpty();
    JobPlan two = decide(job, at(0, failed("a", 1)), at(3, failed("b", 1)));
    assertThat(two.status().getFailedIndexes()).isEqualTo("0,3");
    assertThat(two.status().getConditions().get(0).getReason())
        .isEqualTo("MaxFailedIndexesExceeded");
  }

  @Test
  void succeedsEarlyBySuccessPolicy() {
    Job job = indexed(s -> s.withNewSuccessPolicy().addNewRule(1, "1-2").endSuccessPolicy());
    Pod runs = at(0, pod("b", "Running").build());
    assertThat(conditions(decide(job, runs, at(3, pod("a", "Succeeded").build())))).isEmpty();
    JobPlan plan = decide(job, runs, at(2, pod("a", "Succeeded").build()));
    assertThat(conditions(plan)).containsExactly("SuccessCriteriaMet");
    assertThat(plan.status().getConditions().get(0).getMessage())
        .isEqualTo("Matched rules at index 0");
    assertThat(plan.scale().delete()).containsExactly(runs);
    assertThat(plan.status().getUncountedTerminatedPods().getFailed()).isEmpty();
  }
}
