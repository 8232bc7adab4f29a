package kontiki.node.kubelet.probe;

import static kontiki.node.kubelet.KubeletUnderTest.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.ProbeBuilder;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import kontiki.node.cri.fake.FakeRuntime;
import kontiki.node.kubelet.RuntimeCalls;
import kontiki.node.kubelet.plan.ContainerRun;
import kontiki.node.kubelet.plan.Containers;
import kontiki.node.kubelet.plan.Health;
import kontiki.node.kubelet.plan.PodRuns;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests probes of containers that the runtime does not have, so every exec probe returns an error.
 */
class ProbesTest {
  private static final List<String> COMMAND = List.of("check");
  private static final Probe PROBE =
      new ProbeBuilder()
          .withFailureThreshold(1)
          .withPeriodSeconds(1)
          .withNewExec()
          .withCommand(COMMAND)
          .endExec()
          .build();

  private final RuntimeCalls calls = new RuntimeCalls(new FakeRuntime(InstantSource.system()));
  private final Queue<Probes.Unhealthy> events = new ConcurrentLinkedQueue<>();
  private final Probes probes =
      new Probes(
          new Handlers(calls.runtime()),
          () -> {},
          events::add,
          new ProbeCounts(),
          new ObjectMetaBuilder().withUid("u").build());

  @AfterEach
  void close() {
    probes.close();
  }

  @Test
  void aProbeThatCouldNotRunRestartsNothing() {
    update(
        new PodSpecBuilder().addToContainers(container("c").withLivenessProbe(PROBE).build()),
        null);

    await(() -> "the probe was not repeated", () -> events.size() >= 2);

    assertThat(events.element().message()).startsWith("Liveness probe errored");
    assertThat(probes.health()).isEqualTo(Health.GOOD);
  }

  @Test
  void aNewKubeletKeepsTheResultsOfTheLastForSidecarsToo() {
    PodStatus earlier =
        new PodStatusBuilder()
            .addNewInitContainerStatus()
            .withContainerID("x://ready")
            .withStarted(true)
            .withReady(true)
            .endInitContainerStatus()
            .addNewContainerStatus()
            .withContainerID("x://started")
            .withStarted(true)
            .withReady(false)
            .endContainerStatus()
            .build();

    update(
        new PodSpecBuilder()
            .addToInitContainers(probed("ready"))
            .addToContainers(probed("started"), probed("new")),
        earlier);

    assertThat(probes.health().starting()).containsExactly("new");
    assertThat(probes.health().unready()).containsExactlyInAnyOrder("started", "new");
  }

  @Test
  void aPodRunsOnlySoManyChecksAtOnce() {
    RuntimeCalls.Hold hold = calls.hold("execSync", COMMAND);
    int count = 3 * Probes.MAX_CONCURRENT;
    update(
        new PodSpecBuilder()
            .withContainers(
                IntStream.range(0, count)
                    .mapToObj(i -> container("c" + i).withReadinessProbe(PROBE).build())
                    .toList()),
        null);

    await(() -> "too few checks", () -> calls.of("execSync").size() >= Probes.MAX_CONCURRENT);
    assertThat(calls.of("execSync")).hasSize(Probes.MAX_CONCURRENT);

    hold.release();
    await(
        () -> "some never had a turn",
        () -> events.stream().map(Probes.Unhealthy::container).distinct().count() == count);
  }

  private static ContainerBuilder container(String name) {
    return new ContainerBuilder().withName(name);
  }

  private static Container probed(String name) {
    return container(name).withStartupProbe(PROBE).withReadinessProbe(PROBE).build();
  }

  /** Marks each container as running, with its name as its ID. */
  private void update(PodSpecBuilder spec, PodStatus earlier) {
    Pod pod = new PodBuilder().withSpec(spec.build()).build();
    List<ContainerRun> runs =
        Containers.all(pod.getSpec()).stream()
            .map(Container::getName)
            .map(name ->
                new ContainerRun(
                    name,
                    "s",
                    name,
                    0,
                    ContainerRun.State.RUNNING,
                    Instant.EPOCH,
                    Instant.EPOCH,
                    null,
                    0,
                    "",
                    "",
                    "",
                    "",
                    "",
                    null))
            .toList();
    probes.update(pod, new PodRuns(List.of(), runs), "", earlier);
  }
}
