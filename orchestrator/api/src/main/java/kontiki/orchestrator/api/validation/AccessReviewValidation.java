package kontiki.orchestrator.api.validation;

import java.util.List;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** Validates the access reviews of authorization.k8s.io. Stateless. */
final class AccessReviewValidation {
  private static final List<String> OPERATORS = List.of("In", "NotIn", "Exists", "DoesNotExist");

  private AccessReviewValidation() {}

  static void self(ValidatedObjectView review, @Nullable JsonObject old) {
    attributes(review.child("spec"));
    emptyMetadata(review, "must be empty");
  }

  static void subject(ValidatedObjectView review, @Nullable JsonObject old) {
    attributes(review.child("spec"));
    user(review.child("spec"));
    emptyMetadata(review, "must be empty");
  }

  static void local(ValidatedObjectView review, @Nullable JsonObject old) {
    ValidatedObjectView spec = review.child("spec");
    attributes(spec);
    user(spec);
    emptyMetadata(review, "must be empty except for namespace");
    String namespace = spec.child("resourceAttributes").string("namespace");
    if (spec.has("resourceAttributes")
        && !namespace.equals(review.child("metadata").string("namespace"))) {
      spec.invalid("resourceAttributes.namespace", namespace, "must match metadata.namespace");
    }
    if (spec.has("nonResourceAttributes")) {
      spec.invalid("nonResourceAttributes", "disallowed on this kind of request");
    }
  }

  /** The server sets the namespace from the request, and ignores managedFields. */
  private static void emptyMetadata(ValidatedObjectView review, String detail) {
    ValidatedObjectView metadata = review.child("metadata");
    Set<String> ignored =
        Set.of(
            "namespace",
            "managedFields",
            "creationTimestamp",
            "deletionTimestamp",
            "deletionGracePeriodSeconds",
            "selfLink",
            "uid");
    if (metadata.fields().keys().stream()
        .anyMatch(key -> metadata.has(key) && !ignored.contains(key))) {
      review.invalid("metadata", detail);
    }
  }

  private static void user(ValidatedObjectView spec) {
    if (spec.string("user").isEmpty() && spec.strings("groups").isEmpty()) {
      spec.invalid("user", "", "at least one of user or group must be specified");
    }
  }

  private static void attributes(ValidatedObjectView spec) {
    boolean isResource = spec.has("resourceAttributes");
    if (isResource && spec.has("nonResourceAttributes")) {
      spec.invalid(
          "nonResourceAttributes", "cannot be specified in combination with resourceAttributes");
    } else if (!isResource && !spec.has("nonResourceAttributes")) {
      spec.invalid(
          "resourceAttributes",
          "exactly one of nonResourceAttributes or resourceAttributes must be specified");
    }
    ValidatedObjectView resource = spec.child("resourceAttributes");
    resource.ifSet(
        "fieldSelector",
        selector -> {
          for (ValidatedObjectView requirement : requirements(selector)) {
            requirement.requireNonEmpty("key", "must be specified");
            operator(requirement);
          }
        });
    resource.ifSet(
        "labelSelector",
        selector -> {
          for (ValidatedObjectView requirement : requirements(selector)) {
            operator(requirement);
            LabelValidation.key(requirement, "key");
            LabelValidation.values(requirement);
          }
        });
  }

  /** Checks that a selector has one of its two forms, and returns its requirements. */
  private static List<ValidatedObjectView> requirements(ValidatedObjectView selector) {
    List<ValidatedObjectView> requirements = selector.children("requirements");
    boolean isRaw = !selector.string("rawSelector").isEmpty();
    if (isRaw && !requirements.isEmpty()) {
      selector.invalid("rawSelector", "may not specified at the same time as requirements");
    } else if (!isRaw && requirements.isEmpty()) {
      selector.required(
          "requirements",
          "when " + selector.path("") + " is specified, requirements or rawSelector is required");
    }
    return requirements;
  }

  /** An unknown operator is valid, because it may come from a newer client. */
  private static void operator(ValidatedObjectView requirement) {
    if (OPERATORS.contains(requirement.string("operator"))) {
      LabelValidation.operator(requirement);
    }
  }
}
