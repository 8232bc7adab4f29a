package kontiki.node.kubelet.eviction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import kontiki.node.kubelet.pressure.EvictionSignal;
import kontiki.node.kubelet.pressure.EvictionThreshold;
import kontiki.node.kubelet.pressure.PressureCondition;
import kontiki.node.kubelet.pressure.SignalObservation;
import kontiki.node.kubelet.pressure.ThresholdValue;
import kontiki.node.kubelet.settings.EvictionSettings;
import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PressureStateTest {
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
  private static final long GIB = 1L << 30;

  /** Uses the default Kubernetes thresholds. */
  @ParameterizedTest(name = "{0} {1} of {2}")
  @CsvSource({
    "MEMORY, 104857600, 4294967296, ",
    "MEMORY, 104857599, 4294967296, MEMORY",
    "NODE_DISK, 10, 100, ",
    "NODE_DISK, 9, 100, DISK",
    "NODE_INODES, 4, 100, DISK",
    "IMAGE_DISK, 15, 100, ",
    "IMAGE_DISK, 14, 100, DISK",
    "IMAGE_INODES, 4, 100, DISK",
    "PROCESSES, 0, 100, ",
  })
  void reportsPressureBelowThreshold(
      EvictionSignal signal, long available, long capacity, PressureCondition pressure) {
    PressureState plan =
        PressureState.NONE.next(
            EvictionSettings.of(new JsonObject()),
            Map.of(signal, new SignalObservation(available, capacity)),
            START);
    assertThat(plan.pressures()).isEqualTo(pressure == null ? Set.of() : Set.of(pressure));
    assertThat(plan.worst().isPresent()).isEqualTo(pressure != null);
  }

  @Test
  void honorsSoftGracePeriodAndMinimumReclaim() {
    EvictionSettings settings =
        EvictionSettings.of(
            JsonObject.of(
                "evictionHard", new JsonObject(),
                "evictionSoft", JsonObject.of("memory.available", "1Gi"),
                "evictionSoftGracePeriod", JsonObject.of("memory.available", "1m"),
                "evictionMinimumReclaim", JsonObject.of("memory.available", "1Gi"),
                "evictionPressureTransitionPeriod", "2m"));
    Map<EvictionSignal, SignalObservation> little =
        Map.of(EvictionSignal.MEMORY, new SignalObservation(GIB - 1, 8 * GIB));
    Map<EvictionSignal, SignalObservation> enough =
        Map.of(EvictionSignal.MEMORY, new SignalObservation(2 * GIB, 8 * GIB));
    PressureState first = PressureState.NONE.next(settings, little, START);
    assertThat(first.pressures()).containsExactly(PressureCondition.MEMORY);
    assertThat(first.worst()).isEmpty();
    assertThat(first.nextDeadline(START)).isEqualTo(START.plusSeconds(60));
    PressureState second = first.next(settings, little, START.plusSeconds(60));
    assertThat(second.worst()).isPresent();
    PressureState third =
        second.next(
            settings,
            Map.of(EvictionSignal.MEMORY, new SignalObservation(2 * GIB - 1, 8 * GIB)),
            START.plusSeconds(70));
    assertThat(third.worst()).as("more must be reclaimed").isPresent();
    PressureState over = third.next(settings, enough, START.plusSeconds(80));
    assertThat(over.worst()).isEmpty();
    assertThat(over.pressures())
        .as("the condition remains during the transition period")
        .containsExactly(PressureCondition.MEMORY);
    assertThat(over.next(settings, enough, START.plusSeconds(189)).pressures()).isNotEmpty();
    assertThat(over.next(settings, enough, START.plusSeconds(190)).pressures()).isEmpty();
  }

  @Test
  void memoryPressureTakesPrecedence() {
    PressureState plan =
        PressureState.NONE.next(
            EvictionSettings.of(new JsonObject()),
            Map.of(
                EvictionSignal.NODE_DISK,
                new SignalObservation(0, 100),
                EvictionSignal.MEMORY,
                new SignalObservation(0, GIB)),
            START);
    assertThat(plan.worst().orElseThrow().signal()).isEqualTo(EvictionSignal.MEMORY);
    assertThat(plan.pressures())
        .containsExactlyInAnyOrder(PressureCondition.MEMORY, PressureCondition.DISK);
  }

  @ParameterizedTest(name = "{0} {1}={2}")
  @CsvSource(
      delimiter = '|',
      value = {
        "evictionHard|memory.free|1Gi|evictionHard: unknown eviction signal \"memory.free\"",
        "evictionHard|memory.available|much|evictionHard: ",
        "evictionHard|memory.available|101%|evictionHard: \"101%\" is not between 0% and 100%",
        "evictionSoft|memory.available|1Gi|evictionSoftGracePeriod: grace period must be specified",
      })
  void errorNamesInvalidThreshold(String field, String signal, String amount, String message) {
    assertThatThrownBy(
            () -> EvictionSettings.of(JsonObject.of(field, JsonObject.of(signal, amount))))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith(message);
  }

  @Test
  void configuredThresholdsReplaceAllDefaults() {
    EvictionSettings settings =
        EvictionSettings.of(
            JsonObject.of(
                "evictionHard", JsonObject.of("memory.available", "5%", "nodefs.available", "0%")));
    assertThat(settings.thresholds())
        .containsExactly(
            new EvictionThreshold(
                EvictionSignal.MEMORY,
                new ThresholdValue(0, 0.05),
                Duration.ZERO,
                ThresholdValue.NONE),
            new EvictionThreshold(
                EvictionSignal.ALLOCATABLE_MEMORY,
                new ThresholdValue(0, 0.05),
                Duration.ZERO,
                ThresholdValue.NONE));
    assertThat(settings.hardThreshold(EvictionSignal.MEMORY, 1000)).isEqualTo(50);
  }

  @Test
  void minimumReclaimMayBeWholeCapacity() {
    EvictionSettings settings =
        EvictionSettings.of(
            JsonObject.of("evictionMinimumReclaim", JsonObject.of("memory.available", "100%")));

    assertThat(settings.thresholds().getFirst().minReclaim()).isEqualTo(new ThresholdValue(0, 1));
  }
}
