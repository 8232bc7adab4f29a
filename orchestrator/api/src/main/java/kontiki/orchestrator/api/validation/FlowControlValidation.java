package kontiki.orchestrator.api.validation;

import java.util.List;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** Validates PriorityLevelConfigurations, and the status of both flow control kinds. Stateless. */
final class FlowControlValidation {
  private static final long QUEUES_MAX = 10_000_000;
  private static final int HASH_BITS = 60;
  private static final String EXEMPT = "exempt";
  private static final JsonObject CATCH_ALL_SPEC =
      Json.parseObject(
          """
          {"type": "Limited", "limited": {"nominalConcurrencyShares": 5, "lendablePercent": 0,
                                          "limitResponse": {"type": "Reject"}}}
          """);

  private FlowControlValidation() {}

  static void priorityLevel(ValidatedObjectView level, @Nullable JsonObject old) {
    ValidatedObjectView spec = level.child("spec");
    String name = level.child("metadata").string("name");
    String type = spec.string("type");
    if (name.equals(EXEMPT) != type.equals("Exempt")) {
      spec.invalid("type", type, "must be 'Exempt' if and only if `name` is 'exempt'");
    }
    switch (type) {
      case "Exempt" -> {
        spec.forbidIfSet("limited", "must be nil if the type is not Limited");
        shares(spec.child(EXEMPT));
      }
      case "Limited" -> {
        spec.forbidIfSet(EXEMPT, "must be nil if the type is Limited");
        if (!spec.has("limited")) {
          spec.required("limited", "must not be empty when type is Limited");
        }
        spec.ifSet("limited", FlowControlValidation::limited);
      }
      default -> spec.unsupported("type", type, List.of("Exempt", "Limited"));
    }
    if (name.equals("catch-all") && !CATCH_ALL_SPEC.equals(spec.fields())) {
      level.invalid("spec", "spec of 'catch-all' must equal the fixed value");
    } else if (name.equals(EXEMPT) && (!type.equals("Exempt") || spec.has("limited"))) {
      level.invalid(
          "spec", "spec of 'exempt' except the 'spec.exempt' field must equal the fixed value");
    }
  }

  private static void shares(ValidatedObjectView level) {
    if (level.number("nominalConcurrencyShares", 0) < 0) {
      level.invalid("nominalConcurrencyShares", "must be a non-negative integer");
    }
    level.checkRange("lendablePercent", 0, 100);
  }

  private static void limited(ValidatedObjectView limited) {
    shares(limited);
    if (limited.number("borrowingLimitPercent", 0) < 0) {
      limited.invalid("borrowingLimitPercent", "if specified, must be a non-negative integer");
    }
    ValidatedObjectView response = limited.child("limitResponse");
    switch (response.string("type")) {
      case "Reject" ->
          response.forbidIfSet(
              "queuing", "must be nil if limited.limitResponse.type is not Limited");
      case "Queue" -> {
        if (!response.has("queuing")) {
          response.required(
              "queuing", "must not be empty if limited.limitResponse.type is Limited");
        }
        response.ifSet("queuing", FlowControlValidation::queuing);
      }
      default -> response.requireSupported("type", List.of("Queue", "Reject"));
    }
  }

  private static void queuing(ValidatedObjectView queuing) {
    long queues = queuing.number("queues", 0);
    long handSize = queuing.number("handSize", 0);
    for (String name : List.of("queueLengthLimit", "queues", "handSize")) {
      if (queuing.number(name, 0) <= 0) {
        queuing.invalid(name, queuing.number(name, 0), "must be positive");
      }
    }
    if (queues > QUEUES_MAX) {
      queuing.invalid("queues", queues, "must not be greater than " + QUEUES_MAX);
    }
    // Shuffle sharding deals a hand from one hash value.
    long bits = (long) Math.ceil(Math.log((double) queues) / Math.log(2) * (double) handSize);
    if (handSize > 0 && handSize > queues) {
      queuing.invalid("handSize", "should not be greater than queues (" + queues + ")");
    } else if (handSize > 0 && bits > HASH_BITS) {
      queuing.invalid(
          "handSize",
          "required entropy bits of deckSize %d and handSize %d should not be greater than %d"
              .formatted(queues, handSize, HASH_BITS));
    }
  }

  static void status(ValidatedObjectView object, @Nullable JsonObject old) {
    ListValidation.keyed(
        object.child("status").children("conditions"),
        "type",
        condition -> condition.requireNonEmpty("type"));
  }
}
