package kontiki.node.kubelet.pressure;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.GoDuration;

/**
 * The kubelet's node-pressure eviction settings.
 *
 * @param transition how long a condition is still reported after the pressure is gone
 * @param softGraceSeconds the maximum termination grace period for a soft eviction
 */
public record PressureSettings(
    List<Threshold> thresholds, Duration transition, long softGraceSeconds) {
  private static final JsonObject DEFAULT_HARD =
      JsonObject.of(
          "memory.available", "100Mi",
          "nodefs.available", "10%",
          "nodefs.inodesFree", "5%",
          "imagefs.available", "15%",
          "imagefs.inodesFree", "5%");

  /** Values that disable a threshold. */
  private static final Set<String> NEVER = Set.of("0%", "100%");

  public PressureSettings {
    thresholds = List.copyOf(thresholds);
  }

  /**
   * Parses the eviction fields of a KubeletConfiguration and removes them from it.
   *
   * @throws IllegalArgumentException naming the invalid field
   */
  public static PressureSettings of(JsonObject fields) {
    Map<Signal, String> hard =
        fields.has("evictionHard") ? take(fields, "evictionHard") : signals("", DEFAULT_HARD);
    Map<Signal, String> soft = take(fields, "evictionSoft");
    Map<Signal, String> patience = take(fields, "evictionSoftGracePeriod");
    Map<Signal, String> reclaim = take(fields, "evictionMinimumReclaim");
    List<Threshold> thresholds = new ArrayList<>();
    hard.forEach((signal, least) ->
        thresholds.add(
            new Threshold(
                signal,
                amount("evictionHard", least),
                Duration.ZERO,
                amount("evictionMinimumReclaim", reclaim.getOrDefault(signal, "0")))));
    soft.forEach((signal, least) -> {
      String wait = patience.get(signal);
      if (wait == null) {
        throw new IllegalArgumentException(
            "evictionSoftGracePeriod: grace period must be specified for the soft eviction"
                + " threshold "
                + signal.apiName());
      }
      thresholds.add(
          new Threshold(
              signal,
              amount("evictionSoft", least),
              duration("evictionSoftGracePeriod", wait),
              amount("evictionMinimumReclaim", reclaim.getOrDefault(signal, "0"))));
    });
    Object transition = fields.remove("evictionPressureTransitionPeriod");
    Object grace = fields.remove("evictionMaxPodGracePeriod");
    return new PressureSettings(
        thresholds,
        transition == null
            ? Duration.ofMinutes(5)
            : duration("evictionPressureTransitionPeriod", transition.toString()),
        grace instanceof Number seconds ? seconds.longValue() : 0);
  }

  private static Map<Signal, String> take(JsonObject fields, String name) {
    Object value = fields.remove(name);
    return switch (value) {
      case JsonObject object -> signals(name, object);
      case null -> Map.of();
      default -> throw new IllegalArgumentException(name + ": must be a map");
    };
  }

  private static Map<Signal, String> signals(String field, JsonObject values) {
    Map<Signal, String> signals = new LinkedHashMap<>();
    for (String name : values.keys()) {
      Signal signal =
          Signal.named(name)
              .orElseThrow(() ->
                  new IllegalArgumentException(
                      field + ": unknown eviction signal \"" + name + "\""));
      String value = String.valueOf(values.get(name));
      if (!NEVER.contains(value)) {
        signals.put(signal, value);
      }
    }
    return signals;
  }

  private static Amount amount(String field, String text) {
    try {
      return Amount.parse(text);
    } catch (IllegalArgumentException wrong) {
      throw new IllegalArgumentException(field + ": " + wrong.getMessage(), wrong);
    }
  }

  private static Duration duration(String field, String text) {
    Long nanos = GoDuration.parse(text);
    if (nanos == null || nanos < 0) {
      throw new IllegalArgumentException(field + ": \"" + text + "\" is not a valid duration");
    }
    return Duration.ofNanos(nanos);
  }

  /** Returns the amount of a resource that must stay available to avoid a hard eviction. */
  public long hardLeast(Signal signal, long capacity) {
    return thresholds.stream()
        .filter(threshold -> threshold.isHard() && threshold.signal() == signal)
        .mapToLong(threshold -> threshold.least().of(capacity))
        .sum();
  }
}
