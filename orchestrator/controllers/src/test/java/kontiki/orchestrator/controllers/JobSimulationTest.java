package kontiki.orchestrator.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.fabric8.kubernetes.api.model.batch.v1.JobSpec;
import io.fabric8.kubernetes.api.model.batch.v1.JobSpecBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.schema.TypedReader;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.Validation;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that Jobs finish under faults, without excess pods and without counting a pod twice. */
@Tag("long")
class JobSimulationTest {
  private static Job job(UnaryOperator<JobSpecBuilder> spec) {
    JobSpec made =
        spec.apply(
                new JobSpecBuilder()
                    .withParallelism(1)
                    .withCompletions(1)
                    .withNewTemplate()
                    .withNewSpec()
                    .withRestartPolicy("Never")
                    .addNewContainer()
                    .withName("work")
                    .withImage("one")
                    .endContainer()
                    .endSpec()
                    .endTemplate())
            .build();
    return new JobBuilder()
        .withNewMetadata()
        .withName("sum")
        .withNamespace("default")
        .endMetadata()
        .withSpec(made)
        .build();
  }

  private static ControllerSimulation simulation(long seed) {
    ControllerSimulation sim = new ControllerSimulation(seed);
    sim.addNode("n1");
    sim.addNode("n2");
    return sim;
  }

  private static Resource<Job> jobs(ControllerSimulation sim) {
    return sim.client.resource(Job.class).inNamespace("default");
  }

  private static JobStatus status(ControllerSimulation sim) {
    JobStatus status = jobs(sim).get("sum").getStatus();
    return status == null ? new JobStatus() : status;
  }

  private static boolean hasCondition(ControllerSimulation sim, String condition) {
    return status(sim).getConditions().stream()
        .anyMatch(c -> c.getType().equals(condition) && c.getStatus().equals("True"));
  }

  private static JobCondition condition(ControllerSimulation sim, String type) {
    return status(sim).getConditions().stream()
        .filter(c -> c.getType().equals(type))
        .findFirst()
        .orElseThrow();
  }

  private static int number(Integer value) {
    return value == null ? 0 : value;
  }

  private static List<Pod> all(ControllerSimulation sim) {
    return sim.pods().listAll(ListOptions.ALL).items();
  }

  /**
   * Checks that active pods never exceed the desired count, that successes never exceed the
   * succeeded pods, and that every status would pass API validation.
   */
  private static void installInvariant(ControllerSimulation sim, int parallelism) {
    StatusRules rules = new StatusRules();
    Set<String> succeeded = new HashSet<>();
    Set<String> ended = new HashSet<>();
    sim.invariant(() -> {
      for (Pod pod : all(sim)) {
        if (Pods.phase(pod).equals("Succeeded")) {
          succeeded.add(pod.getMetadata().getUid());
        }
        if (Pods.phase(pod).equals("Failed") || Pods.isTerminating(pod)) {
          ended.add(pod.getMetadata().getUid());
        }
      }
      Optional<Job> job = jobs(sim).find("sum");
      job.ifPresent(rules::check);
      JobStatus status = job.map(Job::getStatus).orElse(null);
      return sim.activePods().size() <= parallelism
          && (status == null
              || (number(status.getSucceeded()) <= succeeded.size()
                  && number(status.getFailed()) <= ended.size()));
    });
  }

  /** The API server's validation of Job status transitions. */
  private static final class StatusRules {
    private static final StructType TYPE = BuiltinSchemas.struct("batch/v1", "Job");

    private JsonObject before = new JsonObject();

    void check(Job job) {
      String text = new String(Json.write(job), StandardCharsets.UTF_8);
      JsonObject now = TypedReader.read(TYPE, kontiki.orchestrator.api.tree.Json.parseObject(text));
      if (!before.isEmpty()) {
        assertThat(Validation.status(TYPE, now, before)).as("%s after %s", now, before).isEmpty();
      }
      before = now;
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {201, 202, 203, 204, 205, 206, 207, 208})
  void countsEachPodOnceUnderFaultsAndRestarts(long seed) {
    ControllerSimulation sim = simulation(seed);
    installInvariant(sim, 3);
    sim.nodes.exits(pod ->
        sim.random.nextInt(3) > 0
            ? Optional.empty()
            : Optional.of(sim.random.nextInt(5) == 0 ? 1 : 0));
    jobs(sim).create(job(s -> s.withCompletions(7).withParallelism(3).withBackoffLimit(50)));
    sim.requestsPerFault(4);
    sim.faults(true);
    for (int round = 0; round < 4; round++) {
      sim.run(350);
      sim.startStandby();
      sim.run(50);
      sim.takeOver();
    }
    sim.run(400);
    sim.settle(() -> hasCondition(sim, "Complete"));
    assertThat(status(sim).getSucceeded()).isEqualTo(7);
    assertThat(all(sim)).filteredOn(p -> Pods.phase(p).equals("Succeeded")).hasSize(7);
    assertThat(all(sim)).allMatch(p -> p.getMetadata().getFinalizers().isEmpty());
    assertThat(status(sim).getCompletionTime()).isNotEmpty();
  }

