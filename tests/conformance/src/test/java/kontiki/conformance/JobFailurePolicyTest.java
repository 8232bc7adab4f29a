package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.fabric8.kubernetes.api.model.policy.v1.EvictionBuilder;
import kontiki.orchestrator.client.Pods;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for how Jobs handle failed pods. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class JobFailurePolicyTest {
  private static final String INDEXED = "completionMode: Indexed, ";
  private static final String ODD_INDEXES_FAIL = "exit $((JOB_COMPLETION_INDEX % 2))";

  @Test
  @DisplayName("Job should allow to use the pod failure policy on exit code to fail the job early")
  void exitCodeFailsJob(TestNamespace space) {
    JobsTest.create(
        space,
        "backoffLimit: 6, podFailurePolicy: {rules: [%s]}".formatted(rule("FailJob")),
        "exit 42");
    Job failed = JobsTest.awaitCondition(space, "Failed");
    assertThat(reason(failed, "Failed")).isEqualTo("PodFailurePolicy");
    assertThat(reason(failed, "FailureTarget")).isEqualTo("PodFailurePolicy");
    assertThat(JobsTest.pods(space)).hasSize(1);
  }

  @Test
  @DisplayName(
      "Job should allow to use a pod failure policy to ignore failure matching on DisruptionTarget"
          + " condition")
  void ignoresEvictedPods(TestNamespace space) {
    JobsTest.create(
        space,
        "backoffLimit: 0, podFailurePolicy: {rules: [{action: Ignore, onPodConditions:"
            + " [{type: DisruptionTarget, status: \"True\"}]}]}",
        "trap \"exit 1\" TERM; until test -f /tmp/done; do usleep 100000; done");
    Pod first = WorkloadFixtures.awaitReady(space, "work", 1).getFirst();
    byte[] response =
        space
            .of(Pod.class)
            .subresource(
                "POST",
                WorkloadFixtures.name(first),
                "eviction",
                new EvictionBuilder()
                    .withNewMetadata()
                    .withName(WorkloadFixtures.name(first))
                    .withNamespace(space.name())
                    .endMetadata()
                    .build());
    assertThat(response).isNotEmpty();
    Pod second =
        WorkloadFixtures.awaitAll(
                space,
                Pod.class,
                "app=work",
                "had a replacement",
                pods -> pods.stream().anyMatch(pod -> isAfter(first, pod)))
            .stream()
            .filter(pod -> isAfter(first, pod))
            .findFirst()
            .orElseThrow();
    space.kubectl("exec", WorkloadFixtures.name(second), "--", "touch", "/tmp/done");
    Job done = JobsTest.awaitCondition(space, "Complete");
    assertThat(done.getStatus().getSucceeded()).isEqualTo(1);
  }

  private static boolean isAfter(Pod first, Pod pod) {
    return !WorkloadFixtures.uid(pod).equals(WorkloadFixtures.uid(first)) && Pods.isReady(pod);
  }

  @Test
  @DisplayName(
      "Job should execute all indexes despite some failing when using backoffLimitPerIndex")
  void failedIndexDoesNotStopOthers(TestNamespace space) {
    JobsTest.create(
        space,
        INDEXED + "completions: 4, parallelism: 2, backoffLimitPerIndex: 1",
        ODD_INDEXES_FAIL);
    Job failed = JobsTest.awaitCondition(space, "Failed");
    assertThat(reason(failed, "Failed")).isEqualTo("FailedIndexes");
    assertThat(failed.getStatus().getFailedIndexes()).isEqualTo("1,3");
    assertThat(failed.getStatus().getCompletedIndexes()).isEqualTo("0,2");
    assertThat(failed.getStatus().getFailed()).isEqualTo(4);
    assertThat(failed.getStatus().getSucceeded()).isEqualTo(2);
  }

  @Test
  @DisplayName(
      "Job should mark indexes as failed when the FailIndex action is matched in podFailurePolicy")
  void exitCodeFailsIndex(TestNamespace space) {
    JobsTest.create(
        space,
        INDEXED
            + "completions: 2, parallelism: 2, backoffLimitPerIndex: 1, podFailurePolicy:"
            + " {rules: [%s]}".formatted(rule("FailIndex")),
        "test $JOB_COMPLETION_INDEX = 1 || exit 42");
    Job failed = JobsTest.awaitCondition(space, "Failed");
    assertThat(reason(failed, "Failed")).isEqualTo("FailedIndexes");
    assertThat(failed.getStatus().getFailedIndexes()).isEqualTo("0");
    assertThat(failed.getStatus().getCompletedIndexes()).isEqualTo("1");
    assertThat(failed.getStatus().getFailed()).isEqualTo(1);
  }

  @Test
  @DisplayName(
      "Job should terminate job execution when the number of failed indexes exceeds"
          + " maxFailedIndexes")
  void exceedingMaxFailedIndexesFailsJob(TestNamespace space) {
    JobsTest.create(
        space,
        INDEXED + "completions: 4, parallelism: 4, backoffLimitPerIndex: 0, maxFailedIndexes: 0",
        "test $JOB_COMPLETION_INDEX = 0 || " + JobsTest.FOREVER + "; exit 1");
    Job failed = JobsTest.awaitCondition(space, "Failed");
    assertThat(reason(failed, "Failed")).isEqualTo("MaxFailedIndexesExceeded");
    assertThat(failed.getStatus().getFailedIndexes()).isEqualTo("0");
    WorkloadFixtures.awaitAll(
        space,
        Pod.class,
        "app=work",
        "had all terminated",
        pods -> pods.stream().allMatch(Pods::isFinished));
  }

  private static String rule(String action) {
    return "{action: %s, onExitCodes: {containerName: main, operator: In, values: [42]}}"
        .formatted(action);
  }

  private static String reason(Job job, String condition) {
    return JobsTest.condition(job, condition).map(JobCondition::getReason).orElse("");
  }
}
