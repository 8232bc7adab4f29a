package kontiki.orchestrator.api.custom;

import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;

/**
 * Validates the {@code openAPIV3Schema} of a CRD version in the same stages as kube-apiserver
 * (apiextensions-apiserver, pkg/apis/apiextensions/validation): defaults are checked only in a
 * structural schema, and CEL rules are compiled only if the defaults are valid too. Pure.
 */
final class CrdSchemaValidator {
  /**
   * The keywords that still hold when the status is validated apart from the rest of the object.
   */
  private static final List<String> ROOT_KEYWORDS_WITH_STATUS =
      List.of(
          "description",
          "type",
          "format",
          "title",
          "maximum",
          "exclusiveMaximum",
          "minimum",
          "exclusiveMinimum",
          "maxLength",
          "minLength",
          "pattern",
          "maxItems",
          "minItems",
          "uniqueItems",
          "multipleOf",
          "required",
          "items",
          "properties",
          "externalDocs",
          "example",
          "x-kubernetes-preserve-unknown-fields",
          "x-kubernetes-validations");

  private CrdSchemaValidator() {}

  /**
   * @param hasStatus whether the version has the status subresource
   */
  static void check(JsonObject schema, String path, boolean hasStatus, CrdErrors all) {
    CrdErrors errors = all.fork();
    if (hasStatus) {
      checkRootWithStatus(schema, path, errors);
    }
    if (schema.bool("nullable")) {
      errors.forbidden(path + ".nullable", "nullable cannot be true at the root");
    }
    CrdErrors unsupported = all.fork();
    unsupportedKeywords(schema).forEach(problem -> unsupported.invalid(path, "", problem));
    boolean wellFormed = unsupported.size() == 0 && checkStructureAndDefaults(schema, path, errors);
    SchemaKeywordValidator.check(schema, path, wellFormed, errors);
    all.list().addAll(errors.size() == 0 ? unsupported.list() : errors.list());
  }

  private static boolean checkStructureAndDefaults(
      JsonObject schema, String path, CrdErrors errors) {
    int before = errors.size();
    StructuralSchemaValidator.check(schema, path, errors);
    if (errors.size() == before) {
      SchemaDefaultValidator.check(schema, path, errors);
    }
    return errors.size() == before;
  }

  /** Reports only the first keyword that is not allowed. */
  private static void checkRootWithStatus(JsonObject schema, String path, CrdErrors errors) {
    for (String key : schema.keys()) {
      if (key.equals("type") && !"object".equals(schema.get(key))) {
        errors.invalid(
            path + ".type",
            schema.get(key),
            "only \"object\" is allowed as the type at the root of the schema if the status"
                + " subresource is enabled");
        return;
      }
      if (!ROOT_KEYWORDS_WITH_STATUS.contains(key)) {
        errors.invalid(
            path,
            FieldError.OMITTED,
            key + " is not allowed at the root of the schema if the status subresource is enabled");
        return;
      }
    }
  }

  /** Returns a message for each keyword that a structural schema cannot represent. */
  private static List<String> unsupportedKeywords(JsonObject root) {
    List<String> problems = new ArrayList<>();
    NestedSchemas.visit(
        root,
        schema -> {
          for (String key : schema.keys()) {
            if (key.equals("$schema") || SchemaKeywordValidator.UNSUPPORTED.contains(key)) {
              problems.add("OpenAPIV3Schema '" + key + "' is not supported");
            }
          }
          if (schema.get("items") instanceof JsonArray) {
            problems.add("OpenAPIV3Schema 'items' must be a schema, but is an array");
          }
          if (Boolean.FALSE.equals(schema.get("x-kubernetes-preserve-unknown-fields"))) {
            problems.add("'x-kubernetes-preserve-unknown-fields' must be true or undefined");
          }
        });
    return problems;
  }
}
