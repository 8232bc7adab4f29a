package kontiki.chaos.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kontiki.chaos.kubernetes.ChaosKubernetesCluster.Component;
import org.junit.jupiter.api.Test;

class ComponentFaultDriverTest {
  private static final List<Component> COMPONENTS =
      Stream.of("store-m1", "store-m2", "store-m3", "apiserver", "kn1/kubelet", "kn2/kubelet")
          .map(name -> new Component(name, "running", 0))
          .toList();

  @Test
  void targetsEveryComponentTypeEquallyOften() {
    var times =
        IntStream.range(0, 18)
            .mapToObj(pick -> ComponentFaultDriver.choose(COMPONENTS, pick).name())
            .collect(Collectors.groupingBy(name -> name, Collectors.counting()));
    assertThat(times)
        .containsEntry("apiserver", 6L)
        .containsEntry("store-m1", 2L)
        .containsEntry("store-m3", 2L)
        .containsEntry("kn1/kubelet", 3L)
        .hasSize(6);
  }

  @Test
  void rejectsStoreOnlyFaults() {
    assertThat(KubernetesChaosRun.faults(List.of("all")))
        .isEqualTo(ComponentFaultDriver.DEFAULT_KINDS);
    assertThat(KubernetesChaosRun.faults(List.of("none"))).isEmpty();
    assertThatThrownBy(() -> KubernetesChaosRun.faults(List.of("kill", "power-cut")))
        .hasMessage(
            "power-cut requires --target store: a cluster supports only"
                + " kill,kill-all,terminate,pause,api-away,upstream-gone,full-disk,kill-node,"
                + "exhaust-heap,exhaust-disk,exhaust-inodes,exhaust-files,exhaust-pids,"
                + "exhaust-connections,exhaust-pair");
  }
}
