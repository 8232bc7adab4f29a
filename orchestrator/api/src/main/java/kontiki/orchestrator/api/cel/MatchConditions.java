package kontiki.orchestrator.api.cel;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.api.validation.FieldError.Type;
import kontiki.orchestrator.api.value.Names;

/**
 * The compiled {@code matchConditions} of a webhook or policy, which is invoked only if all of them
 * are true (apiserver, pkg/admission/plugin/webhook/matchconditions). Immutable and thread-safe.
 */
public final class MatchConditions {
  private static final int MAX_CONDITIONS = 64;

  /** The result of matching, which decides whether the webhook or policy is invoked. */
  public sealed interface Outcome {
    /** All conditions are true. */
    record Matches() implements Outcome {}

    /** The named condition is false. Errors in other conditions are ignored. */
    record DiffersIn(String condition) implements Outcome {}

    /** No condition is false, but some failed to evaluate. The failure policy applies. */
    record Failed(String message) implements Outcome {}
  }

  private record Condition(String name, Expression expression) {}

  private final List<Condition> conditions;

  private MatchConditions(List<Condition> conditions) {
    this.conditions = List.copyOf(conditions);
  }

  /**
   * Compiles match conditions.
   *
   * @param conditions objects with {@code name} and {@code expression}
   * @throws CompilationException if a condition is invalid; use {@link #check} to validate them
   *     first
   */
  public static MatchConditions of(List<JsonObject> conditions) {
    return of(conditions, AdmissionVariables.environment());
  }

  static MatchConditions of(List<JsonObject> conditions, Environment environment) {
    List<Condition> compiled = new ArrayList<>();
    for (JsonObject condition : conditions) {
      compiled.add(
          new Condition(
              condition.string("name", ""),
              environment.compile(condition.string("expression", ""), "bool")));
    }
    return new MatchConditions(compiled);
  }

  /**
   * Returns the validation errors of match conditions.
   *
   * @param path the field path of the list, such as {@code webhooks[0].matchConditions}
   */
  public static List<FieldError> check(List<JsonObject> conditions, String path) {
    return conditions.isEmpty()
        ? List.of()
        : check(conditions, path, AdmissionVariables.environment());
  }

  static List<FieldError> check(List<JsonObject> conditions, String path, Environment environment) {
    List<FieldError> errors = new ArrayList<>();
    if (conditions.size() > MAX_CONDITIONS) {
      String message = "must have at most " + MAX_CONDITIONS + " items";
      errors.add(new FieldError(Type.TOO_MANY, path, (long) conditions.size(), message));
    }
    Set<String> names = new HashSet<>();
    for (int i = 0; i < conditions.size(); i++) {
      String itemPath = path + "[" + i + "]";
      String name = conditions.get(i).string("name", "");
      if (name.isEmpty()) {
        errors.add(FieldError.required(itemPath + ".name", ""));
      } else if (!names.add(name)) {
        errors.add(new FieldError(Type.DUPLICATE, itemPath + ".name", name, ""));
      }
      for (String error : name.isEmpty() ? List.<String>of() : Names.qualifiedName(name)) {
        errors.add(FieldError.invalid(itemPath + ".name", name, error));
      }
      String text = conditions.get(i).string("expression", "");
      errors.addAll(
          ExpressionFieldValidator.check(text, itemPath + ".expression", environment, "bool"));
    }
    return errors;
  }

  public Outcome match(Variables variables) {
    Budget budget = Budget.ofMatchConditions();
    List<String> failures = new ArrayList<>();
    for (Condition condition : conditions) {
      try {
        if (!condition.expression().test(variables, budget)) {
          return new Outcome.DiffersIn(condition.name());
        }
      } catch (BudgetException exhausted) {
        return new Outcome.Failed(exhausted.getMessage());
      } catch (EvaluationException failed) {
        failures.add(condition.expression().failure(failed));
      }
    }
    if (failures.isEmpty()) {
      return new Outcome.Matches();
    }
    return new Outcome.Failed(
        failures.size() == 1 ? failures.getFirst() : "[" + String.join(", ", failures) + "]");
  }
}
