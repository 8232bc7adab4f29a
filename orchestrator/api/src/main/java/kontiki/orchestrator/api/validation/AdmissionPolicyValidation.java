package kontiki.orchestrator.api.validation;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import kontiki.orchestrator.api.cel.CompilationException;
import kontiki.orchestrator.api.cel.PolicyScope;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;
import org.jspecify.annotations.Nullable;

/**
 * Validates CEL admission policies and their bindings (kubernetes,
 * pkg/apis/admissionregistration/validation). Stateless.
 */
final class AdmissionPolicyValidation {
  private static final List<String> REASONS =
      List.of("Forbidden", "Invalid", "RequestEntityTooLarge");
  private static final List<String> ACTIONS = List.of("Audit", "Deny", "Warn");
  private static final int MOST_ANNOTATIONS = 20;

  private AdmissionPolicyValidation() {}

  static void validating(Part policy, @Nullable JsonObject old) {
    Part spec = policy.part("spec");
    if (old != null && spec.fields().equals(old.object("spec"))) {
      return;
    }
    PolicyScope scope = scope(spec);
    List<Part> validations = spec.parts("validations");
    List<Part> annotations = spec.parts("auditAnnotations");
    if (validations.isEmpty() && annotations.isEmpty()) {
      String words = "validations or auditAnnotations must contain at least one item";
      spec.required("validations", words);
      spec.required("auditAnnotations", words);
    }
    if (scope != null) {
      validations.forEach(validation -> validation(validation, scope));
    }
    if (annotations.size() > MOST_ANNOTATIONS) {
      spec.invalid(
          "auditAnnotations",
          spec.value("auditAnnotations"),
          "must not have more than " + MOST_ANNOTATIONS + " auditAnnotations");
    }
    Part.distinct(annotations, "key");
    for (Part annotation : annotations) {
      String key = policy.part("metadata").text("name") + "/" + annotation.text("key");
      annotation.named("key", key, Names.qualifiedName(key));
      if (scope != null) {
        check(annotation, "valueExpression", scope, "string", "null");
      }
    }
  }

  private static void check(Part part, String name, PolicyScope scope, String... types) {
    part.errors().addAll(scope.check(part.text(name), part.path(name), types));
  }

  /**
   * Validates the fields common to all policies and returns their CEL scope, or null if the
   * variables are invalid.
   */
  private static @Nullable PolicyScope scope(Part spec) {
    spec.oneOf("failurePolicy", List.of("Fail", "Ignore"));
    if (spec.has("paramKind")) {
      spec.part("paramKind").present("apiVersion");
      spec.part("paramKind").present("kind");
    }
    if (spec.has("matchConstraints")) {
      resources(spec.part("matchConstraints"));
      if (spec.part("matchConstraints").parts("resourceRules").isEmpty()) {
        spec.required("matchConstraints.resourceRules", "");
      }
    } else {
      spec.required("matchConstraints", "");
    }
    List<FieldError> variables = PolicyScope.check(spec.fields(), "spec");
    spec.errors().addAll(variables);
    if (!variables.isEmpty()) {
      return null;
    }
    PolicyScope scope = PolicyScope.of(spec.fields());
    spec.errors()
        .addAll(
            scope.checkConditions(
                spec.fields().objects("matchConditions"), spec.path("matchConditions")));
    return scope;
  }

  private static void resources(Part matching) {
    matching.oneOf("matchPolicy", List.of("Equivalent", "Exact"));
    LabelRules.selector(matching, "namespaceSelector");
    LabelRules.selector(matching, "objectSelector");
    matching.parts("resourceRules").forEach(WebhookValidation::rule);
    matching.parts("excludeResourceRules").forEach(WebhookValidation::rule);
  }

  private static void validation(Part validation, PolicyScope scope) {
    if (validation.text("expression").isBlank()) {
      validation.required("expression", "expression is not specified");
    } else {
      check(validation, "expression", scope, "bool");
    }
    String says = validation.text("messageExpression");
    if (!says.isEmpty() && says.isBlank()) {
      validation.invalid("messageExpression", says, "must be non-empty if specified");
    } else if (!says.isEmpty()) {
      check(validation, "messageExpression", scope, "string");
    }
    String message = validation.text("message");
    if (!message.isEmpty() && message.isBlank()) {
      validation.invalid("message", message, "message must be non-empty if specified");
    } else if (message.strip().contains("\n")) {
      validation.invalid("message", message, "message must not contain line breaks");
    }
    validation.oneOf("reason", REASONS);
  }

  static void mutating(Part policy, @Nullable JsonObject old) {
    Part spec = policy.part("spec");
    if (old != null && spec.fields().equals(old.object("spec"))) {
      return;
    }
    PolicyScope scope = scope(spec);
    spec.chosen("reinvocationPolicy", List.of("IfNeeded", "Never"));
    List<Part> mutations = spec.parts("mutations");
    if (mutations.isEmpty()) {
      spec.required("mutations", "mutations must contain at least one item");
    }
    if (scope != null) {
      mutations.forEach(mutation -> mutation(mutation, scope));
    }
  }

  private static void mutation(Part mutation, PolicyScope scope) {
    if (!mutation.present("patchType")) {
      return;
    }
    String type = mutation.text("patchType");
    String key =
        switch (type) {
          case "ApplyConfiguration" -> "applyConfiguration";
          case "JSONPatch" -> "jsonPatch";
          default -> "";
        };
    if (key.isEmpty()) {
      mutation.oneOf("patchType", List.of("ApplyConfiguration", "JSONPatch"));
    } else if (!mutation.has(key)) {
      mutation.required(key, "must be specified when patchType is " + type);
    } else if (mutation.part(key).text("expression").isBlank()) {
      mutation.required(key + ".expression", "expression is not specified");
    } else {
      try {
        scope.mutation(mutation.fields());
      } catch (CompilationException wrong) {
        mutation
            .part(key)
            .invalid("expression", mutation.part(key).text("expression"), wrong.getMessage());
      }
    }
  }

  static void validatingBinding(Part binding, @Nullable JsonObject old) {
    binding(binding, old);
    Part spec = binding.part("spec");
    List<String> actions = spec.texts("validationActions");
    Set<String> seen = new HashSet<>();
    for (int i = 0; i < actions.size(); i++) {
      String at = "validationActions[" + i + "]";
      if (!ACTIONS.contains(actions.get(i))) {
        spec.unsupported(at, actions.get(i), ACTIONS);
      }
      if (!seen.add(actions.get(i))) {
        spec.duplicate(at, actions.get(i));
      }
    }
    if (seen.contains("Deny") && seen.contains("Warn")) {
      spec.invalid(
          "validationActions",
          actions,
          "must not contain both Deny and Warn (repeating the same validation failure information"
              + " in the API response and headers serves no purpose)");
    }
    if (seen.isEmpty()) {
      spec.required("validationActions", "at least one validation action is required");
    }
  }

  static void binding(Part binding, @Nullable JsonObject old) {
    Part spec = binding.part("spec");
    spec.presentAndFormed("policyName", Names::dnsSubdomain);
    if (spec.has("paramRef")) {
      Part params = spec.part("paramRef");
      if (params.text("name").isEmpty() != params.has("selector")) {
        params.forbidden("name", "name and selector are mutually exclusive, and one is required");
      }
      params.chosen("parameterNotFoundAction", List.of("Allow", "Deny"));
    }
    if (spec.has("matchResources")) {
      resources(spec.part("matchResources"));
    }
  }
}
