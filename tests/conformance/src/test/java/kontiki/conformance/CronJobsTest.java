package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.util.List;
import kontiki.orchestrator.client.Owners;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for CronJob scheduling and concurrency policies. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
@Tag("long")
class CronJobsTest {
  @Test
  @DisplayName("CronJob should schedule multiple jobs concurrently")
  void allowsConcurrentJobs(TestNamespace space) {
    create(space, "work", "concurrencyPolicy: Allow");
    assertThat(awaitActive(space, 2).stream().distinct()).hasSize(2);
  }

  @Test
  @DisplayName("CronJob should not schedule jobs when suspended")
  void suspendedCronJobStartsNoJobs(TestNamespace space) {
    create(space, "asleep", "suspend: true");
    create(space, "work", "concurrencyPolicy: Allow");
    awaitActive(space, 2);
    CronJob asleep = space.of(CronJob.class).get("asleep");
    assertThat(WorkloadFixtures.all(space, Job.class, ""))
        .isNotEmpty()
        .noneMatch(job -> Owners.isControlledBy(job, asleep));
    assertThat(asleep.getStatus().getActive()).isEmpty();
  }

  @Test
  @DisplayName("CronJob should not schedule new jobs when ForbidConcurrent")
  void forbidPolicyWaitsForRunningJob(TestNamespace space) {
    create(space, "work", "concurrencyPolicy: Forbid");
    List<String> first = awaitActive(space, 1);
    WorkloadFixtures.awaitAll(
        space,
        Event.class,
        "",
        "reported a job that was not started",
        events -> events.stream().anyMatch(event -> event.getReason().equals("JobAlreadyActive")));
    assertThat(WorkloadFixtures.all(space, Job.class, ""))
        .map(WorkloadFixtures::name)
        .isEqualTo(first);
  }

  @Test
  @DisplayName("CronJob should replace jobs when ReplaceConcurrent")
  void replacePolicyReplacesRunningJob(TestNamespace space) {
    create(space, "work", "concurrencyPolicy: Replace");
    List<String> first = awaitActive(space, 1);
    WorkloadFixtures.awaitAll(
        space,
        CronJob.class,
        "",
        "had another active job",
        all -> active(all).size() == 1 && !active(all).equals(first));
    assertThat(WorkloadFixtures.all(space, Job.class, ""))
        .singleElement()
        .satisfies(job -> assertThat(WorkloadFixtures.name(job)).isNotEqualTo(first.getFirst()));
  }

  private static void create(TestNamespace space, String name, String policy) {
    space.create(
        CronJob.class,
        """
        metadata: {name: %s}
        spec: {schedule: '*/1 * * * *', %s, jobTemplate: {spec: {template: {spec: {
          restartPolicy: OnFailure, terminationGracePeriodSeconds: 1,
          containers: [{name: main, image: '%s'}]}}}}}
        """
            .formatted(name, policy, WorkloadFixtures.IDLE));
  }

  /** Waits for this many active Jobs and returns their names. */
  private static List<String> awaitActive(TestNamespace space, int count) {
    return WorkloadFixtures.awaitAll(
            space,
            CronJob.class,
            "",
            "had " + count + " active jobs",
            all -> active(all).size() == count)
        .stream()
        .flatMap(one -> active(List.of(one)).stream())
        .toList();
  }

  private static List<String> active(List<CronJob> all) {
    return all.stream()
        .filter(one -> one.getStatus() != null)
        .flatMap(one -> one.getStatus().getActive().stream())
        .map(ObjectReference::getName)
        .toList();
  }
}
