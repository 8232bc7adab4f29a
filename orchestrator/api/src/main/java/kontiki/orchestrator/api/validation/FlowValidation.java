package kontiki.orchestrator.api.validation;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** Validates FlowSchemas and PriorityLevelConfigurations. Stateless. */
final class FlowValidation {
  private static final long LAST_PRECEDENCE = 10_000;
  private static final long QUEUES_MAX = 10_000_000;
  private static final String EXEMPT = "exempt";

  private FlowValidation() {}

  static void schema(Part schema, @Nullable JsonObject old) {
    Part spec = schema.part("spec");
    long precedence = spec.number("matchingPrecedence", 0);
    if (precedence < 1 || precedence > LAST_PRECEDENCE) {
      spec.invalid(
          "matchingPrecedence",
          precedence,
          "must be a positive value less than or equal to " + LAST_PRECEDENCE);
    }
    if (precedence == 1 && !schema.part("metadata").text("name").equals(EXEMPT)) {
      spec.invalid(
          "matchingPrecedence",
          precedence,
          "only the schema named 'exempt' may have matchingPrecedence 1");
    }
    spec.part("distinguisherMethod").oneOf("type", List.of("ByNamespace", "ByUser"));
    spec.part("priorityLevelConfiguration").present("name");
    spec.parts("rules").forEach(FlowValidation::rule);
  }

  private static void rule(Part rule) {
    if (rule.parts("subjects").isEmpty()) {
      rule.required("subjects", "subjects must contain at least one value");
    }
    for (Part subject : rule.parts("subjects")) {
      subject.oneOf("kind", List.of("Group", "ServiceAccount", "User"));
    }
    if (rule.parts("resourceRules").isEmpty() && rule.parts("nonResourceRules").isEmpty()) {
      rule.required("", "at least one of resourceRules and nonResourceRules has to be non-empty");
    }
  }

  static void level(Part level, @Nullable JsonObject old) {
    Part spec = level.part("spec");
    spec.oneOf("type", List.of("Exempt", "Limited"));
    if (spec.text("type").equals("Exempt")) {
      if (spec.has("limited")) {
        spec.forbidden("limited", "must be nil if the type is not Limited");
      }
      shares(spec.part(EXEMPT));
      return;
    }
    if (!spec.has("limited")) {
      spec.required("limited", "must not be empty when type is Limited");
      return;
    }
    Part limited = spec.part("limited");
    shares(limited);
    limited.notNegative("borrowingLimitPercent");
    response(limited.part("limitResponse"));
  }

  private static void shares(Part level) {
    level.notNegative("nominalConcurrencyShares");
    level.within("lendablePercent", 0, 100);
  }

  private static void response(Part response) {
    response.oneOf("type", List.of("Queue", "Reject"));
    if (!response.text("type").equals("Queue")) {
      if (response.has("queuing")) {
        response.forbidden("queuing", "must be nil if limited.limitResponse.type is not Queue");
      }
      return;
    }
    if (!response.has("queuing")) {
      response.required("queuing", "must not be empty if limited.limitResponse.type is Queue");
      return;
    }
    Part queuing = response.part("queuing");
    long queues = queuing.number("queues", 0);
    long hand = queuing.number("handSize", 0);
    for (String name : List.of("queues", "handSize", "queueLengthLimit")) {
      if (queuing.number(name, 0) <= 0) {
        queuing.invalid(name, queuing.number(name, 0), "must be positive");
      }
    }
    if (queues > QUEUES_MAX) {
      queuing.invalid("queues", queues, "must not be greater than " + QUEUES_MAX);
    }
    if (hand > queues) {
      queuing.invalid("handSize", hand, "should not be greater than queues (" + queues + ")");
    }
  }
}
