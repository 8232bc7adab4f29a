package kontiki.orchestrator.api.validation;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** Validates FlowSchemas and PriorityLevelConfigurations. Stateless. */
final class FlowControlValidation {
  private static final long MAX_PRECEDENCE = 10_000;
  private static final long QUEUES_MAX = 10_000_000;
  private static final String EXEMPT = "exempt";

  private FlowControlValidation() {}

  static void flowSchema(ValidatedObjectView schema, @Nullable JsonObject old) {
    ValidatedObjectView spec = schema.child("spec");
    long precedence = spec.number("matchingPrecedence", 0);
    if (precedence < 1 || precedence > MAX_PRECEDENCE) {
      spec.invalid(
          "matchingPrecedence",
          precedence,
          "must be a positive value less than or equal to " + MAX_PRECEDENCE);
    }
    if (precedence == 1 && !schema.child("metadata").string("name").equals(EXEMPT)) {
      spec.invalid(
          "matchingPrecedence",
          precedence,
          "only the schema named 'exempt' may have matchingPrecedence 1");
    }
    spec.child("distinguisherMethod").oneOf("type", List.of("ByNamespace", "ByUser"));
    spec.child("priorityLevelConfiguration").requireNonEmpty("name");
    spec.children("rules").forEach(FlowControlValidation::rule);
  }

  private static void rule(ValidatedObjectView rule) {
    if (rule.children("subjects").isEmpty()) {
      rule.required("subjects", "subjects must contain at least one value");
    }
    for (ValidatedObjectView subject : rule.children("subjects")) {
      subject.oneOf("kind", List.of("Group", "ServiceAccount", "User"));
    }
    if (rule.children("resourceRules").isEmpty() && rule.children("nonResourceRules").isEmpty()) {
      rule.required("", "at least one of resourceRules and nonResourceRules has to be non-empty");
    }
  }

  static void priorityLevel(ValidatedObjectView level, @Nullable JsonObject old) {
    ValidatedObjectView spec = level.child("spec");
    spec.oneOf("type", List.of("Exempt", "Limited"));
    if (spec.string("type").equals("Exempt")) {
      spec.forbidIfSet("limited", "must be nil if the type is not Limited");
      shares(spec.child(EXEMPT));
      return;
    }
    if (!spec.has("limited")) {
      spec.required("limited", "must not be empty when type is Limited");
      return;
    }
    ValidatedObjectView limited = spec.child("limited");
    shares(limited);
    limited.notNegative("borrowingLimitPercent");
    response(limited.child("limitResponse"));
  }

  private static void shares(ValidatedObjectView level) {
    level.notNegative("nominalConcurrencyShares");
    level.checkRange("lendablePercent", 0, 100);
  }

  private static void response(ValidatedObjectView response) {
    response.oneOf("type", List.of("Queue", "Reject"));
    if (!response.string("type").equals("Queue")) {
      response.forbidIfSet("queuing", "must be nil if limited.limitResponse.type is not Queue");
      return;
    }
    if (!response.has("queuing")) {
      response.required("queuing", "must not be empty if limited.limitResponse.type is Queue");
      return;
    }
    ValidatedObjectView queuing = response.child("queuing");
    long queues = queuing.number("queues", 0);
    long handSize = queuing.number("handSize", 0);
    for (String name : List.of("queues", "handSize", "queueLengthLimit")) {
      if (queuing.number(name, 0) <= 0) {
        queuing.invalid(name, queuing.number(name, 0), "must be positive");
      }
    }
    if (queues > QUEUES_MAX) {
      queuing.invalid("queues", queues, "must not be greater than " + QUEUES_MAX);
    }
    if (handSize > queues) {
      queuing.invalid("handSize", handSize, "should not be greater than queues (" + queues + ")");
    }
  }
}
