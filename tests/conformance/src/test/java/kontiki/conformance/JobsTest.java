package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.Pods;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for Job completion and pod ownership. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class JobsTest {
  static final String FOREVER = "exec sleep 3600";
  private static final String INDEXED = "completionMode: Indexed, completions: ";

  @Test
  @DisplayName(
      "Job should run a job to completion when tasks sometimes fail and are locally restarted")
  void restartsFailedContainersInPlace(TestNamespace space) {
    space.create(
        Job.class,
        """
        metadata: {name: work}
        spec:
          parallelism: 2
          completions: 4
          template:
            metadata: {labels: {app: work}}
            spec:
              restartPolicy: OnFailure
              containers:
              - name: main
                image: %s
                command: [sh, -c, 'test -f /data/tried || { touch /data/tried; exit 1; }']
                volumeMounts: [{name: data, mountPath: /data}]
              volumes: [{name: data, emptyDir: {}}]
        """
            .formatted(TestNamespace.IMAGE));
    awaitCondition(space, "Complete");
    assertThat(pods(space))
        .hasSize(4)
        .allMatch(pod -> Pods.phase(pod).equals("Succeeded"))
        .allMatch(pod -> pod.getStatus().getContainerStatuses().getFirst().getRestartCount() == 1);
  }

  @Test
  @DisplayName(
      "Job should create pods for an Indexed job with completion indexes and specified hostname")
  void indexedJobPodsGetTheirIndex(TestNamespace space) {
    create(space, INDEXED + "4, parallelism: 4", "test $(hostname) = work-$JOB_COMPLETION_INDEX");
    Job done = awaitCondition(space, "Complete");
    assertThat(done.getStatus().getCompletedIndexes()).isEqualTo("0-3");
    assertThat(pods(space))
        .extracting(pod ->
            pod.getMetadata().getAnnotations().get("batch.kubernetes.io/job-completion-index"))
        .containsExactlyInAnyOrder("0", "1", "2", "3");
  }

  @Test
  @DisplayName("Job should delete a job")
  void deletingJobDeletesItsPods(TestNamespace space) {
    create(space, "parallelism: 2, completions: 2", FOREVER);
    WorkloadFixtures.awaitReady(space, "work", 2);
    space.of(Job.class).delete("work", DeleteOptions.DEFAULT.propagating("Background"));
    space.awaitDeleted(Job.class, "work");
    WorkloadFixtures.awaitNone(space, Pod.class, "app=work");
  }

  @Test
  @DisplayName("Job should adopt matching orphans and release non-matching pods")
  void adoptsAndReleasesPods(TestNamespace space) {
    create(space, "parallelism: 2, completions: 2", FOREVER);
    List<Pod> pods = WorkloadFixtures.awaitReady(space, "work", 2);
    Job job = space.of(Job.class).get("work");
    String first = WorkloadFixtures.name(pods.getFirst());
    patch(space, first, "{\"metadata\":{\"ownerReferences\":null}}");
    var adopted =
        space.await(Pod.class, first, "was adopted", pod -> Owners.isControlledBy(pod, job));
    assertThat(WorkloadFixtures.uid(adopted)).isEqualTo(WorkloadFixtures.uid(pods.getFirst()));
    patch(
        space,
        first,
        """
        {"metadata": {"labels": {"job-name": null, "batch.kubernetes.io/job-name": null,
          "controller-uid": null, "batch.kubernetes.io/controller-uid": null}}}
        """);
    var released =
        space.await(Pod.class, first, "was released", pod -> Owners.controllerOf(pod).isEmpty());
    assertThat(Pods.isActive(released)).isTrue();
  }

  @Test
  @DisplayName("Job should manage the lifecycle of a job")
  void jobLifecycle(TestNamespace space) {
    create(space, "suspend: true, parallelism: 2, completions: 2", FOREVER);
    awaitCondition(space, "Suspended");
    assertThat(pods(space)).isEmpty();
    Job patched =
        WorkloadFixtures.patch(
            space, Job.class, "work", "{\"metadata\":{\"labels\":{\"test\":\"patched\"}}}");
    assertThat(patched.getMetadata().getLabels()).containsEntry("test", "patched");
    Job replaced = space.of(Job.class).get("work");
    replaced.getMetadata().setResourceVersion(null);
    replaced.getSpec().setSuspend(false);
    assertThat(space.of(Job.class).update(replaced).getSpec().getSuspend()).isFalse();
    WorkloadFixtures.awaitReady(space, "work", 2);
    assertThat(space.admin().resource(Job.class).list(ListOptions.labels("test=patched")).items())
        .anyMatch(job -> WorkloadFixtures.uid(job).equals(WorkloadFixtures.uid(replaced)));
    space
        .of(Job.class)
        .deleteCollection(
            DeleteOptions.DEFAULT.propagating("Background"), ListOptions.labels("test=patched"));
    space.awaitDeleted(Job.class, "work");
    WorkloadFixtures.awaitNone(space, Pod.class, "app=work");
  }

  @Test
  @DisplayName("Job with successPolicy should succeeded when all indexes succeeded")
  void successPolicyWithAllIndexes(TestNamespace space) {
    create(
        space,
        INDEXED + "2, parallelism: 2, successPolicy: {rules: [{succeededIndexes: 0-1}]}",
        "exit 0");
    assertThat(succeeded(space)).isEqualTo("0,1");
  }

  @Test
  @DisplayName(
      "Job with successPolicy succeededIndexes rule should succeeded even when some indexes remain"
          + " pending")
  void successPolicyWithSucceededIndexes(TestNamespace space) {
    create(
        space,
        INDEXED + "2, parallelism: 2, successPolicy: {rules: [{succeededIndexes: '0'}]}",
        "test $JOB_COMPLETION_INDEX = 0 || " + FOREVER);
    assertThat(succeeded(space)).isEqualTo("0");
  }

  @Test
  @DisplayName(
      "Job with successPolicy succeededCount rule should succeeded even when some indexes remain"
          + " pending")
  void successPolicyWithSucceededCount(TestNamespace space) {
    create(
        space,
        INDEXED + "2, parallelism: 2, successPolicy: {rules: [{succeededCount: 1}]}",
        "test $JOB_COMPLETION_INDEX = 0 || " + FOREVER);
    assertThat(succeeded(space)).isEqualTo("0");
  }

  /** Returns the indexes that had succeeded when the success policy completed the Job. */
  private static String succeeded(TestNamespace space) {
    Job done = awaitCondition(space, "Complete");
    assertThat(condition(done, "SuccessCriteriaMet").map(JobCondition::getReason))
        .contains("SuccessPolicy");
    assertThat(condition(done, "Complete").map(JobCondition::getReason)).contains("SuccessPolicy");
    assertThat(Objects.requireNonNullElse(done.getStatus().getActive(), 0)).isZero();
    return done.getStatus().getCompletedIndexes();
  }

  /** Creates a Job named {@code work} whose pods run a script once. */
  static void create(TestNamespace space, String spec, String script) {
    space.create(
        Job.class,
        """
        metadata: {name: work}
        spec: {%s, template: {metadata: {labels: {app: work}}, spec: {
          restartPolicy: Never, terminationGracePeriodSeconds: 1,
          containers: [{name: main, image: %s, command: [sh, -c, '%s']}]}}}
        """
            .formatted(spec, TestNamespace.IMAGE, script));
  }

  static Job awaitCondition(TestNamespace space, String type) {
    return space.await(Job.class, "work", "was " + type, job -> condition(job, type).isPresent());
  }

  static Optional<JobCondition> condition(Job job, String type) {
    return job.getStatus() == null
        ? Optional.empty()
        : job.getStatus().getConditions().stream()
            .filter(c -> c.getType().equals(type) && c.getStatus().equals("True"))
            .findFirst();
  }

  static List<Pod> pods(TestNamespace space) {
    return WorkloadFixtures.all(space, Pod.class, "app=work");
  }

  private static void patch(TestNamespace space, String pod, String json) {
    Pod patched = WorkloadFixtures.patch(space, Pod.class, pod, json);
    assertThat(patched.getMetadata().getName()).as(Json.text(patched)).isEqualTo(pod);
  }
}
