package kontiki.chaos.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kontiki.chaos.kubernetes.DevelopmentCluster.Component;
import org.junit.jupiter.api.Test;

class ComponentFaultsTest {
  private static final List<Component> COMPONENTS =
      Stream.of("store-m1", "store-m2", "store-m3", "apiserver", "kn1/kubelet", "kn2/kubelet")
          .map(name -> new Component(name, "running", 0))
          .toList();

  @Test
  void everyRoleIsStruckAsOftenAsAnother() {
    var times =
        IntStream.range(0, 18)
            .mapToObj(pick -> ComponentFaults.choose(COMPONENTS, pick).name())
            .collect(Collectors.groupingBy(name -> name, Collectors.counting()));
    assertThat(times)
        .containsEntry("apiserver", 6L)
        .containsEntry("store-m1", 2L)
        .containsEntry("store-m3", 2L)
        .containsEntry("kn1/kubelet", 3L)
        .hasSize(6);
  }

  @Test
  void faultsOfStoresAreRefused() {
    assertThat(KubernetesRun.faults(List.of("all"))).isEqualTo(ComponentFaults.KINDS);
    assertThat(KubernetesRun.faults(List.of("none"))).isEmpty();
    assertThatThrownBy(() -> KubernetesRun.faults(List.of("kill", "power-cut")))
        .hasMessage(
            "power-cut requires --target store: a cluster supports only"
                + " kill,kill-all,terminate,pause,api-away,upstream-gone,full-disk,kill-node");
  }
}
