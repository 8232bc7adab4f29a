package kontiki.node.kubelet.settings;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.base.text.GoDurationParser;
import kontiki.node.kubelet.pressure.EvictionSignal;
import kontiki.node.kubelet.pressure.EvictionThreshold;
import kontiki.node.kubelet.pressure.ThresholdValue;
import kontiki.orchestrator.api.tree.JsonObject;
import org.slf4j.LoggerFactory;

/**
 * The kubelet's node-pressure eviction settings.
 *
 * @param transitionPeriod how long a condition is still reported after the pressure is gone
 * @param softGraceSeconds the maximum termination grace period for a soft eviction
 */
public record EvictionSettings(
    List<EvictionThreshold> thresholds, Duration transitionPeriod, long softGraceSeconds) {
  private static final JsonObject DEFAULT_HARD =
      JsonObject.of(
          "memory.available", "100Mi",
          "nodefs.available", "10%",
          "nodefs.inodesFree", "5%",
          "imagefs.available", "15%",
          "imagefs.inodesFree", "5%");

  /** Values that disable a threshold. */
  private static final Set<String> DISABLED_VALUES = Set.of("0%", "100%");

  public EvictionSettings {
    thresholds = List.copyOf(thresholds);
  }

  /**
   * Parses the eviction fields of a KubeletConfiguration and removes them from it.
   *
   * @throws IllegalArgumentException naming the invalid field
   */
  public static EvictionSettings of(JsonObject fields) {
    Map<EvictionSignal, String> hard =
        fields.has("evictionHard") ? take(fields, "evictionHard") : signals("", DEFAULT_HARD);
    Map<EvictionSignal, String> soft = take(fields, "evictionSoft");
    Map<EvictionSignal, String> gracePeriods = take(fields, "evictionSoftGracePeriod");
    Map<EvictionSignal, String> reclaim = take(fields, "evictionMinimumReclaim");
    List<EvictionThreshold> thresholds = new ArrayList<>();
    hard.forEach((signal, minAvailable) ->
        thresholds.add(
            new EvictionThreshold(
                signal,
                amount("evictionHard", minAvailable),
                Duration.ZERO,
                amount("evictionMinimumReclaim", reclaim.getOrDefault(signal, "0")))));
    // The hard memory threshold also applies to the memory that all pods together may use.
    List.copyOf(thresholds).stream()
        .filter(one -> one.signal() == EvictionSignal.MEMORY)
        .map(one ->
            new EvictionThreshold(
                EvictionSignal.ALLOCATABLE_MEMORY,
                one.minAvailable(),
                Duration.ZERO,
                one.minReclaim()))
        .forEach(thresholds::add);
    soft.forEach((signal, minAvailable) -> {
      String gracePeriod = gracePeriods.get(signal);
      if (gracePeriod == null) {
        throw new IllegalArgumentException(
            "evictionSoftGracePeriod: grace period must be specified for the soft eviction"
                + " threshold "
                + signal.apiName());
      }
      thresholds.add(
          new EvictionThreshold(
              signal,
              amount("evictionSoft", minAvailable),
              GoDurationParser.parseUnsigned("evictionSoftGracePeriod", gracePeriod),
              amount("evictionMinimumReclaim", reclaim.getOrDefault(signal, "0"))));
    });
    Object transitionPeriod = fields.remove("evictionPressureTransitionPeriod");
    Object grace = fields.remove("evictionMaxPodGracePeriod");
    return new EvictionSettings(
        thresholds,
        transitionPeriod == null
            ? Duration.ofMinutes(5)
            : GoDurationParser.parseUnsigned(
                "evictionPressureTransitionPeriod", transitionPeriod.toString()),
        grace instanceof Number seconds ? seconds.longValue() : 0);
  }

  private static Map<EvictionSignal, String> take(JsonObject fields, String name) {
    Object value = fields.remove(name);
    return switch (value) {
      case JsonObject object -> signals(name, object);
      case null -> Map.of();
      default -> throw new IllegalArgumentException(name + ": must be a map");
    };
  }

  private static Map<EvictionSignal, String> signals(String field, JsonObject values) {
    Map<EvictionSignal, String> signals = new LinkedHashMap<>();
    for (String name : values.keys()) {
      if (name.equals("containerfs.available") || name.equals("containerfs.inodesFree")) {
        LoggerFactory.getLogger(EvictionSettings.class)
            .warn(
                "{}: {} is ignored, because the threshold of nodefs or imagefs applies",
                field,
                name);
        continue;
      }
      EvictionSignal signal =
          EvictionSignal.named(name)
              .orElseThrow(() ->
                  new IllegalArgumentException(
                      field + ": unknown eviction signal \"" + name + "\""));
      String value = String.valueOf(values.get(name));
      if (field.equals("evictionMinimumReclaim") || !DISABLED_VALUES.contains(value)) {
        signals.put(signal, value);
      }
    }
    return signals;
  }

  private static ThresholdValue amount(String field, String text) {
    try {
      return ThresholdValue.parse(text);
    } catch (IllegalArgumentException invalid) {
      throw new IllegalArgumentException(field + ": " + invalid.getMessage(), invalid);
    }
  }

  /** Returns the amount of a resource that must stay available to avoid a hard eviction. */
  public long hardThreshold(EvictionSignal signal, long capacity) {
    return thresholds.stream()
        .filter(threshold -> threshold.isHard() && threshold.signal() == signal)
        .mapToLong(threshold -> threshold.minAvailable().resolve(capacity))
        .sum();
  }
}
