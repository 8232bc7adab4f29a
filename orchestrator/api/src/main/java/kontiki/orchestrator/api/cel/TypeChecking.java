package kontiki.orchestrator.api.cel;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Type-checks the validations of a ValidatingAdmissionPolicy against the schemas of the kinds that
 * it matches. Findings are only warnings, and the policy stays in effect (apiserver,
 * pkg/admission/plugin/policy/validating/typechecking.go). Stateless and thread-safe.
 */
public final class TypeChecking {
  /** The maximum number of kinds checked per policy. */
  private static final int MAX_KINDS = 10;

  private TypeChecking() {}

  /**
   * Computes the {@code status.typeChecking} of a policy.
   *
   * @param spec the policy's spec, in its served form
   * @param catalog all served resources
   */
  public static JsonObject of(JsonObject spec, ResourceCatalog catalog) {
    JsonObject kind = spec.object("paramKind");
    ResourceType params =
        kind == null
            ? null
            : catalog.byKind(kind.string("apiVersion", ""), kind.string("kind", ""));
    if (params != null && !hasSchema(params)) {
      params = null;
    }
    Map<String, PolicyScope> scopes = new TreeMap<>();
    for (ResourceType type : matchedKinds(spec, catalog)) {
      scopes.put(
          type.group() + "/" + type.version() + ", Kind=" + type.kind(), scope(spec, type, params));
    }
    JsonArray warnings = new JsonArray();
    List<JsonObject> validations = spec.objects("validations");
    for (int i = 0; i < validations.size(); i++) {
      for (String field : List.of("expression", "messageExpression")) {
        String warning = warning(validations.get(i).string(field, ""), scopes);
        if (!warning.isEmpty()) {
          String path = "spec.validations[" + i + "]." + field;
          warnings.append(JsonObject.of("fieldRef", path, "warning", warning));
        }
      }
    }
    JsonObject status = new JsonObject();
    return warnings.isEmpty() ? status : status.put("expressionWarnings", warnings);
  }

  private static PolicyScope scope(
      JsonObject spec, ResourceType object, @Nullable ResourceType params) {
    ResourceCelTypes types = new ResourceCelTypes();
    return PolicyScope.typed(
        spec, types.of(object), params == null ? null : types.of(params), types);
  }

  private static String warning(String expression, Map<String, PolicyScope> scopes) {
    if (expression.isEmpty()) {
      return "";
    }
    List<String> found = new ArrayList<>();
    scopes.forEach((kind, scope) -> {
      String issues = scope.issues(expression);
      if (!issues.isEmpty()) {
        found.add(kind + ": " + issues + "\n");
      }
    });
    return String.join("\n", found);
  }

  /** Returns false for resources of aggregated API servers, whose schemas are not known here. */
  private static boolean hasSchema(ResourceType type) {
    return type.custom() != null
        || BuiltinSchemas.forKind(type.group(), type.version(), type.kind()) != null;
  }

  /** Returns the kinds that the rules name explicitly. Wildcards and subresources are skipped. */
  private static Collection<ResourceType> matchedKinds(JsonObject spec, ResourceCatalog catalog) {
    List<ResourceType> found = new ArrayList<>();
    for (JsonObject rule : spec.objectOrEmpty("matchConstraints").objects("resourceRules")) {
      for (String group : rule.strings("apiGroups")) {
        for (String version : rule.strings("apiVersions")) {
          for (String plural : rule.strings("resources")) {
            ResourceType type = catalog.byPlural(group, version, plural);
            if (type != null && hasSchema(type) && !found.contains(type)) {
              found.add(type);
            }
          }
        }
      }
    }
    found.sort(
        Comparator.comparing(ResourceType::group)
            .thenComparing(ResourceType::version)
            .thenComparing(ResourceType::kind));
    return found.subList(0, Math.min(found.size(), MAX_KINDS));
  }
}
