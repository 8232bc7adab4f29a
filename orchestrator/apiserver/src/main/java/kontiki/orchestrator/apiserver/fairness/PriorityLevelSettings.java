package kontiki.orchestrator.apiserver.fairness;

import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.fairness.FairQueueSet.QueuingConfig;
import org.jspecify.annotations.Nullable;

/**
 * A parsed PriorityLevelConfiguration.
 *
 * @param uid empty if the level is not stored
 * @param exempt whether its requests never wait
 * @param borrowingPercent the borrowing limit as a percentage of its nominal seats; null for no
 *     limit
 * @param queuingConfig how requests are queued; null if requests that get no seat are rejected
 */
record PriorityLevelSettings(
    String name,
    String uid,
    boolean exempt,
    int shares,
    int lendablePercent,
    @Nullable Integer borrowingPercent,
    @Nullable QueuingConfig queuingConfig) {
  private static final int DEFAULT_SHARES = 30;
  private static final int DEFAULT_QUEUES = 64;
  private static final int DEFAULT_HAND_SIZE = 8;
  private static final int DEFAULT_QUEUE_LENGTH = 50;

  /** More queues would use memory without isolating flows any better. */
  private static final int QUEUES_MAX = 1_024;

  /** Parses a validated object, applying the API defaults to omitted fields. */
  static PriorityLevelSettings of(JsonObject level) {
    JsonObject spec = level.ensureObject("spec");
    boolean exempt = spec.string("type", "").equals("Exempt");
    JsonObject config = spec.ensureObject(exempt ? "exempt" : "limited");
    JsonObject metadata = level.ensureObject("metadata");
    JsonObject response = config.ensureObject("limitResponse");
    boolean queues = response.string("type", "").equals("Queue");
    Long borrowing = config.integer("borrowingLimitPercent");
    return new PriorityLevelSettings(
        metadata.string("name", ""),
        metadata.string("uid", ""),
        exempt,
        Math.toIntExact(config.integer("nominalConcurrencyShares", exempt ? 0 : DEFAULT_SHARES)),
        Math.toIntExact(config.integer("lendablePercent", 0)),
        borrowing == null ? null : Math.toIntExact(borrowing),
        queues ? queuingConfig(response.ensureObject("queuing")) : null);
  }

  private static QueuingConfig queuingConfig(JsonObject queuing) {
    int queues = (int) Math.min(QUEUES_MAX, queuing.integer("queues", DEFAULT_QUEUES));
    return new QueuingConfig(
        queues,
        (int) Math.min(queues, queuing.integer("handSize", DEFAULT_HAND_SIZE)),
        Math.toIntExact(queuing.integer("queueLengthLimit", DEFAULT_QUEUE_LENGTH)));
  }
}
