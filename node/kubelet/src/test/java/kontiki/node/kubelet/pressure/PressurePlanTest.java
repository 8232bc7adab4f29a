package kontiki.node.kubelet.pressure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PressurePlanTest {
  private static final Instant BEGIN = Instant.parse("2026-01-01T00:00:00Z");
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
  void aNodeIsUnderPressureWhenTooLittleIsLeft(
      Signal signal, long available, long capacity, Pressure pressure) {
    PressurePlan plan =
        PressurePlan.NONE.next(
            PressureSettings.of(new JsonObject()),
            Map.of(signal, new Supply(available, capacity)),
            BEGIN);
    assertThat(plan.pressures()).isEqualTo(pressure == null ? Set.of() : Set.of(pressure));
    assertThat(plan.worst().isPresent()).isEqualTo(pressure != null);
  }

  @Test
  void aSoftThresholdHasPatienceAndMoreThanTheLeastIsReclaimed() {
    PressureSettings settings =
        PressureSettings.of(
            JsonObject.of(
                "evictionHard", new JsonObject(),
                "evictionSoft", JsonObject.of("memory.available", "1Gi"),
                "evictionSoftGracePeriod", JsonObject.of("memory.available", "1m"),
                "evictionMinimumReclaim", JsonObject.of("memory.available", "1Gi"),
                "evictionPressureTransitionPeriod", "2m"));
    Map<Signal, Supply> little = Map.of(Signal.MEMORY, new Supply(GIB - 1, 8 * GIB));
    Map<Signal, Supply> enough = Map.of(Signal.MEMORY, new Supply(2 * GIB, 8 * GIB));
    PressurePlan first = PressurePlan.NONE.next(settings, little, BEGIN);
    assertThat(first.pressures()).containsExactly(Pressure.MEMORY);
    assertThat(first.worst()).isEmpty();
    assertThat(first.due(BEGIN)).isEqualTo(BEGIN.plusSeconds(60));
    PressurePlan second = first.next(settings, little, BEGIN.plusSeconds(60));
    assertThat(second.worst()).isPresent();
    PressurePlan third =
        second.next(
            settings,
            Map.of(Signal.MEMORY, new Supply(2 * GIB - 1, 8 * GIB)),
            BEGIN.plusSeconds(70));
    assertThat(third.worst()).as("more is to be reclaimed").isPresent();
    PressurePlan over = third.next(settings, enough, BEGIN.plusSeconds(80));
    assertThat(over.worst()).isEmpty();
    assertThat(over.pressures()).as("told for a while").containsExactly(Pressure.MEMORY);
    assertThat(over.next(settings, enough, BEGIN.plusSeconds(189)).pressures()).isNotEmpty();
    assertThat(over.next(settings, enough, BEGIN.plusSeconds(190)).pressures()).isEmpty();
  }

  @Test
  void memoryComesFirst() {
    PressurePlan plan =
        PressurePlan.NONE.next(
            PressureSettings.of(new JsonObject()),
            Map.of(Signal.NODE_DISK, new Supply(0, 100), Signal.MEMORY, new Supply(0, GIB)),
            BEGIN);
    assertThat(plan.worst().orElseThrow().signal()).isEqualTo(Signal.MEMORY);
    assertThat(plan.pressures()).containsExactlyInAnyOrder(Pressure.MEMORY, Pressure.DISK);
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
  void whatIsWrongIsNamed(String field, String signal, String amount, String message) {
    assertThatThrownBy(
            () -> PressureSettings.of(JsonObject.of(field, JsonObject.of(signal, amount))))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith(message);
  }

  @Test
  void whatIsSetReplacesAllDefaults() {
    PressureSettings settings =
        PressureSettings.of(
            JsonObject.of(
                "evictionHard", JsonObject.of("memory.available", "5%", "nodefs.available", "0%")));
    assertThat(settings.thresholds())
        .containsExactly(
            new Threshold(Signal.MEMORY, new Amount(0, 0.05), Duration.ZERO, Amount.NONE));
    assertThat(settings.hardLeast(Signal.MEMORY, 1000)).isEqualTo(50);
  }
}