  @Test
  void replacesAPodThatLeftTheSelectorDuringAFailover() {
    ControllerSimulation sim = simulation(1);
    sim.nodes.exits(_ -> Optional.empty());
    jobs(sim).create(job(s -> s.withCompletions(1)));
    sim.settle(() -> number(status(sim).getReady()) == 1);

    Pod pod = all(sim).getFirst();
    pod.getMetadata().setLabels(Map.of());
    sim.pods().update(pod);
    sim.startStandby();
    sim.takeOver();
    sim.settle(() -> true);

    assertThat(sim.activePods()).hasSize(2);
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {271, 272, 273, 274, 275, 276})
  void doesNotRecountPodsAfterFailoverWithStaleCache(long seed) {
    ControllerSimulation sim = simulation(seed);
    installInvariant(sim, 1);
    jobs(sim).create(job(s -> s.withCompletions(5)));
    sim.settle(() -> sim.activePods().size() == 1);
    sim.startStandby();
    int[] mayEnd = {3};
    sim.nodes.exits(pod -> mayEnd[0]-- > 0 ? Optional.of(0) : Optional.empty());
    sim.settle(() -> number(status(sim).getSucceeded()) == 3 && sim.activePods().size() == 1);
    sim.takeOver();
    sim.run(300);
    sim.nodes.exits(pod -> Optional.of(0));
    sim.settle(() -> hasCondition(sim, "Complete"));
    assertThat(status(sim).getSucceeded()).isEqualTo(5);
    assertThat(all(sim)).hasSize(5);
  }

  @Test
  void completesWithUpstreamReasons() {
    ControllerSimulation sim = simulation(211);
    sim.nodes.exits(pod -> Optional.of(0));
    jobs(sim).create(job(s -> s));
    sim.settle(() -> hasCondition(sim, "Complete"));
    assertThat(condition(sim, "SuccessCriteriaMet").getReason()).isEqualTo("CompletionsReached");
    assertThat(condition(sim, "Complete").getMessage())
        .isEqualTo("Reached expected number of succeeded pods");
    assertThat(sim.events)
        .anyMatch(e -> e.startsWith("SuccessfulCreate: Created pod: sum-"))
        .contains("Completed: Job completed");
    assertThat(sim.events.stream().filter(e -> e.startsWith("Completed"))).hasSize(1);
  }

  @Test
  void backsOffAndFailsAtBackoffLimit() {
    ControllerSimulation sim = simulation(212);
    installInvariant(sim, 1);
    sim.nodes.exits(pod -> Optional.of(2));
    jobs(sim).create(job(s -> s.withBackoffLimit(2)));
    sim.settle(() -> hasCondition(sim, "Failed"));
    List<Instant> starts =
        all(sim).stream()
            .map(pod -> Instant.parse(pod.getMetadata().getCreationTimestamp()))
            .sorted()
            .toList();
    assertThat(starts).hasSize(3);
    assertThat(Duration.between(starts.get(0), starts.get(1)))
        .isBetween(Duration.ofSeconds(10), Duration.ofSeconds(15));
    assertThat(Duration.between(starts.get(1), starts.get(2)))
        .isBetween(Duration.ofSeconds(20), Duration.ofSeconds(25));
    assertThat(condition(sim, "Failed").getReason()).isEqualTo("BackoffLimitExceeded");
    assertThat(status(sim).getFailed()).isEqualTo(3);
    assertThat(sim.events)
        .contains("BackoffLimitExceeded: Job has reached the specified backoff limit");
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {221, 222, 223, 224})
  void runsEachIndexOnce(long seed) {
    ControllerSimulation sim = simulation(seed);
    installInvariant(sim, 2);
    Set<String> failed = new HashSet<>();
    sim.nodes.exits(pod -> Optional.of(failed.add(pod.getSpec().getHostname()) ? 1 : 0));
    jobs(sim)
        .create(
            job(s ->
                s.withCompletionMode("Indexed")
                    .withCompletions(5)
                    .withParallelism(2)
                    .withBackoffLimitPerIndex(1)));
    sim.faults(true);
    sim.run(900);
    sim.startStandby();
    sim.run(100);
    sim.takeOver();
    sim.settle(() -> hasCondition(sim, "Complete"));
    assertThat(status(sim).getCompletedIndexes()).isEqualTo("0-4");
    assertThat(status(sim).getFailedIndexes()).isNullOrEmpty();
    assertThat(status(sim).getFailed()).isEqualTo(5);
  }

