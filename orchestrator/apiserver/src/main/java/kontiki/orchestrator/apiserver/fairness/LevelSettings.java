package kontiki.orchestrator.apiserver.fairness;

import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.fairness.FairQueues.Shape;
import org.jspecify.annotations.Nullable;

/**
 * A parsed PriorityLevelConfiguration.
 *
 * @param uid empty if the level is not stored
 * @param exempt whether its requests never wait
 * @param borrowingPercent the borrowing limit as a percentage of its nominal seats; null for no
 *     limit
 * @param shape how requests are queued; null if requests that get no seat are rejected
 */
record LevelSettings(
    String name,
    String uid,
    boolean exempt,
    int shares,
    int lendablePercent,
    @Nullable Integer borrowingPercent,
    @Nullable Shape shape) {
  private static final int SHARES = 30;
  private static final int QUEUES = 64;
  private static final int HAND_SIZE = 8;
  private static final int QUEUE_LENGTH = 50;

  /** More queues would use memory without isolating flows any better. */
  private static final int QUEUES_MAX = 1_024;

  /** Parses a validated object, applying the API defaults to omitted fields. */
  static LevelSettings of(JsonObject level) {
    JsonObject spec = level.ensureObject("spec");
    boolean exempt = spec.string("type", "").equals("Exempt");
    JsonObject own = spec.ensureObject(exempt ? "exempt" : "limited");
    JsonObject metadata = level.ensureObject("metadata");
    JsonObject response = own.ensureObject("limitResponse");
    boolean queues = response.string("type", "").equals("Queue");
    Long borrowing = own.integer("borrowingLimitPercent");
    return new LevelSettings(
        metadata.string("name", ""),
        metadata.string("uid", ""),
        exempt,
        Math.toIntExact(own.integer("nominalConcurrencyShares", exempt ? 0 : SHARES)),
        Math.toIntExact(own.integer("lendablePercent", 0)),
        borrowing == null ? null : Math.toIntExact(borrowing),
        queues ? shape(response.ensureObject("queuing")) : null);
  }

  private static Shape shape(JsonObject queuing) {
    int queues = (int) Math.min(QUEUES_MAX, queuing.integer("queues", QUEUES));
    return new Shape(
        queues,
        (int) Math.min(queues, queuing.integer("handSize", HAND_SIZE)),
        Math.toIntExact(queuing.integer("queueLengthLimit", QUEUE_LENGTH)));
  }
}
