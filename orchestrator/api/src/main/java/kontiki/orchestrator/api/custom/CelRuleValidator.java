package kontiki.orchestrator.api.custom;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import kontiki.orchestrator.api.cel.Budget;
import kontiki.orchestrator.api.cel.BudgetException;
import kontiki.orchestrator.api.cel.CompilationException;
import kontiki.orchestrator.api.cel.EvaluationException;
import kontiki.orchestrator.api.cel.ValidationRule;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.api.validation.FieldError.Type;
import org.jspecify.annotations.Nullable;

/**
 * Validates custom resources against the CEL rules of their schema, with the same messages as
 * kube-apiserver (apiextensions-apiserver, pkg/apiserver/schema/cel/validation.go). On update, an
 * unchanged value that fails a rule other than a transition rule causes only a warning
 * (ratcheting). Pure.
 */
final class CelRuleValidator {
  private final List<FieldError> errors = new ArrayList<>();
  private final Budget budget;

  /** Receives the violations of unchanged values, or is null if those are errors too. */
  private final @Nullable Consumer<String> warning;

  /** Unchanged values have their own budget, so that they cannot make an update fail. */
  private @Nullable Budget warningBudget = Budget.ofValidation();

  /** Aborts the validation, so that no further rules are evaluated. */
  private static final class ValidationAbortedException extends RuntimeException {
    ValidationAbortedException() {
      super("no further validation rules are run", null, false, false);
    }
  }

  private CelRuleValidator(Budget budget, @Nullable Consumer<String> warning) {
    this.budget = budget;
    this.warning = warning;
  }

  /**
   * @param old the previous object, or null on create
   */
  static List<FieldError> validate(
      ValidationRuleTree rules,
      JsonObject object,
      @Nullable JsonObject old,
      Consumer<String> warning) {
    return new CelRuleValidator(Budget.ofValidation(), warning).run(rules, object, old, "");
  }

  /** Validates a schema's default, both as an unchanged value and as a new one. */
  static List<FieldError> validateDefault(
      ValidationRuleTree rules, Object value, String path, Budget budget) {
    List<FieldError> errors = new CelRuleValidator(budget, null).run(rules, value, value, path);
    return errors.isEmpty()
        ? new CelRuleValidator(budget, null).run(rules, value, null, path)
        : errors;
  }

  private List<FieldError> run(
      ValidationRuleTree rules, Object value, @Nullable Object old, String path) {
    try {
      validateValue(rules, value, new OldValue(old, false), path);
    } catch (ValidationAbortedException aborted) {
      // The error that caused the abort is already the last one in the list.
    }
    return errors;
  }

  /**
   * The previous state of a value.
   *
   * @param value the old value, or null if the value is new or cannot be correlated
   * @param parentUnchanged whether an enclosing value is unchanged
   */
  private record OldValue(@Nullable Object value, boolean parentUnchanged) {
    boolean isUnchanged(Object current) {
      return value == null ? parentUnchanged : Json.equal(value, current);
    }
  }

  private void validateValue(
      ValidationRuleTree rules, @Nullable Object value, OldValue before, String path) {
    if (value == null) {
      return;
    }
    boolean unchanged = warning != null && before.isUnchanged(value);
    for (ValidationRule rule : compiled(rules, path)) {
      boolean hasOldSelf = before.value() != null || rule.source().bool("optionalOldSelf");
      if (rule.usesOldSelf() ? hasOldSelf : !unchanged) {
        check(rule, rules, value, before.value(), path);
      } else if (!rule.usesOldSelf()) {
        warn(rule, rules, value, path);
      }
    }
    switch (value) {
      case JsonObject object -> validateFields(rules, object, before.value(), unchanged, path);
      case JsonArray items -> validateItems(rules, items, before.value(), unchanged, path);
      default -> {
        // A scalar has no children.
      }
    }
  }

  private List<ValidationRule> compiled(ValidationRuleTree rules, String path) {
    try {
      return rules.rules();
    } catch (CompilationException malformed) {
      addError(path, "rule compile error: " + malformed.getMessage());
      return List.of();
    }
  }

  private void addError(String path, String message) {
    errors.add(FieldError.invalid(orNil(path), FieldError.OMITTED, message));
  }

