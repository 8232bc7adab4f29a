package kontiki.orchestrator.api.defaults;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** Sets the defaults of ResourceClaims and ResourceClaimTemplates. */
final class ResourceClaimDefaults {
  private ResourceClaimDefaults() {}

  static void claim(JsonObject claim) {
    spec(claim.object("spec"));
    JsonArray results = claim.listAt("status", "allocation", "devices", "results");
    if (results != null) {
      results.objects().forEach(ResourceClaimDefaults::tolerations);
    }
  }

  static void template(JsonObject template) {
    spec(template.objectAt("spec", "spec"));
  }

  private static void spec(@Nullable JsonObject spec) {
    JsonArray requests = spec == null ? null : spec.listAt("devices", "requests");
    for (JsonObject request : requests == null ? List.<JsonObject>of() : requests.objects()) {
      JsonObject exactly = request.object("exactly");
      if (exactly != null) {
        request(exactly);
      }
      request.objects("firstAvailable").forEach(ResourceClaimDefaults::request);
    }
  }

  private static void request(JsonObject request) {
    FieldDefaulter.setIfEmpty(request, "allocationMode", "ExactCount");
    if (request.string("allocationMode", "").equals("ExactCount")) {
      FieldDefaulter.setIfZero(request, "count", 1);
    }
    tolerations(request);
  }

  private static void tolerations(JsonObject request) {
    for (JsonObject toleration : request.objects("tolerations")) {
      FieldDefaulter.setIfEmpty(toleration, "operator", "Equal");
    }
  }
}
