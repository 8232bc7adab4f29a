package kontiki.orchestrator.api.validation;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Validates lists of meta/v1 Conditions (apimachinery, pkg/apis/meta/v1/validation). Stateless. */
final class ConditionValidation {
  private static final int REASON_MAX = 1024;
  private static final int MESSAGE_MAX = 32 * 1024;
  private static final String REASON_FORMAT = "[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?";
  private static final Pattern REASON = Pattern.compile(REASON_FORMAT);

  private ConditionValidation() {}

  /** Validates the field {@code conditions} of a status. */
  static void conditions(ValidatedObjectView status) {
    Set<String> types = new HashSet<>();
    for (ValidatedObjectView condition : status.children("conditions")) {
      if (!types.add(condition.string("type"))) {
        condition.duplicate("type", condition.string("type"));
      }
      condition(condition);
    }
  }

  private static void condition(ValidatedObjectView condition) {
    LabelValidation.key(condition, "type");
    condition.requireSupported("status", List.of("False", "True", "Unknown"));
    if (condition.number("observedGeneration", 0) < 0) {
      condition.invalid("observedGeneration", "must be greater than or equal to zero");
    }
    condition.requireNonEmpty("lastTransitionTime");
    String reason = condition.string("reason");
    if (condition.requireNonEmpty("reason") && !REASON.matcher(reason).matches()) {
      condition.invalid(
          "reason",
          "a condition reason must start with alphabetic character, optionally followed by a string"
              + " of alphanumeric characters or '_,:', and must end with an alphanumeric character"
              + " or '_' (e.g. 'my_name',  or 'MY_NAME',  or 'MyName',  or 'ReasonA,ReasonB',  or"
              + " 'ReasonA:ReasonB', regex used for validation is '"
              + REASON_FORMAT
              + "')");
    }
    if (reason.length() > REASON_MAX) {
      condition.tooLong("reason", REASON_MAX);
    }
    if (condition.string("message").getBytes(StandardCharsets.UTF_8).length > MESSAGE_MAX) {
      condition.tooLong("message", MESSAGE_MAX);
    }
  }
}
