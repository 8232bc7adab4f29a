package kontiki.orchestrator.apiserver.fairness;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.authorization.AuthorizationAttributes;
import kontiki.orchestrator.apiserver.fairness.SeatAllocator.Bounds;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A snapshot of the flow schemas and priority levels. Immutable; its limiters, demands and counters
 * carry over to the next snapshot for as long as their objects exist.
 *
 * @param routes in matching order; the last one catches all remaining requests
 */
record FlowControlConfig(List<Route> routes, List<Level> levels) {
  private static final Logger LOG = LoggerFactory.getLogger(FlowControlConfig.class);

  static final FlowControlConfig NONE = new FlowControlConfig(List.of(), List.of());

  /** The runtime state of a priority level. */
  record Level(
      PriorityLevelSettings settings, Bounds bounds, PriorityLevel limiter, SeatDemand demand) {}

  /** A flow schema and its priority level. */
  record Route(FlowSchema schema, Level level, FlowSchemaCounters counters) {}

  /** Returns the stored objects of one kind, plus any missing mandatory ones. */
  static List<JsonObject> withDefaults(
      List<JsonObject> stored, List<FlowControlDefaults.DefaultObject> policy) {
    Map<String, JsonObject> all = new HashMap<>();
    stored.forEach(each -> all.put(String.valueOf(each.stringAt("metadata", "name")), each));
    for (FlowControlDefaults.DefaultObject initial : policy) {
      // Until the first objects are created, the whole bootstrap configuration applies.
      if (initial.required() || stored.isEmpty()) {
        all.putIfAbsent(initial.name(), initial.object().deepCopy());
      }
    }
    return List.copyOf(all.values());
  }

  /** Builds the next configuration from the given objects. */
  FlowControlConfig next(int seats, List<JsonObject> schemas, List<JsonObject> priorityLevels) {
    List<PriorityLevelSettings> settings = new ArrayList<>();
    for (JsonObject each : priorityLevels) {
      try {
        settings.add(PriorityLevelSettings.of(each));
      } catch (IllegalArgumentException | ArithmeticException e) {
        LOG.warn("ignoring invalid priority level object={} cause={}", each, e.getMessage());
      }
    }
    settings.sort(Comparator.comparing(PriorityLevelSettings::name));
    List<Bounds> bounds = SeatAllocator.bounds(seats, settings);
    Map<String, Level> byName = new HashMap<>();
    List<Level> nextLevels = new ArrayList<>();
    for (int i = 0; i < settings.size(); i++) {
      Level level = level(settings.get(i), bounds.get(i));
      byName.put(level.settings().name(), level);
      nextLevels.add(level);
    }
    List<Route> nextRoutes = new ArrayList<>();
    for (JsonObject each : schemas) {
      FlowSchema schema = FlowSchema.of(each);
      Level level = byName.get(schema.level());
      if (level != null) {
        nextRoutes.add(new Route(schema, level, counters(schema)));
      }
    }
    nextRoutes.sort(
        Comparator.<Route>comparingInt(route -> route.schema().precedence())
            .thenComparing(route -> route.schema().name()));
    return new FlowControlConfig(List.copyOf(nextRoutes), List.copyOf(nextLevels));
  }

  /**
   * Reuses a level's state unless its queuing has changed. In that case a new limiter starts while
   * the old one drains.
   */
  private Level level(PriorityLevelSettings settings, Bounds bounds) {
    Level old = null;
    for (Level each : levels) {
      if (each.settings().name().equals(settings.name())
          && Objects.equals(each.settings().queuingConfig(), settings.queuingConfig())) {
        old = each;
      }
    }
    PriorityLevel limiter =
        old == null ? new PriorityLevel(settings.queuingConfig()) : old.limiter();
    if (old == null || !old.bounds().equals(bounds)) {
      limiter.limit(settings.exempt() ? Integer.MAX_VALUE : bounds.nominal());
    }
    return new Level(settings, bounds, limiter, old == null ? new SeatDemand() : old.demand());
  }

  private FlowSchemaCounters counters(FlowSchema schema) {
    for (Route route : routes) {
      if (route.schema().name().equals(schema.name())
          && route.schema().level().equals(schema.level())) {
        return route.counters();
      }
    }
    return new FlowSchemaCounters();
  }

  Route classify(AuthorizationAttributes request) {
    for (Route route : routes) {
      if (route.schema().matches(request)) {
        return route;
      }
    }
    return routes.getLast();
  }
}