  private void check(
      ValidationRule rule,
      ValidationRuleTree rules,
      Object value,
      @Nullable Object old,
      String path) {
    try {
      if (!rule.holds(value, old, budget)) {
        errors.add(violation(rule, rules, value, rule.message(value, old, budget), path));
      }
    } catch (BudgetException exhausted) {
      addError(path, exhausted.getMessage());
      throw new ValidationAbortedException();
    } catch (EvaluationException failed) {
      String message = failed.getMessage();
      if (failed.isTooCostly()) {
        addError(
            path,
            String.format(
                "'%s': no further validation rules will be run due to call cost exceeds limit for"
                    + " rule: %s",
                message, rule.name()));
        throw new ValidationAbortedException();
      }
      addError(
          path,
          message.equals("no such overload")
              ? "'no such overload': call arguments did not match a supported operator, function or"
                  + " macro signature for rule: "
                  + rule.name()
              : message + " evaluating rule: " + rule.name());
    }
  }

  private void warn(ValidationRule rule, ValidationRuleTree rules, Object value, String path) {
    if (warning == null || warningBudget == null) {
      return;
    }
    try {
      if (!rule.holds(value, null, warningBudget)) {
        warning.accept(
            violation(rule, rules, value, rule.message(value, null, warningBudget), path).text());
      }
    } catch (BudgetException exhausted) {
      warningBudget = null;
    } catch (EvaluationException failed) {
      warning.accept(orNil(path) + ": " + failed.getMessage() + " evaluating rule: " + rule.name());
      warningBudget = failed.isTooCostly() ? null : warningBudget;
    }
  }

  private static FieldError violation(
      ValidationRule rule, ValidationRuleTree rules, Object value, String message, String path) {
    RuleFieldPathResolver.ResolvedField field =
        RuleFieldPathResolver.resolve(
            rules.schema(), rule.source().string("fieldPath", "").strip());
    String at = field == null ? orNil(path) : join(path, field.path());
    boolean isScalar = !(value instanceof JsonObject) && !(value instanceof JsonArray);
    Object badValue = isScalar ? value : FieldError.OMITTED;
    return switch (rule.source().string("reason", "")) {
      case "FieldValueForbidden" -> FieldError.forbidden(at, message);
      case "FieldValueRequired" -> FieldError.required(at, message);
      case "FieldValueDuplicate" -> new FieldError(Type.DUPLICATE, at, badValue, "");
      default -> FieldError.invalid(at, badValue, message);
    };
  }

  private void validateFields(
      ValidationRuleTree rules,
      JsonObject object,
      @Nullable Object old,
      boolean unchanged,
      String path) {
    for (int i = 0; i < object.size(); i++) {
      String key = object.keyAt(i);
      ValidationRuleTree child = rules.child(key);
      if (child != null) {
        Object before = old instanceof JsonObject known ? known.get(key) : null;
        String at = rules.isProperty(key) ? join(path, key) : path + "[" + key + "]";
        validateValue(child, object.valueAt(i), new OldValue(before, unchanged), at);
      }
    }
  }

  /** Validates list items. Only map lists correlate them with their old values, by key. */
  private void validateItems(
      ValidationRuleTree rules,
      JsonArray items,
      @Nullable Object old,
      boolean unchanged,
      String path) {
    ValidationRuleTree item = rules.items();
    if (item == null) {
      return;
    }
    List<String> keys = rules.schema().strings("x-kubernetes-list-map-keys");
    Map<JsonObject, Object> before = new HashMap<>();
    if (old instanceof JsonArray known && !keys.isEmpty()) {
      known.objects().forEach(each -> before.put(itemKey(each, keys), each));
    }
    for (int i = 0; i < items.size(); i++) {
      Object each = items.get(i);
      Object known = each instanceof JsonObject object ? before.get(itemKey(object, keys)) : null;
      validateValue(item, each, new OldValue(known, unchanged), path + "[" + i + "]");
    }
  }

  private static JsonObject itemKey(JsonObject item, List<String> keys) {
    JsonObject itemKey = new JsonObject(keys.size());
    keys.forEach(key -> itemKey.put(key, item.get(key)));
    return itemKey;
  }

  /** Returns the name that Kubernetes gives to the empty path. */
  private static String orNil(String path) {
    return path.isEmpty() ? "<nil>" : path;
  }

  private static String join(String path, String key) {
    return path.isEmpty() ? key : path + "." + key;
  }
}
