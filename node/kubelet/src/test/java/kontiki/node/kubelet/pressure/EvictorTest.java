package kontiki.node.kubelet.pressure;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import kontiki.node.kubelet.pod.EarlyEnd;
import org.junit.jupiter.api.Test;

/** Tests eviction while a pod's volume usage is still being measured. */
class EvictorTest {
  private final List<String> evicted = new ArrayList<>();
  private Instant now = Instant.EPOCH;
  private boolean counting = true;

  private final class Machine implements Evictor.Figures, Evictor.Relief {
    @Override
    public Map<Signal, Supply> supplies() {
      return Map.of(Signal.NODE_DISK, new Supply(1, 100), Signal.MEMORY, new Supply(1, 100));
    }

    @Override
    public List<PodUse> pods(Predicate<Pod> which) {
      return List.of(use("small", 10), use("large", counting ? 5 : 80)).stream()
          .filter(use -> which.test(use.pod()))
          .toList();
    }

    @Override
    public boolean isCounting() {
      return counting;
    }

    @Override
    public void removeUnused() {}

    @Override
    public void end(Pod pod, EarlyEnd end) {
      evicted.add(pod.getMetadata().getUid());
    }
  }

  private static PodUse use(String uid, long bytes) {
    Pod pod =
        new PodBuilder()
            .withNewMetadata()
            .withUid(uid)
            .endMetadata()
            .withNewSpec()
            .endSpec()
            .build();
    return new PodUse(pod, bytes, bytes, 0, 0, List.of(), Map.of());
  }

  /** Returns an evictor that has synced once. */
  private Evictor shortOf(Signal signal) {
    Threshold threshold =
        new Threshold(signal, Amount.parse("10%"), Duration.ZERO, Amount.parse("0"));
    PressureSettings settings = new PressureSettings(List.of(threshold), Duration.ZERO, 0);
    Evictor evictor = new Evictor(settings, new Machine(), new Machine(), () -> now);
    evictor.round();
    return evictor;
  }

  @Test
  void anEvictionForDiskSpaceWaitsForTheCount() {
    Evictor evictor = shortOf(Signal.NODE_DISK);
    counting = false;
    evictor.round();
    assertThat(evicted).containsExactly("large");
  }

  @Test
  void itDoesNotWaitForever() {
    Evictor evictor = shortOf(Signal.NODE_DISK);
    assertThat(evicted).isEmpty();
    now = now.plus(Evictor.COUNT_TIMEOUT);
    evictor.round();
    assertThat(evicted).hasSize(1);
  }

  @Test
  void anEvictionForMemoryDoesNotWait() {
    shortOf(Signal.MEMORY);
    assertThat(evicted).hasSize(1);
  }
}