  @Test
  void failsAtDeadlineAndDeletesPods() {
    ControllerSimulation sim = simulation(231);
    jobs(sim)
        .create(job(s -> s.withParallelism(2).withCompletions(2).withActiveDeadlineSeconds(30L)));
    sim.settle(() -> number(status(sim).getReady()) == 2);
    sim.clock.advance(Duration.ofSeconds(30));
    sim.settle(() -> hasCondition(sim, "Failed"));
    assertThat(condition(sim, "Failed").getReason()).isEqualTo("DeadlineExceeded");
    assertThat(all(sim)).isEmpty();
    assertThat(status(sim).getFailed()).isEqualTo(2);
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {241, 242, 243})
  void suspendsAndResumes(long seed) {
    ControllerSimulation sim = simulation(seed);
    installInvariant(sim, 2);
    jobs(sim)
        .create(job(s -> s.withParallelism(2).withCompletions(2).withActiveDeadlineSeconds(60L)));
    sim.settle(() -> sim.activePods().size() == 2);
    jobs(sim).mergePatch("sum", Map.of("spec", Map.of("suspend", true)));
    sim.faults(true);
    sim.run(300);
    sim.settle(() -> hasCondition(sim, "Suspended") && all(sim).isEmpty());
    sim.advance(Duration.ofMinutes(5));
    jobs(sim).mergePatch("sum", Map.of("spec", Map.of("suspend", false)));
    sim.settle(() -> sim.activePods().size() == 2);
    sim.nodes.exits(pod -> Optional.of(0));
    sim.settle(() -> hasCondition(sim, "Complete"));
    assertThat(number(status(sim).getFailed())).isZero();
  }

  @Test
  void startsJobCreatedSuspendedOnResume() {
    ControllerSimulation sim = simulation(244);
    sim.nodes.exits(pod -> Optional.of(0));
    jobs(sim).create(job(s -> s.withSuspend(true)));
    sim.settle(() -> hasCondition(sim, "Suspended"));
    assertThat(all(sim)).isEmpty();
    assertThat(status(sim).getStartTime()).isNull();
    jobs(sim).mergePatch("sum", Map.of("spec", Map.of("suspend", false)));
    sim.settle(() -> hasCondition(sim, "Complete"));
    assertThat(sim.events).contains("Suspended: Job suspended", "Resumed: Job resumed");
  }

  @Test
  void clearsStartTimeOnSuspendAndResumesWithTheNewTemplate() {
    ControllerSimulation sim = simulation(245);
    jobs(sim).create(job(s -> s.withParallelism(1)));
    sim.settle(() -> sim.activePods().size() == 1);
    jobs(sim).mergePatch("sum", Map.of("spec", Map.of("suspend", true)));
    sim.settle(() -> hasCondition(sim, "Suspended") && all(sim).isEmpty());
    assertThat(status(sim).getStartTime()).isNull();
    jobs(sim)
        .mergePatch(
            "sum",
            Map.of(
                "spec",
                Map.of(
                    "suspend",
                    false,
                    "template",
                    Map.of("spec", Map.of("nodeSelector", Map.of("a", "b"))))));
    sim.settle(() -> sim.activePods().size() == 1);
    assertThat(sim.activePods().getFirst().getSpec().getNodeSelector()).containsEntry("a", "b");
    assertThat(status(sim).getStartTime()).isNotNull();
  }

  @Test
  void ignoresJobOfAnotherController() {
    ControllerSimulation sim = simulation(247);
    jobs(sim).create(job(s -> s.withManagedBy("example.com/other")));
    sim.settle(() -> true);
    assertThat(all(sim)).isEmpty();
  }

  @Test
  void replacesPodDeletedBeforeScheduling() {
    ControllerSimulation sim = new ControllerSimulation(246);
    jobs(sim).create(job(s -> s.withPodReplacementPolicy("Failed")));
    sim.settle(() -> sim.activePods().size() == 1);
    String name = sim.activePods().get(0).getMetadata().getName();
    sim.pods().delete(name, DeleteOptions.DEFAULT);
    sim.settle(() -> sim.activePods().size() == 1 && sim.pods().find(name).isEmpty());
    assertThat(status(sim).getFailed()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Background", "Foreground", "Orphan"})
  void removesFinalizersFromPodsOfDeletedJob(String policy) {
    ControllerSimulation sim = simulation(251);
    jobs(sim).create(job(s -> s.withParallelism(3).withCompletions(3)));
    sim.settle(() -> sim.activePods().size() == 3);
    jobs(sim).delete("sum", DeleteOptions.DEFAULT.propagating(policy));
    int left = policy.equals("Orphan") ? 3 : 0;
    sim.settle(() ->
        jobs(sim).find("sum").isEmpty()
            && all(sim).size() == left
            && all(sim).stream().allMatch(p -> p.getMetadata().getFinalizers().isEmpty()));
  }

  @Test
  void deletesFinishedJobAfterTtl() {
    ControllerSimulation sim = simulation(261);
    sim.nodes.exits(pod -> Optional.of(0));
    jobs(sim).create(job(s -> s.withTtlSecondsAfterFinished(100)));
    sim.settle(() -> hasCondition(sim, "Complete"));
    jobs(sim).mergePatch("sum", Map.of("spec", Map.of("ttlSecondsAfterFinished", 1000)));
    sim.clock.advance(Duration.ofSeconds(500));
    sim.run(200);
    assertThat(jobs(sim).find("sum")).isPresent();
    sim.clock.advance(Duration.ofSeconds(600));
    sim.settle(() -> jobs(sim).find("sum").isEmpty() && all(sim).isEmpty());
  }
}
