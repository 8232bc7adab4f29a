package kontiki.orchestrator.api.custom;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.api.validation.Validation;
import kontiki.orchestrator.api.value.Names;

/**
 * Validates the apiVersion, kind and metadata of the values that a schema marks with {@code
 * x-kubernetes-embedded-resource} (apiextensions-apiserver, pkg/apiserver/schema/objectmeta). Pure.
 */
final class EmbeddedResourceValidator {
  private EmbeddedResourceValidator() {}

  /**
   * @param isResource whether the value itself is validated as a resource too
   */
  static List<FieldError> validate(
      StructuralSchema schema, Object value, String path, boolean isResource) {
    List<FieldError> errors = new ArrayList<>();
    schema.visit(
        value,
        path,
        (nested, each, at) -> {
          if (each instanceof JsonObject resource
              && (at.equals(path) ? isResource : nested.embedsResource())) {
            validateResource(resource, at.isEmpty() ? "" : at + ".", errors);
          }
        });
    return errors;
  }

  private static void validateResource(
      JsonObject resource, String prefix, List<FieldError> errors) {
    for (String key : List.of("apiVersion", "kind")) {
      Object value = resource.get(key);
      String problem = value instanceof String text ? problem(key, text) : "must be a string";
      if (!resource.has(key)) {
        errors.add(FieldError.required(prefix + key, ""));
      } else if (!problem.isEmpty()) {
        errors.add(FieldError.invalid(prefix + key, value, problem));
      }
    }
    for (FieldError error : Validation.embeddedMetadata(resource)) {
      errors.add(
          new FieldError(error.type(), prefix + error.field(), error.value(), error.detail()));
    }
  }

  /** Returns what is wrong with an apiVersion or kind, or an empty string. */
  private static String problem(String key, String text) {
    if (text.isEmpty()) {
      return "must not be empty";
    }
    if (key.equals("apiVersion")) {
      return text.indexOf('/') == text.lastIndexOf('/')
          ? ""
          : "unexpected GroupVersion string: " + text;
    }
    List<String> problems = Names.dns1035Label(text.toLowerCase(Locale.ROOT));
    return problems.isEmpty()
        ? ""
        : "may have mixed case, but should otherwise match: " + String.join(",", problems);
  }
}
