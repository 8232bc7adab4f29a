package kontiki.node.kubelet.eviction;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import kontiki.node.kubelet.eviction.PressureState.ThresholdBreach;
import kontiki.node.kubelet.pressure.EvictionSignal;
import kontiki.node.kubelet.pressure.EvictionThreshold;
import kontiki.node.kubelet.pressure.SignalObservation;
import kontiki.node.kubelet.pressure.ThresholdValue;
import kontiki.node.kubelet.usage.VolumeUsageTracker.Overgrown;
import org.junit.jupiter.api.Test;

/** The disk has 100,000 bytes, of which 10,000 must stay free. */
class VolumeEvictionsTest {
  private static final List<Overgrown> STOPPED =
      List.of(new Overgrown("pvc-1", 60_000, 1_000, Set.of()));

  private final VolumeEvictions evictions = new VolumeEvictions();

  private static PodUsage pod(String uid, long bytes) {
    Pod pod = new PodBuilder().withNewMetadata().withUid(uid).endMetadata().build();
    return new PodUsage(pod, 0, bytes, 0, 0, List.of(), Map.of());
  }

  private Optional<String> victim(long available, List<Overgrown> volumes, PodUsage... ranked) {
    var threshold =
        new EvictionThreshold(
            EvictionSignal.NODE_DISK,
            ThresholdValue.parse("10%"),
            Duration.ZERO,
            ThresholdValue.parse("0"));
    var breach = new ThresholdBreach(threshold, new SignalObservation(available, 100_000));
    return evictions
        .choose(breach, List.of(ranked), volumes)
        .map(usage -> usage.pod().getMetadata().getUid());
  }

  @Test
  void sparesThePodsThatWouldFreeLittle() {
    assertThat(victim(8_000, STOPPED, pod("small", 50))).isEmpty();
    assertThat(victim(8_000, STOPPED, pod("small", 50), pod("large", 3_000))).contains("large");
  }

  @Test
  void evictsThemIfTheDiskGoesOnFilling() {
    assertThat(victim(8_000, STOPPED, pod("small", 50))).isEmpty();
    assertThat(victim(4_100, STOPPED, pod("small", 50))).isEmpty();
    assertThat(victim(3_900, STOPPED, pod("small", 50))).contains("small");
  }

  @Test
  void keepsTheUsualOrderIfNoVolumeExplainsThePressure() {
    assertThat(victim(8_000, List.of(), pod("small", 50))).contains("small");
    var barelyOver = new Overgrown("pvc-1", 1_100, 1_000, Set.of());
    assertThat(victim(8_000, List.of(barelyOver), pod("small", 50))).contains("small");
  }
}
