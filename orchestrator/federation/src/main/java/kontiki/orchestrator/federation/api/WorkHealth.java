package kontiki.orchestrator.federation.api;

import static kontiki.orchestrator.federation.api.ObjectFields.generation;

import io.fabric8.kubernetes.api.model.Status;
import java.util.Objects;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;

/** The health of a Work or one of its objects, as reported in the condition {@code Healthy}. */
public record WorkHealth(State state, String message) {
  public static final WorkHealth HEALTHY = new WorkHealth(State.HEALTHY, "");
  private static final String CONDITION = "Healthy";

  /** The states, from best to worst. */
  public enum State {
    HEALTHY("Healthy"),
    PROGRESSING("Progressing"),
    FAILED("Failed"),
    AHEAD_OF_HUB("AheadOfHub");

    private final String reason;

    State(String reason) {
      this.reason = reason;
    }

    public String reason() {
      return reason;
    }
  }

  public static WorkHealth progressing(String message) {
    return new WorkHealth(State.PROGRESSING, message);
  }

  public static WorkHealth failed(String message) {
    return new WorkHealth(State.FAILED, message);
  }

  /** An error that a retry may fix is not a failure. */
  public static WorkHealth ofError(ApiException error) {
    String message = String.valueOf(error.getMessage());
    // For an unknown field, server-side apply returns status 500 without a reason.
    Status status = error.status();
    boolean invalid =
        error.code() == 500
            && status != null
            && Objects.requireNonNullElse(status.getReason(), "").isEmpty();
    return (error.isRetriable() && !invalid) || error.isConflict()
        ? progressing(message)
        : failed(message);
  }

  /** Reads a Work's status. A report about an earlier generation is ignored. */
  static WorkHealth ofWork(JsonObject work) {
    JsonObject condition = StatusCondition.find(work.objectOrEmpty("status"), CONDITION);
    for (State state : State.values()) {
      if (state.reason.equals(condition.string("reason"))
          && condition.integer("observedGeneration", -1) == generation(work)) {
        // A member wrote the message, so limit its length here too.
        return new WorkHealth(
            state,
            new WorkHealth(state, condition.stringOrEmpty("message")).toCondition().message());
      }
    }
    return progressing("waiting for the agent");
  }

  public boolean isHealthy() {
    return state == State.HEALTHY;
  }

  public boolean stopsRollout() {
    return state == State.FAILED || state == State.AHEAD_OF_HUB;
  }

  public StatusCondition toCondition() {
    return StatusCondition.of(CONDITION, isHealthy(), state.reason, message);
  }
}
