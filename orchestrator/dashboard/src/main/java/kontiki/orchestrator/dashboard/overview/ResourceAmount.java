package kontiki.orchestrator.dashboard.overview;

import kontiki.orchestrator.api.quota.Amounts;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Quantity;
import org.jspecify.annotations.Nullable;

/** An amount of CPU in cores, and of memory in bytes. */
record ResourceAmount(double cpu, double memory) {
  static final ResourceAmount ZERO = new ResourceAmount(0, 0);

  static ResourceAmount of(Amounts amounts) {
    return new ResourceAmount(number(amounts.get("cpu")), number(amounts.get("memory")));
  }

  /** Returns the usage in a NodeMetrics or PodMetrics object. */
  static ResourceAmount used(JsonObject metrics) {
    return metrics.objects("containers").stream()
        .map(ResourceAmount::used)
        .reduce(of(Amounts.of(metrics.object("usage"))), ResourceAmount::plus);
  }

  static ResourceAmount allocatable(JsonObject node) {
    return of(Amounts.of(node.objectAt("status", "allocatable")));
  }

  private static double number(@Nullable Quantity quantity) {
    return quantity == null ? 0 : quantity.value().doubleValue();
  }

  ResourceAmount plus(ResourceAmount other) {
    return new ResourceAmount(cpu + other.cpu, memory + other.memory);
  }
}
