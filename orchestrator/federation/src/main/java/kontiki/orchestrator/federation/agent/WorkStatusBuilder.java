package kontiki.orchestrator.federation.agent;

import static kontiki.orchestrator.federation.api.ObjectFields.generation;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.federation.api.ManifestId;
import kontiki.orchestrator.federation.api.StatusCondition;
import kontiki.orchestrator.federation.api.Work;
import kontiki.orchestrator.federation.api.WorkHealth;

/** Builds a Work's status: the standard conditions Applied and Available, and Healthy. */
final class WorkStatusBuilder {
  private final Work work;
  private final Instant now;
  private final Map<JsonObject, JsonObject> previous = new HashMap<>();
  private final JsonArray manifestConditions = new JsonArray();
  private boolean applied = true;
  private boolean exists = true;
  private WorkHealth health = WorkHealth.HEALTHY;

  WorkStatusBuilder(Work work, Instant now) {
    this.work = work;
    this.now = now;
    work.json()
        .objectOrEmpty("status")
        .objects("manifestConditions")
        .forEach(entry -> previous.put(entry.objectOrEmpty("identifier"), entry));
  }

  void add(JsonObject identifier, ManifestApplier.Result result) {
    applied &= result.applied();
    exists &= result.exists();
    WorkHealth own = result.health();
    if (own.state().compareTo(health.state()) > 0
        || (health.message().isEmpty() && !own.message().isEmpty())) {
      health =
          new WorkHealth(own.state(), ManifestId.ofIdentifier(identifier) + ": " + own.message());
    }
    manifestConditions.add(
        conditions(
                previous.getOrDefault(identifier, new JsonObject()),
                applied(result.applied(), ""),
                available(result.exists()),
                own.toCondition())
            .put("identifier", identifier));
  }

  /** Returns the worst health of the objects so far. */
  WorkHealth health() {
    return health;
  }

  JsonObject build() {
    return status(applied(applied, work.updateLabel()), available(exists), health.toCondition());
  }

  /** Returns the status of a Work that was refused or could not be finished. */
  JsonObject incomplete(WorkHealth cause) {
    return status(applied(false, work.updateLabel()), cause.toCondition());
  }

  private JsonObject status(StatusCondition... conditions) {
    return conditions(work.json().objectOrEmpty("status"), conditions)
        .put("manifestConditions", manifestConditions);
  }

  private JsonObject conditions(JsonObject before, StatusCondition... conditions) {
    JsonArray list = new JsonArray();
    for (StatusCondition condition : conditions) {
      list.add(condition.toJson(before, generation(work.json()), now));
    }
    return JsonObject.of("conditions", list);
  }

  private static StatusCondition applied(boolean applied, String message) {
    return StatusCondition.of("Applied", applied, applied ? "Applied" : "NotApplied", message);
  }

  private static StatusCondition available(boolean exists) {
    return StatusCondition.of("Available", exists, exists ? "Exists" : "NotFound", "");
  }
}
