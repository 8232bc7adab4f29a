package kontiki.orchestrator.api.custom;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.custom.CustomVersion.ScalePaths;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.api.validation.FieldError.Type;
import org.jspecify.annotations.Nullable;

/**
 * Validates the custom resources of one CRD version in the same stages as kube-apiserver
 * (apiextensions-apiserver, pkg/registry/customresource). Each stage tolerates the errors that the
 * stored object already has. Immutable and thread-safe.
 */
final class CustomResourceValidator {
  /** Schema errors that cause CEL rules to be skipped, as their results would be unreliable. */
  private static final Set<Type> BLOCKING_ERRORS =
      Set.of(Type.NOT_SUPPORTED, Type.REQUIRED, Type.TOO_LONG, Type.TOO_MANY, Type.TYPE_INVALID);

  private static final String RULES_SKIPPED_MESSAGE =
      "some validation rules were not checked because the object was invalid; correct the existing"
          + " errors to complete validation";

  private final StructuralSchema schema;
  private final @Nullable ScalePaths scale;
  private final @Nullable ValidationRuleTree rules;

  CustomResourceValidator(StructuralSchema schema, @Nullable ScalePaths scale) {
    this.schema = schema;
    this.scale = scale;
    this.rules = ValidationRuleTree.of(schema.source(), true);
  }

  List<FieldError> validate(JsonObject object, @Nullable JsonObject old, Consumer<String> warning) {
    List<FieldError> errors = CustomResourceSchemaValidator.validate(schema, object, old);
    errors.addAll(added(this::scaleErrors, object, old));
    errors.addAll(
        added(each -> EmbeddedResourceValidator.validate(schema, each, "", false), object, old));
    List<FieldError> duplicates = duplicates(object);
    if (!duplicates.isEmpty() && (old == null || duplicates(old).isEmpty())) {
      errors.addAll(duplicates);
    }
    if (rules == null) {
      return errors;
    }
    if (errors.stream().anyMatch(error -> BLOCKING_ERRORS.contains(error.type()))) {
      errors.add(FieldError.invalid("<nil>", null, RULES_SKIPPED_MESSAGE));
    } else {
      errors.addAll(CelRuleValidator.validate(rules, object, old, warning));
    }
    return errors;
  }

  /** Returns the errors of a check that the old object does not have at any list index. */
  private static List<FieldError> added(
      Function<JsonObject, List<FieldError>> check, JsonObject object, @Nullable JsonObject old) {
    List<FieldError> errors = check.apply(object);
    if (errors.isEmpty() || old == null) {
      return errors;
    }
    Function<FieldError, String> key = error -> error.text().replaceAll("\\[\\d+]", "");
    Set<String> existing = check.apply(old).stream().map(key).collect(Collectors.toSet());
    return errors.stream().filter(error -> !existing.contains(key.apply(error))).toList();
  }

  private List<FieldError> scaleErrors(JsonObject object) {
    List<FieldError> errors = new ArrayList<>();
    if (scale == null) {
      return errors;
    }
    for (JsonPath path : List.of(scale.spec(), scale.status())) {
      Object value = path.first(object);
      String problem =
          switch (value) {
            case null -> "";
            case Long count when count < 0 -> "should be a non-negative integer";
            case Long count when count > Integer.MAX_VALUE ->
                "should be less than or equal to " + Integer.MAX_VALUE;
            case Long count -> "";
            case Double count when count == (double) count.intValue() && count >= 0 -> "";
            default -> "should be an integer";
          };
      if (!problem.isEmpty()) {
        errors.add(FieldError.invalid(path.toString(), value, problem));
      }
    }
    JsonPath selector = scale.selector();
    Object value = selector == null ? null : selector.first(object);
    if (value != null && !(value instanceof String)) {
      errors.add(FieldError.invalid(String.valueOf(selector), value, "should be a string"));
    }
    return errors;
  }

  /** Reports the second occurrence of each item in a set, and of each key in a map list. */
  private List<FieldError> duplicates(JsonObject object) {
    List<FieldError> errors = new ArrayList<>();
    schema.visit(
        object,
        "",
        (nested, value, path) -> {
          if (value instanceof JsonArray items && !nested.listType().equals("atomic")) {
            Map<Object, Integer> counts = new HashMap<>();
            for (int i = 0; i < items.size(); i++) {
              Object key = nested.itemKey(items.get(i));
              if (key != null && counts.merge(key, 1, Integer::sum) == 2) {
                errors.add(new FieldError(Type.DUPLICATE, path + "[" + i + "]", key, ""));
              }
            }
          }
        });
    return errors;
  }
}
