package kontiki.orchestrator.api.custom;

import java.util.List;
import java.util.function.UnaryOperator;
import kontiki.orchestrator.api.cel.Budget;
import kontiki.orchestrator.api.schema.TypeMismatchException;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import org.jspecify.annotations.Nullable;

/**
 * Checks that each default in a structural schema is a valid value of that schema
 * (apiextensions-apiserver, pkg/apiserver/schema/defaulting). Pure.
 */
final class SchemaDefaultValidator {
  private static final StructuralSchema ANY_RESOURCE = StructuralSchema.of(new JsonObject());

  private final CrdErrors errors;
  private final Budget budget = Budget.ofValidation();

  private SchemaDefaultValidator(CrdErrors errors) {
    this.errors = errors;
  }

  static void check(JsonObject schema, String path, CrdErrors errors) {
    new SchemaDefaultValidator(errors).visit(StructuralSchema.of(schema), path, true, null);
  }

  /**
   * @param toResource inside the apiVersion, kind or metadata of a resource, builds the resource
   *     around a value of this schema; otherwise null
   */
  private void visit(
      StructuralSchema schema,
      String path,
      boolean isResource,
      @Nullable UnaryOperator<Object> toResource) {
    Object value = schema.defaultValue();
    if (value != null) {
      String at = path + ".default";
      int before = errors.size();
      if (toResource == null || isResource) {
        checkStructure(schema, value, at, isResource);
      } else {
        checkMetadata((JsonObject) toResource.apply(value), value, at);
      }
      if (errors.size() == before) {
        checkValue(schema, value, at, isResource);
      }
    }
    StructuralSchema items = schema.items();
    if (items != null) {
      visit(
          items,
          path + ".items",
          items.embedsResource(),
          toResource == null ? null : item -> toResource.apply(JsonArray.of(item)));
    }
    schema
        .properties()
        .forEach((name, field) ->
            visit(
                field,
                path + ".properties[" + name + "]",
                field.embedsResource(),
                fieldToResource(name, isResource, toResource)));
  }

  private static @Nullable UnaryOperator<Object> fieldToResource(
      String name, boolean inResource, @Nullable UnaryOperator<Object> parentToResource) {
    if (inResource) {
      return StructuralSchema.RESOURCE_FIELDS.contains(name)
          ? value -> JsonObject.of("apiVersion", "v1", "kind", "Default").put(name, value)
          : null;
    }
    return parentToResource == null
        ? null
        : value -> parentToResource.apply(JsonObject.of(name, value));
  }

  private void checkStructure(
      StructuralSchema schema, Object value, String path, boolean isResource) {
    try {
      if (CustomResourceNormalizer.hasUnknownFields(schema, value, isResource)) {
        errors.invalid(path, value, "must not have unknown fields");
      }
      EmbeddedResourceValidator.validate(schema, value, path, isResource).forEach(errors::add);
    } catch (TypeMismatchException malformed) {
      errors.invalid(path + ".metadata", value, String.valueOf(malformed.getMessage()));
    }
  }

  private void checkMetadata(JsonObject resource, Object value, String path) {
    String prefix = "must result in valid metadata: ";
    try {
      JsonObject canonical = resource.deepCopy();
      CustomResourceNormalizer.prune(ANY_RESOURCE, canonical, unknown -> {});
      List<FieldError> problems =
          EmbeddedResourceValidator.validate(ANY_RESOURCE, canonical, "", true);
      if (!problems.isEmpty()) {
        errors.invalid(path, value, prefix + FieldError.all(problems));
      }
    } catch (TypeMismatchException malformed) {
      errors.invalid(path, value, prefix + malformed.getMessage());
    }
  }

  private void checkValue(StructuralSchema schema, Object value, String path, boolean isResource) {
    List<FieldError> problems = CustomResourceSchemaValidator.validateAt(schema, value, path);
    ValidationRuleTree rules = ValidationRuleTree.of(schema.source(), isResource);
    if (problems.isEmpty() && rules != null) {
      problems = CelRuleValidator.validateDefault(rules, value, path, budget);
    }
    problems.forEach(errors::add);
  }
}
