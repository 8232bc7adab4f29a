package kontiki.node.kubelet.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.TreeMap;
import kontiki.orchestrator.api.quota.Amounts;
import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.Test;

class ReservedResourcesTest {
  private static final Amounts CAPACITY =
      Amounts.of(
          JsonObject.of("cpu", "4", "memory", "8Gi", "ephemeral-storage", "100Gi", "pods", "110"));

  private static Map<String, String> allocatable(Object... fields) {
    KubeletSettings settings = KubeletSettings.of(JsonObject.of(fields));
    Map<String, String> texts = new TreeMap<>();
    settings
        .resources()
        .reserved()
        .allocatable(CAPACITY, settings.resources().pressure())
        .forEach((name, amount) -> texts.put(name, amount.toString()));
    return texts;
  }

  @Test
  void allocatableExcludesReservationsAndEvictionThresholds() {
    assertThat(allocatable())
        .isEqualTo(
            Map.of("cpu", "4", "memory", "8092Mi", "ephemeral-storage", "90Gi", "pods", "110"));
    assertThat(
            allocatable(
                "systemReserved", JsonObject.of("cpu", "500m", "memory", "1Gi"),
                "kubeReserved", JsonObject.of("cpu", "500m", "ephemeral-storage", "10Gi"),
                "evictionHard", JsonObject.of("memory.available", "1Gi")))
        .isEqualTo(Map.of("cpu", "3", "memory", "6Gi", "ephemeral-storage", "90Gi", "pods", "110"));
  }

  @Test
  void rejectsReservationAboveCapacity() {
    assertThatThrownBy(() -> allocatable("kubeReserved", JsonObject.of("cpu", "5")))
        .hasMessageContaining("Resource \"cpu\" has a reservation of 5 but capacity of 4");
    assertThatThrownBy(() -> allocatable("kubeReserved", JsonObject.of("gold", "5")))
        .hasMessageContaining("kubeReserved: cannot reserve \"gold\"");
  }
}
