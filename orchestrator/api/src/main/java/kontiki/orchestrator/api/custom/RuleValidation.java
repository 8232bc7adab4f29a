package kontiki.orchestrator.api.custom;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.cel.Budget;
import kontiki.orchestrator.api.cel.BudgetException;
import kontiki.orchestrator.api.cel.CompilationException;
import kontiki.orchestrator.api.cel.EvaluationException;
import kontiki.orchestrator.api.cel.ValidationRule;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.api.validation.FieldError.Type;
import org.jspecify.annotations.Nullable;

/**
 * Validates custom resources against the CEL rules of their schema, with the same messages as
 * kube-apiserver (apiextensions-apiserver, pkg/apiserver/schema/cel/validation.go). On update, only
 * transition rules are evaluated for unchanged values (ratcheting). Pure.
 */
final class RuleValidation {
  private final List<FieldError> errors = new ArrayList<>();
  private final Budget budget = Budget.ofValidation();

  /** Aborts the validation, so that no further rules are evaluated. */
  private static final class Ended extends RuntimeException {
    Ended() {
      super("no further validation rules are run", null, false, false);
    }
  }

  private RuleValidation() {}

  /**
   * @param old the previous object, or null on create
   */
  static List<FieldError> validate(RuleTree rules, JsonObject object, @Nullable JsonObject old) {
    RuleValidation checking = new RuleValidation();
    try {
      checking.value(rules, object, new Before(old, false), "");
    } catch (Ended ended) {
      // The error that caused the abort is already the last one in the list.
    }
    return checking.errors;
  }

  /**
   * The previous state of a value.
   *
   * @param value the old value, or null if the value is new or cannot be correlated
   * @param partOfSame whether an enclosing value is unchanged
   */
  private record Before(@Nullable Object value, boolean partOfSame) {
    boolean isSame(Object now) {
      return value == null ? partOfSame : value.equals(now);
    }
  }

  private void value(RuleTree rules, @Nullable Object value, Before before, String path) {
    if (value == null) {
      return;
    }
    boolean same = before.isSame(value);
    for (ValidationRule rule : compiled(rules, path)) {
      boolean knows = before.value() != null || rule.source().bool("optionalOldSelf");
      if (rule.usesOldSelf() ? knows : !same) {
        check(rule, rules, value, before.value(), path);
      }
    }
    switch (value) {
      case JsonObject object -> parts(rules, object, before.value(), same, path);
      case JsonArray items -> items(rules, items, before.value(), same, path);
      default -> {
        // A scalar has no children.
      }
    }
  }

  private List<ValidationRule> compiled(RuleTree rules, String path) {
    try {
      return rules.rules();
    } catch (CompilationException malformed) {
      add(path, "rule compile error: " + malformed.getMessage());
      return List.of();
    }
  }

  private void add(String path, String words) {
    errors.add(new FieldError(Type.INVALID, path, FieldError.OMITTED, words));
  }

  private void check(
      ValidationRule rule, RuleTree rules, Object value, @Nullable Object old, String path) {
    try {
      if (!rule.holds(value, old, budget)) {
        errors.add(broken(rule, rules, value, rule.message(value, old, budget), path));
      }
    } catch (BudgetException spent) {
      add(path, spent.getMessage());
      throw new Ended();
    } catch (EvaluationException failed) {
      String words = failed.getMessage();
      if (failed.isTooCostly()) {
        add(
            path,
            "'"
                + words
                + "': no further validation rules will be run due to call cost exceeds limit for"
                + " rule: "
                + rule.name());
        throw new Ended();
      }
      add(
          path,
          words.equals("no such overload")
              ? "'no such overload': call arguments did not match a supported operator, function or"
                  + " macro signature for rule: "
                  + rule.name()
              : words + " evaluating rule: " + rule.name());
    }
  }

  private static FieldError broken(
      ValidationRule rule, RuleTree rules, Object value, String words, String path) {
    String below = RulePath.resolve(rules.schema(), rule.source().string("fieldPath", "").strip());
    String at = below == null ? path : below.startsWith("[") ? path + below : join(path, below);
    boolean isScalar = !(value instanceof JsonObject) && !(value instanceof JsonArray);
    Object shown = isScalar ? value : FieldError.OMITTED;
    return switch (rule.source().string("reason", "")) {
      case "FieldValueForbidden" -> new FieldError(Type.FORBIDDEN, at, null, words);
      case "FieldValueRequired" -> new FieldError(Type.REQUIRED, at, null, words);
      case "FieldValueDuplicate" -> new FieldError(Type.DUPLICATE, at, shown, "");
      default -> new FieldError(Type.INVALID, at, shown, words);
    };
  }

  private void parts(
      RuleTree rules, JsonObject object, @Nullable Object old, boolean same, String path) {
    for (int i = 0; i < object.size(); i++) {
      String key = object.keyAt(i);
      RuleTree part = rules.part(key);
      if (part != null) {
        Object before = old instanceof JsonObject known ? known.get(key) : null;
        String at = rules.isProperty(key) ? join(path, key) : path + "[" + key + "]";
        value(part, object.valueAt(i), new Before(before, same), at);
      }
    }
  }

  /**
   * Validates list items. They are correlated with their old values only in lists of type map, by
   * key.
   */
  private void items(
      RuleTree rules, JsonArray items, @Nullable Object old, boolean same, String path) {
    RuleTree item = rules.items();
    if (item == null) {
      return;
    }
    List<String> keys = rules.schema().strings("x-kubernetes-list-map-keys");
    Map<JsonObject, Object> before = new HashMap<>();
    if (old instanceof JsonArray known && !keys.isEmpty()) {
      known.objects().forEach(each -> before.put(identity(each, keys), each));
    }
    for (int i = 0; i < items.size(); i++) {
      Object each = items.get(i);
      Object known = each instanceof JsonObject object ? before.get(identity(object, keys)) : null;
      value(item, each, new Before(known, same), path + "[" + i + "]");
    }
  }

  private static JsonObject identity(JsonObject item, List<String> keys) {
    JsonObject identity = new JsonObject(keys.size());
    keys.forEach(key -> identity.put(key, item.get(key)));
    return identity;
  }

  private static String join(String path, String key) {
    return path.isEmpty() ? key : path + "." + key;
  }
}
