package kontiki.node.kubelet.settings;

import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import kontiki.node.kubelet.pressure.PressureSettings;
import kontiki.node.kubelet.pressure.Signal;
import kontiki.orchestrator.api.quota.Amounts;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Quantity;

/**
 * The node resources that are not available to pods (docs: "Reserve Compute Resources for System
 * Daemons").
 *
 * @param amounts the total for the kubelet, the container runtime and the system
 */
public record Reserved(Amounts amounts) {
  private static final Set<String> RESERVABLE = Set.of("cpu", "memory", "ephemeral-storage", "pid");

  /** Parses kubeReserved and systemReserved and removes them from a KubeletConfiguration. */
  static Reserved of(JsonObject fields) {
    return new Reserved(take(fields, "kubeReserved").plus(take(fields, "systemReserved")));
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
      } catch (IllegalArgumentException wrong) {
        throw new IllegalArgumentException(
            name + "." + resource + ": " + wrong.getMessage(), wrong);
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
   * @param capacity the node's capacity
   * @throws IllegalArgumentException if a reservation exceeds the capacity
   */
  public Amounts leftOf(Amounts capacity) {
    Amounts left = Amounts.NONE;
    for (String resource : capacity.names()) {
      Quantity whole = Objects.requireNonNull(capacity.get(resource));
      Quantity taken = Objects.requireNonNullElse(amounts.get(resource), Quantity.ZERO);
      if (taken.compareTo(whole) > 0) {
        throw new IllegalArgumentException(
            "Resource \"%s\" has a reservation of %s but capacity of %s"
                .formatted(resource, taken, whole));
      }
      left = left.with(resource, taken.isZero() ? whole : whole.minus(taken));
    }
    return left;
  }

  /**
   * Returns the node's allocatable: its capacity minus reservations and hard eviction thresholds.
   *
   * @return quantities by resource, as in the node's status
   */
  public Map<String, io.fabric8.kubernetes.api.model.Quantity> allocatable(
      Amounts capacity, PressureSettings pressure) {
    Amounts left = leftOf(capacity);
    Map<String, io.fabric8.kubernetes.api.model.Quantity> allocatable = new LinkedHashMap<>();
    for (String resource : left.names()) {
      Quantity free = Objects.requireNonNull(left.get(resource));
      long whole = Objects.requireNonNull(capacity.get(resource)).units();
      long kept =
          switch (resource) {
            case "memory" -> pressure.hardLeast(Signal.MEMORY, whole);
            case "ephemeral-storage" -> pressure.hardLeast(Signal.NODE_DISK, whole);
            default -> 0;
          };
      Quantity rest =
          kept == 0
              ? free
              : Quantity.of(
                  free.value().subtract(BigDecimal.valueOf(kept)).max(BigDecimal.ZERO),
                  free.format());
      allocatable.put(resource, new io.fabric8.kubernetes.api.model.Quantity(rest.toString()));
    }
    return allocatable;
  }
}
