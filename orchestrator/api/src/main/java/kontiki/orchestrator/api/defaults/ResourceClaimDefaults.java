package kontiki.orchestrator.api.defaults;

import kontiki.orchestrator.api.tree.JsonObject;

/** Sets the defaults of ResourceClaims and ResourceClaimTemplates. */
final class ResourceClaimDefaults {
  private ResourceClaimDefaults() {}

  static void claim(JsonObject claim) {
    devices(claim.objectOrEmpty("spec", "devices"));
    claim
        .objectOrEmpty("status", "allocation", "devices")
        .objects("results")
        .forEach(ResourceClaimDefaults::tolerations);
  }

  static void template(JsonObject template) {
    devices(template.objectOrEmpty("spec", "spec", "devices"));
  }

  private static void devices(JsonObject devices) {
    for (JsonObject request : devices.objects("requests")) {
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
