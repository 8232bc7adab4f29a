package kontiki.orchestrator.apiserver.admission;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import org.jspecify.annotations.Nullable;

/**
 * Allows a ResourceClaim or its template to gain admin access to devices only in a namespace that
 * is labeled for it. Thread-safe.
 */
public final class DeviceAdminAccessAdmission implements AdmissionPlugin {
  private static final String GROUP = "resource.k8s.io";
  private static final String LABEL = "resource.kubernetes.io/admin-access";

  private final AdmissionObjectLookup namespaces;

  public DeviceAdminAccessAdmission(AdmissionObjectLookup namespaces) {
    this.namespaces = namespaces;
  }

  @Override
  public void validate(AdmissionRequest request) {
    JsonObject object = request.object();
    ResourceCall call = request.call();
    if (object == null || !call.type().group().equals(GROUP)) {
      return;
    }
    String path = newAdminAccess(request, object);
    if (path == null) {
      return;
    }
    JsonObject namespace = namespaces.find("", call.namespace());
    if (namespace == null || !"true".equals(namespace.at("metadata", "labels", LABEL))) {
      String detail =
          "admin access to devices requires the `"
              + LABEL
              + ": true` label on the containing namespace";
      throw ApiErrors.invalid(
          GROUP, call.type().kind(), call.name(), List.of(FieldError.forbidden(path, detail)));
    }
  }

  /** Returns the path of the first field that newly asks for admin access, or null. */
  private static @Nullable String newAdminAccess(AdmissionRequest request, JsonObject object) {
    JsonObject old = request.old();
    if (old != null) {
      // The spec is immutable, and so is an allocation once it is set.
      return old.at("status", "allocation") != null
          ? null
          : firstAdminAccess(
              object.objectAt("status", "allocation", "devices"),
              "status.allocation.devices",
              "results");
    }
    JsonObject claim =
        request.isForResource(GROUP, "resourceclaimtemplates")
            ? object.objectOrEmpty("spec")
            : object;
    return firstAdminAccess(claim.objectAt("spec", "devices"), "spec.devices", "requests");
  }

  private static @Nullable String firstAdminAccess(
      @Nullable JsonObject devices, String path, String list) {
    List<JsonObject> items = devices == null ? List.of() : devices.objects(list);
    for (int i = 0; i < items.size(); i++) {
      JsonObject item = items.get(i);
      if (item.bool("adminAccess") || item.objectOrEmpty("exactly").bool("adminAccess")) {
        return path + "." + list + "[" + i + "].adminAccess";
      }
    }
    return null;
  }
}
