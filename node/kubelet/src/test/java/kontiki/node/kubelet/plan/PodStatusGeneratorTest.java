package kontiki.node.kubelet.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.HostIP;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodIP;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import kontiki.node.kubelet.KubeletUnderTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PodStatusGeneratorTest {
  private static final Instant NOW = Instant.parse("2026-01-01T00:10:00Z");

  private final List<ContainerInstance> runs = new ArrayList<>();

  @Test
  void ephemeralContainerIsReportedButDoesNotAffectPodStatus() {
    Pod pod = pod(3);
    run("main", ContainerInstance.State.RUNNING, 0);
    PodStatus waiting = status(pod);
    assertThat(waiting.getEphemeralContainerStatuses())
        .singleElement()
        .satisfies(status ->
            assertThat(status.getState().getWaiting().getReason()).isEqualTo("ContainerCreating"));
    assertThat(ready(waiting)).isEqualTo("True");

    run("debug", ContainerInstance.State.EXITED, 7);
    PodStatus ended = status(pod);
    ContainerStatus debug = ended.getEphemeralContainerStatuses().getFirst();
    assertThat(debug.getState().getTerminated().getExitCode()).isEqualTo(7);
    assertThat(debug.getReady()).isFalse();
    assertThat(debug.getStarted()).isNull();
    assertThat(ended.getPhase()).isEqualTo("Running");
    assertThat(ready(ended)).isEqualTo("True");

    runs.clear();
    run("main", ContainerInstance.State.EXITED, 0);
    run("debug", ContainerInstance.State.RUNNING, 0);
    assertThat(status(pod).getPhase()).isEqualTo("Succeeded");
  }

  @Test
  void setsObservedGeneration() {
    run("main", ContainerInstance.State.RUNNING, 0);
    PodStatus status = status(pod(3));
    assertThat(status.getObservedGeneration()).isEqualTo(3);
    assertThat(status.getConditions())
        .hasSize(5)
        .extracting(PodCondition::getObservedGeneration)
        .containsOnly(3L);
  }

  @Test
  void reportsOnePodIpPerFamily() {
    run("main", ContainerInstance.State.RUNNING, 0);
    PodStatus status = status(pod(1));
    assertThat(status.getPodIP()).isEqualTo("10.0.0.1");
    assertThat(status.getPodIPs()).extracting(PodIP::getIp).containsExactly("10.0.0.1", "fd00::2");
    assertThat(status.getHostIPs())
        .extracting(HostIP::getIp)
        .containsExactly("192.0.2.1", "fd00::1");
    Pod onNode = new PodBuilder(pod(1)).editSpec().withHostNetwork(true).endSpec().build();
    assertThat(status(onNode).getPodIPs())
        .extracting(PodIP::getIp)
        .containsExactly("192.0.2.1", "fd00::1");
  }

  @ParameterizedTest
  @CsvSource({"Never, PodFailed", "OnFailure, ContainersNotReady", "Always, ContainersNotReady"})
  void initContainerKilledByDeletionFailsThePod(String restartPolicy, String reason) {
    Pod pod = pod(1);
    pod.getSpec().setRestartPolicy(restartPolicy);
    pod.getSpec()
        .setInitContainers(
            List.of(new ContainerBuilder().withName("init").withImage("image").build()));
    run("init", ContainerInstance.State.EXITED, 137);
    PodStatus status = status(pod, true);
    assertThat(status.getPhase()).isEqualTo("Failed");
    assertThat(status.getConditions())
        .filteredOn(condition -> condition.getType().endsWith("Ready"))
        .extracting(PodCondition::getReason)
        .containsExactly(reason, reason);
  }

  @ParameterizedTest
  @CsvSource({"secretRef, /bin/$(V)", "configMapRef, /bin/value"})
  void startErrorLacksAVariableThatMayComeFromASecret(String source, String program) {
    String spec = "{containers: [{name: c, command: [/bin/$(V)], envFrom: [{%s: {name: s}}]}]}";
    Pod pod = pod(3);
    pod.setSpec(KubeletUnderTest.yaml(PodSpec.class, spec.formatted(source)));
    String error = "exec: \"%s\": permission denied";
    runs.add(
        new ContainerInstance(
            "id",
            "s",
            "c",
            0,
            ContainerInstance.State.EXITED,
            new ContainerInstance.Times(NOW, null, NOW),
            new ContainerInstance.Exit(128, "StartError", error.formatted("/bin/value")),
            new ContainerInstance.Source("i", "i", ""),
            null,
            null));
    assertThat(status(pod).toString()).contains(error.formatted(program));
  }

  private PodStatus status(Pod pod) {
    return status(pod, false);
  }

  private PodStatus status(Pod pod, boolean stopping) {
    SandboxInstance sandbox =
        new SandboxInstance("s", 0, true, false, NOW, List.of("10.0.0.1", "10.0.0.2", "fd00::2"));
    return PodStatusGenerator.of(
        new PodStatusInputs(
            pod,
            new PodRuntimeState(List.of(sandbox), runs),
            ProbeResults.HEALTHY,
            Map.of(),
            Map.of(),
            Map.of(),
            stopping,
            null,
            new PodStatusInputs.NodeFacts(List.of("192.0.2.1", "fd00::1"), () -> false),
            NOW),
        "containerd");
  }

  private static String ready(PodStatus status) {
    return status.getConditions().stream()
        .filter(condition -> condition.getType().equals("Ready"))
        .findFirst()
        .orElseThrow()
        .getStatus();
  }

  private void run(String name, ContainerInstance.State state, int exitCode) {
    runs.add(
        new ContainerInstance(
            name + "-1",
            "s",
            name,
            0,
            state,
            new ContainerInstance.Times(NOW, NOW, NOW),
            new ContainerInstance.Exit(exitCode, "", ""),
            new ContainerInstance.Source("image", "id", ""),
            null,
            null));
  }

  private static Pod pod(long generation) {
    return new PodBuilder()
        .withNewMetadata()
        .withName("p")
        .withNamespace("default")
        .withUid("u")
        .withGeneration(generation)
        .endMetadata()
        .withNewSpec()
        .withRestartPolicy("Never")
        .addToContainers(new ContainerBuilder().withName("main").withImage("image").build())
        .addNewEphemeralContainer()
        .withName("debug")
        .withImage("image")
        .endEphemeralContainer()
        .endSpec()
        .build();
  }
}
