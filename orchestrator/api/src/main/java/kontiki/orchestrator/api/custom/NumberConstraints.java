package kontiki.orchestrator.api.custom;

import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.validation.FieldError;
import org.jspecify.annotations.Nullable;

/**
 * Checks a number against the format, bounds and {@code multipleOf} of its schema (kube-openapi,
 * pkg/validation/validate). As in Kubernetes, an integer is compared with the integer part of each
 * constraint. Pure.
 */
final class NumberConstraints {
  /** The largest integer that every JSON implementation represents exactly. */
  private static final double MAX_SAFE_INTEGER = (1L << 53) - 1;

  private static final double RELATIVE_TOLERANCE = 1e-9;

  private final StructuralSchema schema;
  private final Number value;
  private final String path;
  private final List<FieldError> errors = new ArrayList<>();

  private NumberConstraints(StructuralSchema schema, Number value, String path) {
    this.schema = schema;
    this.value = value;
    this.path = path;
  }

  /** Returns the errors. Those about a number that does not fit its type have an empty path. */
  static List<FieldError> validate(StructuralSchema schema, Number value, String path) {
    NumberConstraints constraints = new NumberConstraints(schema, value, path);
    constraints.checkRange(value, "Checked");
    constraints.checkMultiple();
    constraints.checkBound("minimum", "exclusiveMinimum", -1);
    constraints.checkBound("maximum", "exclusiveMaximum", 1);
    return constraints.errors;
  }

  static boolean isInteger(Number number) {
    double real = number.doubleValue();
    return number instanceof Long || real == Math.rint(real) && Math.abs(real) <= MAX_SAFE_INTEGER;
  }

  /** Checks that a number fits the schema's type and format, and returns whether it passed. */
  private boolean checkRange(Number number, String subject) {
    String type = schema.isIntOrString() ? "" : schema.type();
    String format = schema.source().string("format", "");
    double real = number.doubleValue();
    boolean fits =
        switch (type) {
          case "integer" ->
              format.equals("int32")
                  ? real == (double) number.intValue()
                  : number instanceof Long || real == Math.rint(real) && Math.abs(real) < 0x1p63;
          case "number" -> !format.equals("float") || Float.isFinite(number.floatValue());
          default -> true;
        };
    if (!fits) {
      String form = format.isEmpty() ? " (default format)" : " with format " + format;
      errors.add(
          FieldError.invalid(
              "", "", subject + " value must be of type " + type + form + " in " + path));
    }
    return fits;
  }

  /** Returns a constraint as a Long if it is to be compared exactly, or null if it is not set. */
  private @Nullable Number constraint(String key, String subject) {
    if (!(schema.source().get(key) instanceof Number number)) {
      return null;
    }
    if (checkRange(number, subject) && value instanceof Long) {
      return number.longValue();
    }
    return number.doubleValue();
  }

  private void checkMultiple() {
    Number factor = constraint("multipleOf", "MultipleOf");
    if (factor == null) {
      return;
    }
    if (factor.doubleValue() <= 0) {
      String detail =
          "factor MultipleOf declared for " + path + " must be positive: " + Json.writeText(factor);
      errors.add(FieldError.invalid(path, factor, detail));
    } else if (!isMultiple(factor)) {
      addInvalid("should be a multiple of " + Json.writeText(factor));
    }
  }

  private boolean isMultiple(Number factor) {
    if (factor instanceof Long whole) {
      return value.longValue() % whole == 0;
    }
    double times = value.doubleValue() / factor.doubleValue();
    return Math.abs(times) <= MAX_SAFE_INTEGER
        && Math.abs(times - Math.rint(times)) <= RELATIVE_TOLERANCE * Math.abs(times);
  }

  /**
   * @param sign 1 for an upper bound and -1 for a lower one
   */
  private void checkBound(String key, String exclusiveKey, int sign) {
    Number bound = constraint(key, sign > 0 ? "Maximum boundary" : "Minimum boundary");
    if (bound == null) {
      return;
    }
    boolean exclusive = schema.source().bool(exclusiveKey);
    double order =
        bound instanceof Long whole
            ? Long.compare(value.longValue(), whole)
            : value.doubleValue() - bound.doubleValue();
    if (order * sign > 0 || exclusive && order == 0) {
      addInvalid(
          (sign > 0 ? "should be less than " : "should be greater than ")
              + (exclusive ? "" : "or equal to ")
              + Json.writeText(bound));
    }
  }

  private void addInvalid(String message) {
    errors.add(FieldError.invalid(path, value, path + " in body " + message));
  }
}
