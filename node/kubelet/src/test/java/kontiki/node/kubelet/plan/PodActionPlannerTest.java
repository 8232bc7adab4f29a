package kontiki.node.kubelet.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PodActionPlannerTest {
  private static final Instant NOW = Instant.parse("2026-01-01T00:10:00Z");

  private final List<SandboxInstance> sandboxes = new ArrayList<>();
  private final List<ContainerInstance> containers = new ArrayList<>();
  private ProbeResults health = ProbeResults.HEALTHY;
  private Map<String, CrashLoopBackoff> crashLoops = Map.of();

  @Test
  void createsSandboxThenContainers() {
    PodSpec spec = spec("Always", container("a"), container("b"));
    assertThat(decide(spec).sandboxAttempt()).isZero();
    assertThat(decide(spec).starts()).isEmpty();
    sandbox("s", 0, true);
    assertThat(decide(spec).starts())
        .containsExactly(new PodActions.Start("a", 0), new PodActions.Start("b", 0));
    run("s", "a", 0, ContainerInstance.State.RUNNING, 0);
    run("s", "b", 0, ContainerInstance.State.RUNNING, 0);
    assertThat(decide(spec).isEmpty()).isTrue();
  }

  @Test
  void replacesDeadSandboxWithNextAttempt() {
    PodSpec spec = spec("Always", container("a"));
    sandbox("s", 4, false);
    run("s", "a", 0, ContainerInstance.State.EXITED, 137);
    PodActions actions = decide(spec);
    assertThat(actions.sandboxAttempt()).isEqualTo(5);
    assertThat(actions.stopPod()).isFalse();
    assertThat(decide(spec("Never", container("a"))).sandboxAttempt()).isNull();
  }

  @Test
  void initContainerThatCrashesSandboxBacksOff() {
    PodSpec spec =
        new PodSpecBuilder(spec("Always", container("main")))
            .addToInitContainers(container("init"))
            .build();
    sandbox("old", 0, false);
    run("old", "init", 0, ContainerInstance.State.EXITED, 137);
    sandbox("new", 1, true);

    assertThat(decide(spec).crashLoops()).containsKey("init");
  }

  @Test
  void doesNotUseSandboxWithoutIp() {
    PodSpec spec = spec("Always", container("a"));
    sandboxes.add(new SandboxInstance("s", 0, true, false, NOW, List.of()));
    assertThat(decide(spec).sandboxAttempt()).isEqualTo(1);
    assertThat(decide(spec).stopPod()).isTrue();
  }

  @Test
  void runsInitContainersSequentially() {
    PodSpec spec =
        new PodSpecBuilder(spec("Always", container("main")))
            .addToInitContainers(container("i1"), container("i2"))
            .build();
    sandbox("s", 0, true);
    assertThat(decide(spec).starts()).containsExactly(new PodActions.Start("i1", 0));
    run("s", "i1", 0, ContainerInstance.State.RUNNING, 0);
    assertThat(decide(spec).isEmpty()).isTrue();
    containers.clear();
    run("s", "i1", 0, ContainerInstance.State.EXITED, 0);
    assertThat(decide(spec).starts()).containsExactly(new PodActions.Start("i2", 0));
    run("s", "i2", 0, ContainerInstance.State.EXITED, 0);
    assertThat(decide(spec).starts()).containsExactly(new PodActions.Start("main", 0));
  }

  @Test
  void rerunsInitContainersInNewSandbox() {
    PodSpec spec =
        new PodSpecBuilder(spec("Always", container("main")))
            .addToInitContainers(container("init"))
            .build();
    sandbox("old", 0, false);
    run("old", "init", 0, ContainerInstance.State.EXITED, 0);
    run("old", "main", 0, ContainerInstance.State.EXITED, 137);
    sandboxes.add(new SandboxInstance("new", 1, true, false, NOW, List.of("10.0.0.2")));
    assertThat(decide(spec).starts()).containsExactly(new PodActions.Start("init", 1));
  }

  @Test
  void failedInitContainerStopsPodWithRestartPolicyNever() {
    PodSpec spec =
        new PodSpecBuilder(spec("Never", container("main")))
            .addToInitContainers(container("init"))
            .build();
    sandbox("s", 0, true);
    run("s", "init", 0, ContainerInstance.State.EXITED, 1);
    PodActions actions = decide(spec);
    assertThat(actions.stopPod()).isTrue();
    assertThat(actions.starts()).isEmpty();
  }

  @Test
  void sidecarOnlyNeedsToStartAndIsRestarted() {
    Container sidecar = new ContainerBuilder(container("side")).withRestartPolicy("Always").build();
    PodSpec spec =
        new PodSpecBuilder(spec("Never", container("main"))).addToInitContainers(sidecar).build();
    sandbox("s", 0, true);
    assertThat(decide(spec).starts()).containsExactly(new PodActions.Start("side", 0));
    ContainerInstance side = run("s", "side", 0, ContainerInstance.State.RUNNING, 0);
    health = new ProbeResults(Set.of(side.id()), Set.of(), Map.of());
    assertThat(decide(spec).isEmpty()).as("its startup probe has not succeeded").isTrue();
    health = ProbeResults.HEALTHY;
    assertThat(decide(spec).starts()).containsExactly(new PodActions.Start("main", 0));
    run("s", "main", 0, ContainerInstance.State.RUNNING, 0);
    containers.remove(side);
    run("s", "side", 0, ContainerInstance.State.EXITED, 1);
    assertThat(decide(spec).starts()).containsExactly(new PodActions.Start("side", 1));
    containers.removeIf(run -> run.name().equals("main"));
    run("s", "main", 0, ContainerInstance.State.EXITED, 0);
    containers.removeIf(run -> run.name().equals("side"));
    run("s", "side", 1, ContainerInstance.State.RUNNING, 0);
    assertThat(decide(spec).stopPod()).as("the sidecar does not keep the pod alive").isTrue();
  }

  @Test
  void followsRestartPolicy() {
    sandbox("s", 0, true);
    run("s", "a", 0, ContainerInstance.State.EXITED, 0);
    assertThat(decide(spec("Always", container("a"))).starts()).hasSize(1);
    assertThat(decide(spec("OnFailure", container("a"))).stopPod()).isTrue();
    assertThat(decide(spec("Never", container("a"))).stopPod()).isTrue();
    containers.clear();
    run("s", "a", 0, ContainerInstance.State.EXITED, 9);
    assertThat(decide(spec("OnFailure", container("a"))).starts())
        .containsExactly(new PodActions.Start("a", 1));
    assertThat(decide(spec("Never", container("a"))).stopPod()).isTrue();
  }

  @Test
  void backoffDoublesUpToFiveMinutesAndResets() {
    PodSpec spec = spec("Always", container("a"));
    sandbox("s", 0, true);
    run("s", "a", 0, ContainerInstance.State.EXITED, 1);
    PodActions first = decide(spec);
    assertThat(first.starts()).as("the first restart is immediate").hasSize(1);
    assertThat(first.crashLoops())
        .containsEntry("a", new CrashLoopBackoff(Duration.ofSeconds(10), NOW));

    crashLoops = first.crashLoops();
    PodActions second = decide(spec);
    assertThat(second.starts()).isEmpty();
    assertThat(second.backingOff()).containsEntry("a", Duration.ofSeconds(10));
    assertThat(second.requeueAt()).isEqualTo(containers.getFirst().exitTime().plusSeconds(10));

    CrashLoopBackoff loop = new CrashLoopBackoff(Duration.ofSeconds(10), NOW.minusSeconds(60));
    Instant ended = NOW.minusSeconds(20);
    for (int seconds : new int[] {20, 40, 80, 160, 300, 300}) {
      loop = CrashLoopBackoff.next(loop, ended, NOW);
      assertThat(loop.delay()).hasSeconds(seconds);
    }
    CrashLoopBackoff old = new CrashLoopBackoff(Duration.ofMinutes(5), NOW.minusSeconds(3600));
    assertThat(CrashLoopBackoff.next(old, NOW, NOW).delay()).hasSeconds(10);
    assertThat(CrashLoopBackoff.earliestRestart(old, NOW)).isEqualTo(NOW);
  }

  @Test
  void killsContainerOnImageChangeOrFailedProbe() {
    sandbox("s", 0, true);
    ContainerInstance run = run("s", "a", 0, ContainerInstance.State.RUNNING, 0);
    Container changed = new ContainerBuilder(container("a")).withImage("other").build();
    assertThat(decide(spec("Always", changed)).kills())
        .extracting(PodActions.Kill::containerId)
        .containsExactly(run.id());
    health = new ProbeResults(Set.of(), Set.of(), Map.of(run.id(), "liveness"));
    assertThat(decide(spec("Always", container("a"))).kills())
        .extracting(PodActions.Kill::message)
        .containsExactly("Container a failed liveness probe, will be restarted");
  }

  @Test
  void usesProbeTerminationGracePeriod() {
    sandbox("s", 0, true);
    ContainerInstance run = run("s", "a", 0, ContainerInstance.State.RUNNING, 0);
    Container probed =
        new ContainerBuilder(container("a"))
            .withNewLivenessProbe()
            .withTerminationGracePeriodSeconds(5L)
            .endLivenessProbe()
            .withNewStartupProbe()
            .withTerminationGracePeriodSeconds(7L)
            .endStartupProbe()
            .build();
    health = new ProbeResults(Set.of(), Set.of(), Map.of(run.id(), "startup"));
    assertThat(decide(spec("Always", probed)).kills())
        .extracting(PodActions.Kill::graceSeconds)
        .containsExactly(7L);
    health = new ProbeResults(Set.of(), Set.of(), Map.of(run.id(), "liveness"));
    assertThat(decide(spec("Always", probed)).kills())
        .extracting(PodActions.Kill::graceSeconds)
        .containsExactly(5L);
  }

  @Test
  void backoffDoesNotOutlastClockThatWasSetBack() {
    assertThat(CrashLoopBackoff.mustWait(NOW.plusSeconds(300), NOW)).isTrue();
    assertThat(CrashLoopBackoff.mustWait(NOW.plusSeconds(300), NOW.minusSeconds(3600))).isFalse();
  }

  @Test
  void imageChangeResetsBackoff() {
    sandbox("s", 0, true);
    run("s", "a", 3, ContainerInstance.State.EXITED, 1);
    crashLoops = Map.of("a", new CrashLoopBackoff(Duration.ofMinutes(5), NOW));
    assertThat(decide(spec("Always", container("a"))).backingOff()).containsKey("a");
    PodActions corrected =
        decide(spec("Always", new ContainerBuilder(container("a")).withImage("corrected").build()));
    assertThat(corrected.starts()).containsExactly(new PodActions.Start("a", 4));
    assertThat(corrected.crashLoops()).isEmpty();
  }

  @Test
  void ephemeralContainerRunsOnceWithItsTarget() {
    PodSpec spec =
        new PodSpecBuilder(spec("Always", container("a")))
            .addNewEphemeralContainer()
            .withName("debug")
            .withImage("image")
            .endEphemeralContainer()
            .addNewEphemeralContainer()
            .withName("look")
            .withImage("image")
            .withTargetContainerName("a")
            .endEphemeralContainer()
            .build();
    sandbox("s", 0, true);
    assertThat(decide(spec).starts())
        .containsExactly(new PodActions.Start("debug", 0), new PodActions.Start("a", 0));
    ContainerInstance target = run("s", "a", 0, ContainerInstance.State.RUNNING, 0);
    run("s", "debug", 0, ContainerInstance.State.EXITED, 1);
    assertThat(decide(spec).starts()).containsExactly(new PodActions.Start("look", 0, target.id()));
    run("s", "look", 0, ContainerInstance.State.RUNNING, 0);
    assertThat(decide(spec).isEmpty()).isTrue();
    containers.remove(target);
    run("s", "a", 0, ContainerInstance.State.EXITED, 0);
    PodSpec once = new PodSpecBuilder(spec).withRestartPolicy("Never").build();
    assertThat(decide(once).stopPod()).as("the container does not keep the pod alive").isTrue();
  }

  @Test
  void stopsFinishedPodOnce() {
    PodSpec spec = spec("Never", container("a"));
    sandbox("s", 0, false);
    run("s", "a", 0, ContainerInstance.State.EXITED, 0);
    assertThat(decide(spec).isEmpty()).isTrue();
  }

  private PodActions decide(PodSpec spec) {
    return PodActionPlanner.decide(
        new PodActionPlanner.Input(
            spec, false, new PodRuntimeState(sandboxes, containers), health, crashLoops, NOW));
  }

  private void sandbox(String id, int attempt, boolean ready) {
    sandboxes.add(
        new SandboxInstance(
            id,
            attempt,
            ready,
            false,
            NOW.minusSeconds(60),
            ready ? List.of("10.0.0.1") : List.of()));
  }

  private ContainerInstance run(
      String sandbox, String name, int attempt, ContainerInstance.State state, int exitCode) {
    ContainerInstance run =
        new ContainerInstance(
            sandbox + name + attempt,
            sandbox,
            name,
            attempt,
            state,
            new ContainerInstance.Times(
                NOW.minusSeconds(50),
                NOW.minusSeconds(49),
                state == ContainerInstance.State.EXITED ? NOW.minusSeconds(1) : null),
            new ContainerInstance.Exit(exitCode, "", ""),
            new ContainerInstance.Source(
                "image", "sha256:1", ContainerSpecHash.of(container(name))),
            null,
            null);
    containers.add(run);
    return run;
  }

  private static Container container(String name) {
    return new ContainerBuilder().withName(name).withImage("image").build();
  }

  private static PodSpec spec(String policy, Container... containers) {
    return new PodSpecBuilder().withRestartPolicy(policy).addToContainers(containers).build();
  }
}
