package kontiki.node.gateway.gatewayapi;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ConditionBuilder;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A status condition, without its time and generation.
 *
 * @param type such as {@code Accepted}
 * @param reason one of the reasons that the Gateway API defines for the type
 */
record GatewayApiCondition(String type, boolean isTrue, String reason, String message) {
  static final String ACCEPTED = "Accepted";
  static final String PROGRAMMED = "Programmed";
  static final String RESOLVED = "ResolvedRefs";
  static final String CONFLICTED = "Conflicted";
  static final String UNSUPPORTED_VALUE = "UnsupportedValue";

  /** Messages quote user input, and the API limits their length. */
  private static final int MAX_MESSAGE_LENGTH = 1024;

  GatewayApiCondition {
    if (message.length() > MAX_MESSAGE_LENGTH) {
      message = message.substring(0, MAX_MESSAGE_LENGTH) + "...";
    }
  }

  static GatewayApiCondition rejected(String reason, String message) {
    return new GatewayApiCondition(ACCEPTED, false, reason, message);
  }

  static GatewayApiCondition invalid(String message) {
    return rejected("Invalid", message);
  }

  static GatewayApiCondition unsupported(String message) {
    return rejected(UNSUPPORTED_VALUE, message);
  }

  static GatewayApiCondition unresolved(String reason, String message) {
    return new GatewayApiCondition(RESOLVED, false, reason, message);
  }

  static GatewayApiCondition notProgrammed(String reason, String message) {
    return new GatewayApiCondition(PROGRAMMED, false, reason, message);
  }

  /** Reports that a setting has no effect. Only for settings that do not restrict access. */
  static GatewayApiCondition ignored(String message) {
    return new GatewayApiCondition("kontiki.io/IgnoredFields", true, UNSUPPORTED_VALUE, message);
  }

  /** Returns the message for a failure to read an object. */
  static String describe(RuntimeException failure) {
    return failure instanceof IllegalArgumentException
        ? String.valueOf(failure.getMessage())
        : "internal error: " + failure;
  }

  /** Returns whether this condition prevents the object from being served. */
  boolean isBlocking() {
    return !isTrue && (type.equals(ACCEPTED) || type.equals(PROGRAMMED));
  }

  /**
   * Returns the first condition of each type, with the messages of all that have the same status
   * and reason.
   *
   * @param required types that default to true
   */
  static List<GatewayApiCondition> summarize(
      Collection<GatewayApiCondition> findings, String... required) {
    Map<String, GatewayApiCondition> byType = new TreeMap<>();
    findings.stream()
        .distinct()
        .forEach(one -> byType.merge(one.type, one, GatewayApiCondition::merge));
    for (String type : required) {
      byType.putIfAbsent(type, new GatewayApiCondition(type, true, type, ""));
    }
    return List.copyOf(byType.values());
  }

  private GatewayApiCondition merge(GatewayApiCondition other) {
    return isTrue == other.isTrue && reason.equals(other.reason)
        ? new GatewayApiCondition(type, isTrue, reason, message + "; " + other.message)
        : this;
  }

  /**
   * Converts this to an API condition.
   *
   * @param generation the observed generation
   * @param before the current conditions; an unchanged condition keeps its transition time
   * @param now the current time as an API timestamp
   */
  Condition toApiCondition(
      @Nullable Long generation, @Nullable List<Condition> before, String now) {
    String status = isTrue ? "True" : "False";
    String since =
        before == null
            ? now
            : before.stream()
                .filter(one -> type.equals(one.getType()) && status.equals(one.getStatus()))
                .map(Condition::getLastTransitionTime)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(now);
    return new ConditionBuilder()
        .withType(type)
        .withStatus(status)
        .withReason(reason)
        .withMessage(message)
        .withObservedGeneration(generation)
        .withLastTransitionTime(since)
        .build();
  }
}
