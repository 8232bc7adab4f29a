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
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import kontiki.node.cri.fake.FakeRuntime;
import kontiki.node.kubelet.RuntimeCallRecorder;
import kontiki.node.kubelet.plan.ContainerInstance;
import kontiki.node.kubelet.plan.PodRuntimeState;
import kontiki.node.kubelet.plan.PodSpecContainers;
import kontiki.node.kubelet.plan.ProbeResults;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests probes of containers that the runtime does not have, so every exec probe returns an error.
 */
class PodProbeManagerTest {
  private static final List<String> COMMAND = List.of("check");
  private static final Probe PROBE =
      new ProbeBuilder()
          .withFailureThreshold(1)
          .withPeriodSeconds(1)
          .withNewExec()
          .withCommand(COMMAND)
          .endExec()
          .build();

  private final RuntimeCallRecorder calls =
      new RuntimeCallRecorder(new FakeRuntime(InstantSource.system()));
  private final Queue<PodProbeManager.ProbeEvent> events = new ConcurrentLinkedQueue<>();
  private ContainerPauses pauses;
  private PodProbeManager probes;

  @BeforeEach
  void open(@TempDir Path rootDir) {
    pauses = new ContainerPauses(rootDir);
    probes =
        new PodProbeManager(
            new ProbeAndHookRunner(calls.runtime()),
            pauses,
            () -> {},
            events::add,
            new ProbeMetrics(),
            new ObjectMetaBuilder().withUid("u").build());
  }

  @AfterEach
  void close() {
    probes.close();
  }

  @Test
  void probeErrorDoesNotRestartContainer() {
    update(
        new PodSpecBuilder().addToContainers(container("c").withLivenessProbe(PROBE).build()),
        null);

    await(() -> "the probe was not repeated", () -> events.size() >= 2);

    assertThat(events.element().message()).startsWith("Liveness probe errored");
    assertThat(probes.health()).isEqualTo(ProbeResults.HEALTHY);
  }

  @Test
  void aFailureCountsOnlyIfNoBackupHasPausedTheContainerMeanwhile() throws IOException {
    Files.createDirectory(pauses.directory());
    Files.write(
        pauses.file("paused"),
        ContainerPauses.content(System.nanoTime() + TimeUnit.HOURS.toNanos(1)));
    Files.write(pauses.file("resumed"), ContainerPauses.content(System.nanoTime()));
    update(
        new PodSpecBuilder()
            .addToContainers(container("paused").withLivenessProbe(PROBE).build())
            .addToContainers(container("resumed").withLivenessProbe(PROBE).build()),
        null);

    await(() -> "the probes were not repeated", () -> events.size() >= 2);

    assertThat(events).allMatch(event -> event.container().equals("resumed"));
  }

  @Test
  void keepsResultsAcrossKubeletRestartIncludingSidecars() {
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
  void limitsConcurrentProbesPerPod() {
    RuntimeCallRecorder.Hold hold = calls.hold("execSync", COMMAND);
    int count = 3 * PodProbeManager.MAX_CONCURRENT;
    update(
        new PodSpecBuilder()
            .withContainers(
                IntStream.range(0, count)
                    .mapToObj(i -> container("c" + i).withReadinessProbe(PROBE).build())
                    .toList()),
        null);

    await(
        () -> "too few checks",
        () -> calls.of("execSync").size() >= PodProbeManager.MAX_CONCURRENT);
    assertThat(calls.of("execSync")).hasSize(PodProbeManager.MAX_CONCURRENT);

    hold.release();
    await(
        () -> "some probes never ran",
        () ->
            events.stream().map(PodProbeManager.ProbeEvent::container).distinct().count() == count);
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
    List<ContainerInstance> runs =
        PodSpecContainers.all(pod.getSpec()).stream()
            .map(Container::getName)
            .map(name ->
                new ContainerInstance(
                    name,
                    "s",
                    name,
                    0,
                    ContainerInstance.State.RUNNING,
                    new ContainerInstance.Times(Instant.EPOCH, Instant.EPOCH, null),
                    new ContainerInstance.Exit(0, "", ""),
                    new ContainerInstance.Source("", "", ""),
                    null,
                    null))
            .toList();
    probes.update(pod, new PodRuntimeState(List.of(), runs), "", earlier);
  }
}
