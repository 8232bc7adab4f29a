package kontiki.node.kubelet.eviction;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import kontiki.node.kubelet.eviction.PressureState.ThresholdBreach;
import kontiki.node.kubelet.pressure.EvictionSignal;
import kontiki.node.kubelet.pressure.EvictionThreshold;
import kontiki.node.kubelet.pressure.SignalObservation;
import kontiki.node.kubelet.pressure.ThresholdValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EvictionRankingTest {
  private static final long MIB = 1L << 20;

  /**
   * Parses {@code name:priority:request:usage}, in MiB. The values apply to memory and disk, and
   * the usage also to PIDs.
   */
  private static PodUsage use(String text) {
    String[] parts = text.split(":");
    long used = Long.parseLong(parts[3]);
    Quantity request = new Quantity(parts[2] + "Mi");
    return new PodUsage(
        new PodBuilder()
            .withNewMetadata()
            .withName(parts[0])
            .endMetadata()
            .withNewSpec()
            .withPriority(Integer.parseInt(parts[1]))
            .addNewContainer()
            .withName("c")
            .withNewResources()
            .addToRequests("memory", request)
            .addToRequests("ephemeral-storage", request)
            .endResources()
            .endContainer()
            .endSpec()
            .build(),
        used * MIB,
        used * MIB,
        used,
        used,
        List.of(new PodUsage.ContainerUsage("c", used * MIB, used * MIB)),
        Map.of());
  }

  @ParameterizedTest(name = "{0}: {1}")
  @CsvSource(
      delimiter = '|',
      value = {
        "MEMORY|modest:0:100:50 greedy:9:10:20|greedy modest",
        "MEMORY|dear:5:10:90 cheap:1:10:20|cheap dear",
        "MEMORY|small:0:10:20 large:0:50:90|large small",
        "MEMORY|system:2000000000:0:900 user:1000000000:50:1|user",
        "NODE_DISK|modest:0:100:50 greedy:9:10:20|greedy modest",
        "NODE_INODES|many:5:0:90 few:0:0:2|few many",
        "PROCESSES|many:0:0:90 few:0:0:2 dear:1:0:99|many few dear",
      })
  void ranksPodsLikeKubernetes(EvictionSignal signal, String pods, String order) {
    assertThat(
            EvictionRanking.rank(
                    signal, Arrays.stream(pods.split(" ")).map(EvictionRankingTest::use).toList())
                .stream()
                .map(use -> use.pod().getMetadata().getName()))
        .containsExactly(order.split(" "));
  }

  @Test
  void evictionMessageNamesResourceAndUsage() {
    ThresholdBreach breach =
        new ThresholdBreach(
            new EvictionThreshold(
                EvictionSignal.MEMORY,
                new ThresholdValue(100 * MIB, 0),
                Duration.ZERO,
                ThresholdValue.NONE),
            new SignalObservation(45 * MIB, 1000 * MIB));
    assertThat(EvictionRanking.message(breach, use("a:0:100:300")))
        .isEqualTo(
            "The node was low on resource: memory. Threshold quantity: 100Mi, available: 45Mi."
                + " Container c was using 300Mi, request is 100Mi, has larger consumption of"
                + " memory. ");
  }
}
