package kontiki.orchestrator.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobSpecBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatus;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Resource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that CronJobs start each Job on time and exactly once, under faults. */
@Tag("long")
class CronJobSimulationTest {
  private static CronJob cronJob(UnaryOperator<CronJobSpecBuilder> spec) {
    CronJobSpecBuilder made =
        new CronJobSpecBuilder()
            .withSchedule("*/5 * * * *")
            .withConcurrencyPolicy("Allow")
            .withSuccessfulJobsHistoryLimit(3)
            .withFailedJobsHistoryLimit(1)
            .withNewJobTemplate()
            .withNewSpec()
            .withCompletions(1)
            .withNewTemplate()
            .withNewSpec()
            .withRestartPolicy("Never")
            .addNewContainer()
            .withName("work")
            .withImage("one")
            .endContainer()
            .endSpec()
            .endTemplate()
            .endSpec()
            .endJobTemplate();
    return new CronJobBuilder()
        .withNewMetadata()
        .withName("tick")
        .withNamespace("default")
        .endMetadata()
        .withSpec(spec.apply(made).build())
        .build();
  }

  private static ControllerSimulation simulation(long seed) {
    ControllerSimulation sim = new ControllerSimulation(seed);
    sim.addNode("n1");
    return sim;
  }

  private static Resource<CronJob> cronJobs(ControllerSimulation sim) {
    return sim.client.resource(CronJob.class).inNamespace("default");
  }

  private static CronJobStatus status(ControllerSimulation sim) {
    CronJobStatus status = cronJobs(sim).get("tick").getStatus();
    return status == null ? new CronJobStatus() : status;
  }

  private static List<Job> jobs(ControllerSimulation sim) {
    return sim.client.resource(Job.class).listAll(ListOptions.ALL).items();
  }

  private static boolean isRunning(Job job) {
    return job.getMetadata().getDeletionTimestamp() == null
        && (job.getStatus() == null
            || job.getStatus().getConditions().stream()
                .noneMatch(c -> Set.of("Complete", "Failed").contains(c.getType())));
  }

  private static long running(ControllerSimulation sim) {
    return jobs(sim).stream().filter(CronJobSimulationTest::isRunning).count();
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {301, 302, 303, 304, 305, 306})
  void startsOneJobPerScheduleAndLimitsHistory(long seed) {
    ControllerSimulation sim = simulation(seed);
    sim.nodes.exits(pod -> Optional.of(0));
    cronJobs(sim).create(cronJob(s -> s));
    Set<String> seen = new HashSet<>();
    sim.invariant(() -> {
      jobs(sim).forEach(job -> seen.add(job.getMetadata().getName()));
      return running(sim) <= 1;
    });
    sim.faults(true);
    for (int round = 1; round <= 6; round++) {
      Instant due = Instant.parse("2026-01-01T00:00:00Z").plusSeconds(round * 300L);
      sim.clock.advanceTo(due);
      sim.run(300);
      if (round % 2 == 0) {
        sim.startStandby();
        sim.takeOver();
      }
      sim.settle(() ->
          running(sim) == 0
              && status(sim).getActive().isEmpty()
              && due.toString().equals(status(sim).getLastScheduleTime()));
      sim.faults(true);
    }
    sim.settle(() -> jobs(sim).size() == 3);
    long first = Instant.parse("2026-01-01T00:05:00Z").getEpochSecond() / 60;
    assertThat(seen)
        .containsExactlyInAnyOrder(
            "tick-" + first,
            "tick-" + (first + 5),
            "tick-" + (first + 10),
            "tick-" + (first + 15),
            "tick-" + (first + 20),
            "tick-" + (first + 25));
    assertThat(status(sim).getLastScheduleTime()).isEqualTo("2026-01-01T00:30:00Z");
    assertThat(status(sim).getLastSuccessfulTime()).isNotEmpty();
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {311, 312, 313, 314})
  void forbidPolicyPreventsConcurrentJobs(long seed) {
    ControllerSimulation sim = simulation(seed);
    cronJobs(sim).create(cronJob(s -> s.withConcurrencyPolicy("Forbid")));
    sim.invariant(() -> running(sim) <= 1);
    sim.faults(true);
    for (int round = 0; round < 4; round++) {
      sim.clock.advance(Duration.ofMinutes(5));
      sim.run(200);
      sim.startStandby();
      sim.takeOver();
    }
    sim.settle(() -> running(sim) == 1);
    assertThat(jobs(sim)).hasSize(1);
    sim.clock.advance(Duration.ofMinutes(5));
    sim.settle(() ->
        sim.events.contains(
            "JobAlreadyActive: Not starting job because prior execution is running and concurrency"
                + " policy is Forbid"));
    sim.nodes.exits(pod -> Optional.of(0));
    sim.settle(() -> jobs(sim).size() == 2 && running(sim) == 0);
  }

  @Test
  void replacesTheRunningJob() {
    ControllerSimulation sim = simulation(321);
    cronJobs(sim).create(cronJob(s -> s.withConcurrencyPolicy("Replace")));
    sim.clock.advance(Duration.ofMinutes(5));
    sim.settle(() -> running(sim) == 1 && sim.activePods().size() == 1);
    String first = jobs(sim).get(0).getMetadata().getName();
    sim.clock.advance(Duration.ofMinutes(5));
    sim.settle(() -> jobs(sim).size() == 1 && sim.activePods().size() == 1);
    assertThat(jobs(sim).get(0).getMetadata().getName()).isNotEqualTo(first);
    assertThat(status(sim).getActive()).hasSize(1);
    assertThat(sim.events).contains("SuccessfulDelete: Deleted job " + first);
  }

  @Test
  void startsNothingWhileSuspendedOrPastDeadline() {
    ControllerSimulation sim = simulation(331);
    cronJobs(sim).create(cronJob(s -> s.withSuspend(true).withStartingDeadlineSeconds(60L)));
    sim.clock.advance(Duration.ofMinutes(7));
    sim.settle(() -> true);
    cronJobs(sim).mergePatch("tick", Map.of("spec", Map.of("suspend", false)));
    sim.settle(() ->
        sim.events.contains(
            "MissSchedule: Missed scheduled time to start a job: Thu, 01 Jan 2026 00:05:00 +0000"));
    assertThat(jobs(sim)).isEmpty();
    sim.clock.advance(Duration.ofMinutes(3));
    sim.settle(() -> jobs(sim).size() == 1);
  }

  @Test
  void runsOnlyLatestMissedSchedule() {
    ControllerSimulation sim = simulation(341);
    cronJobs(sim).create(cronJob(s -> s.withTimeZone("Asia/Kolkata")));
    sim.settle(() -> true);
    sim.clock.advance(Duration.ofHours(20));
    sim.settle(() -> jobs(sim).size() == 1);
    assertThat(sim.events).anyMatch(e -> e.startsWith("TooManyMissedTimes: "));
    assertThat(jobs(sim).get(0).getMetadata().getAnnotations())
        .containsEntry(
            "batch.kubernetes.io/cronjob-scheduled-timestamp", "2026-01-02T01:30:00+05:30");
  }

  @Test
  void reportsScheduleThatNeverMatches() {
    ControllerSimulation sim = simulation(9);
    sim.client
        .resource(CronJob.class)
        .inNamespace("default")
        .create(cronJob(spec -> spec.withSchedule("0 0 30 2 *")));
    sim.settle(() -> sim.events.stream().anyMatch(event -> event.startsWith("InvalidSchedule")));
  }
}
