package kontiki.orchestrator.controllers.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.ServicePortBuilder;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests that a Service's slices do not grow with the product of ports and pods. */
class EndpointSliceSizeLimitTest {
  private static Service service(int ports) {
    return new ServiceBuilder()
        .withNewMetadata()
        .withName("web")
        .withNamespace("default")
        .endMetadata()
        .withNewSpec()
        .addToSelector("app", "web")
        .withPorts(
            IntStream.rangeClosed(1, ports)
                .mapToObj(port ->
                    new ServicePortBuilder()
                        .withName("p" + port)
                        .withPort(port)
                        .withTargetPort(new IntOrString("http"))
                        .build())
                .toList())
        .endSpec()
        .build();
  }

  private static List<Pod> pods(int count, IntUnaryOperator port) {
    return IntStream.range(0, count)
        .mapToObj(i ->
            new PodBuilder()
                .withNewMetadata()
                .withName("pod" + i)
                .withUid("uid" + i)
                .addToLabels("app", "web")
                .endMetadata()
                .withNewSpec()
                .addNewContainer()
                .addNewPort()
                .withName("http")
                .withContainerPort(port.applyAsInt(i))
                .endPort()
                .endContainer()
                .endSpec()
                .withNewStatus()
                .withPodIP("10.0.0." + i)
                .endStatus()
                .build())
        .toList();
  }

  @Test
  void podsWithSamePortsSharePortList() {
    List<EndpointPod> backends = EndpointPod.of(service(10_000), pods(200, _ -> 80), "IPv4");
    assertThat(backends).hasSize(200);
    assertThat(backends.getLast().ports() == backends.getFirst().ports()).isTrue();
  }

  @Test
  void limitsPodsThatEachNeedOwnSlice() {
    List<Pod> pods = pods(200, i -> 1000 + i);
    assertThat(EndpointPod.of(service(10_000), pods, "IPv4")).hasSize(10);
    assertThat(EndpointPod.isOverLimit(service(10_000), pods)).isTrue();
    assertThat(EndpointPod.isOverLimit(service(10), pods)).isFalse();
  }
}
