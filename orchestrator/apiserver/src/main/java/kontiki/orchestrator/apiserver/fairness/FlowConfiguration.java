package kontiki.orchestrator.apiserver.fairness;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.authorization.Attributes;
import kontiki.orchestrator.apiserver.fairness.SeatShares.Bounds;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A snapshot of the flow schemas and priority levels. Immutable; its limiters, demands and counters
 * carry over to the next snapshot for as long as their objects exist.
 *
 * @param lanes in matching order; the last one catches all remaining requests
 */
record FlowConfiguration(List<Lane> lanes, List<Level> levels) {
  private static final Logger LOG = LoggerFactory.getLogger(FlowConfiguration.class);

  static final FlowConfiguration NONE = new FlowConfiguration(List.of(), List.of());

  /** The runtime state of a priority level. */
  record Level(LevelSettings settings, Bounds bounds, PriorityLevel line, SeatDemand demand) {}

  /** A flow schema and its priority level. */
  record Lane(FlowSchema schema, Level level, FlowCounters counters) {}

  /** Returns the stored objects of one kind, plus any missing mandatory ones. */
  static List<JsonObject> complete(List<JsonObject> stored, List<FlowPolicy.Initial> policy) {
    Map<String, JsonObject> all = new HashMap<>();
    stored.forEach(each -> all.put(String.valueOf(each.stringAt("metadata", "name")), each));
    for (FlowPolicy.Initial initial : policy) {
      // Until the first objects are created, the whole bootstrap configuration applies.
      if (initial.required() || stored.isEmpty()) {
        all.putIfAbsent(initial.name(), initial.object().deepCopy());
      }
    }
    return List.copyOf(all.values());
  }

  /** Builds the next configuration from the given objects. */
  FlowConfiguration next(int seats, List<JsonObject> schemas, List<JsonObject> priorityLevels) {
    List<LevelSettings> settings = new ArrayList<>();
    for (JsonObject each : priorityLevels) {
      try {
        settings.add(LevelSettings.of(each));
      } catch (IllegalArgumentException | ArithmeticException e) {
        LOG.warn("ignoring invalid priority level object={} cause={}", each, e.getMessage());
      }
    }
    settings.sort(Comparator.comparing(LevelSettings::name));
    List<Bounds> bounds = SeatShares.bounds(seats, settings);
    Map<String, Level> byName = new HashMap<>();
    List<Level> nextLevels = new ArrayList<>();
    for (int i = 0; i < settings.size(); i++) {
      Level level = level(settings.get(i), bounds.get(i));
      byName.put(level.settings().name(), level);
      nextLevels.add(level);
    }
    List<Lane> nextLanes = new ArrayList<>();
    for (JsonObject each : schemas) {
      FlowSchema schema = FlowSchema.of(each);
      Level level = byName.get(schema.level());
      if (level != null) {
        nextLanes.add(new Lane(schema, level, counters(schema)));
      }
    }
    nextLanes.sort(
        Comparator.<Lane>comparingInt(lane -> lane.schema().precedence())
            .thenComparing(lane -> lane.schema().name()));
    return new FlowConfiguration(List.copyOf(nextLanes), List.copyOf(nextLevels));
  }

  /**
   * Reuses a level's state unless its queuing has changed. In that case a new limiter starts while
   * the old one drains.
   */
  private Level level(LevelSettings settings, Bounds bounds) {
    Level old = null;
    for (Level each : levels) {
      if (each.settings().name().equals(settings.name())
          && Objects.equals(each.settings().shape(), settings.shape())) {
        old = each;
      }
    }
    PriorityLevel line = old == null ? new PriorityLevel(settings.shape()) : old.line();
    if (old == null || !old.bounds().equals(bounds)) {
      line.limit(settings.exempt() ? Integer.MAX_VALUE : bounds.nominal());
    }
    return new Level(settings, bounds, line, old == null ? new SeatDemand() : old.demand());
  }

  private FlowCounters counters(FlowSchema schema) {
    for (Lane lane : lanes) {
      if (lane.schema().name().equals(schema.name())
          && lane.schema().level().equals(schema.level())) {
        return lane.counters();
      }
    }
    return new FlowCounters();
  }

  Lane laneOf(Attributes request) {
    for (Lane lane : lanes) {
      if (lane.schema().matches(request)) {
        return lane;
      }
    }
    return lanes.getLast();
  }
}
