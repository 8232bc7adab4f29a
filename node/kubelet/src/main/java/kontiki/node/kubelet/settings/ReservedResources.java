package kontiki.node.kubelet.settings;

import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import kontiki.node.kubelet.pressure.EvictionSignal;
import kontiki.orchestrator.api.quota.Amounts;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Quantity;

/**
 * The node resources that are not available to pods (docs: "Reserve Compute Resources for System
 * Daemons").
 *
 * @param amounts the total for the kubelet, the container runtime and the system
 */
public record ReservedResources(Amounts amounts) {
  private static final Set<String> RESERVABLE = Set.of("cpu", "memory", "ephemeral-storage", "pid");

  /** Parses kubeReserved and systemReserved and removes them from a KubeletConfiguration. */
  static ReservedResources of(JsonObject fields) {
    return new ReservedResources(take(fields, "kubeReserved").plus(take(fields, "systemReserved")));
  }

  private static Amounts take(JsonObject fields, String name) {
    Object value = fields.remove(name);
    if (value == null) {
      return Amounts.NONE;
    }
    if (!(value instanceof JsonObject amounts)) {
      throw new IllegalArgumentException(name + ": must be a map");
    }
    Amounts reserved = Amounts.NONE;
    for (String resource : amounts.keys()) {
      if (!RESERVABLE.contains(resource)) {
        throw new IllegalArgumentException(name + ": cannot reserve \"" + resource + "\"");
      }
      Quantity amount;
      try {
        amount = Quantity.ofTree(Objects.requireNonNullElse(amounts.get(resource), ""));
      } catch (IllegalArgumentException invalid) {
        throw new IllegalArgumentException(
            name + "." + resource + ": " + invalid.getMessage(), invalid);
      }
      if (amount.signum() < 0) {
        throw new IllegalArgumentException(name + "." + resource + ": must not be negative");
      }
      reserved = reserved.with(resource, amount);
    }
    return reserved;
  }

  /**
   * Returns the resources that all pods together may use.
   *
   * @throws IllegalArgumentException if a reservation exceeds the capacity
   */
  public Amounts subtractFrom(Amounts capacity) {
    Amounts remaining = Amounts.NONE;
    for (String resource : capacity.names()) {
      Quantity total = Objects.requireNonNull(capacity.get(resource));
      Quantity taken = Objects.requireNonNullElse(amounts.get(resource), Quantity.ZERO);
      if (taken.compareTo(total) > 0) {
        throw new IllegalArgumentException(
            "Resource \"%s\" has a reservation of %s but capacity of %s"
                .formatted(resource, taken, total));
      }
      remaining = remaining.with(resource, taken.isZero() ? total : total.minus(taken));
    }
    return remaining;
  }

  /**
   * Returns the node's capacity minus reservations, huge pages and hard eviction thresholds, by
   * resource.
   */
  public Map<String, io.fabric8.kubernetes.api.model.Quantity> allocatable(
      Amounts capacity, EvictionSettings pressure) {
    Amounts remaining = subtractFrom(capacity);
    Map<String, io.fabric8.kubernetes.api.model.Quantity> allocatable = new LinkedHashMap<>();
    for (String resource : remaining.names()) {
      Quantity free = Objects.requireNonNull(remaining.get(resource));
      long total = Objects.requireNonNull(capacity.get(resource)).units();
      long unavailable =
          switch (resource) {
            case "memory" ->
                pressure.hardThreshold(EvictionSignal.MEMORY, total) + hugePageBytes(capacity);
            case "ephemeral-storage" -> pressure.hardThreshold(EvictionSignal.NODE_DISK, total);
            default -> 0;
          };
      Quantity rest =
          unavailable == 0
              ? free
              : Quantity.of(
                  free.value().subtract(BigDecimal.valueOf(unavailable)).max(BigDecimal.ZERO),
                  free.format());
      allocatable.put(resource, new io.fabric8.kubernetes.api.model.Quantity(rest.toString()));
    }
    return allocatable;
  }

  private static long hugePageBytes(Amounts capacity) {
    return capacity.only(name -> name.startsWith("hugepages-")).byName().values().stream()
        .mapToLong(Quantity::units)
        .sum();
  }

  /** Returns a copy in which reservedSystemCPUs, if it has any, replaces the reserved CPU. */
  ReservedResources withCpus(Set<Integer> cpus) {
    return cpus.isEmpty()
        ? this
        : new ReservedResources(amounts.with("cpu", Quantity.of(cpus.size())));
  }
}
