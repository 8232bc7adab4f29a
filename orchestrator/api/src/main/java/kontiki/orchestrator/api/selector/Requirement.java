package kontiki.orchestrator.api.selector;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One requirement of a label selector.
 *
 * @param values the operands: a set for IN and NOT_IN, one number for the comparisons, and none for
 *     the other operators
 */
public record Requirement(String key, Operator operator, List<String> values) {
  /** How a label is compared. */
  public enum Operator {
    IN,
    NOT_IN,
    EXISTS,
    DOES_NOT_EXIST,
    GREATER_THAN,
    LESS_THAN
  }

  public Requirement {
    values = List.copyOf(values);
  }

  /** Returns whether a label value satisfies the requirement. Pass null if the label is missing. */
  public boolean holds(@Nullable String value) {
    return switch (operator) {
      case IN -> value != null && values.contains(value);
      case NOT_IN -> value == null || !values.contains(value);
      case EXISTS -> value != null;
      case DOES_NOT_EXIST -> value == null;
      case GREATER_THAN -> compare(value) > 0;
      case LESS_THAN -> compare(value) < 0;
    };
  }

  /** Compares numerically. If either side is not a number, returns 0, failing both comparisons. */
  private int compare(@Nullable String value) {
    try {
      return value == null
          ? 0
          : Long.compare(Long.parseLong(value), Long.parseLong(values.getFirst()));
    } catch (NumberFormatException notNumbers) {
      return 0;
    }
  }

  @Override
  public String toString() {
    return switch (operator) {
      case IN -> values.size() == 1 ? key + "=" + values.getFirst() : key + " in " + set();
      case NOT_IN -> values.size() == 1 ? key + "!=" + values.getFirst() : key + " notin " + set();
      case EXISTS -> key;
      case DOES_NOT_EXIST -> "!" + key;
      case GREATER_THAN -> key + ">" + values.getFirst();
      case LESS_THAN -> key + "<" + values.getFirst();
    };
  }

  private String set() {
    return "(" + String.join(",", values.stream().sorted().toList()) + ")";
  }
}
