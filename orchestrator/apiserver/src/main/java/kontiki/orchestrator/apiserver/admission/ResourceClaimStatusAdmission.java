package kontiki.orchestrator.apiserver.admission;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.apiserver.authentication.ApiUserInfo;
import kontiki.orchestrator.apiserver.authentication.ServiceAccountTokenIssuer;
import kontiki.orchestrator.apiserver.authorization.AuthorizationAttributes;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.orchestrator.apiserver.status.StatusException;

/**
 * Authorizes the parts of a ResourceClaim's status separately. Allocating and reserving need the
 * subresource {@code binding} in the whole cluster, and the status of a device needs {@code driver}
 * for the name of its driver. Thread-safe.
 */
public record ResourceClaimStatusAdmission(Authorizer authorizer) implements AdmissionPlugin {
  private static final String GROUP = "resource.k8s.io";
  private static final String CLAIMS = "resourceclaims";

  @Override
  public void validate(AdmissionRequest request) {
    JsonObject claim = request.object();
    JsonObject old = request.old();
    if (claim == null || old == null || !request.isForResource(GROUP, CLAIMS)) {
      return;
    }
    ResourceCall call = request.call();
    JsonObject status = claim.objectOrEmpty("status");
    JsonObject before = old.objectOrEmpty("status");
    String verb = call.options().patch() ? "patch" : "update";
    JsonObject allocation = status.object("allocation");
    if (!Objects.equals(allocation, before.get("allocation"))
        || !status.objects("reservedFor").equals(before.objects("reservedFor"))) {
      AuthorizationAttributes binding = attributes(call, verb, "binding", "", "");
      if (!authorizer.allows(binding)) {
        throw denied(
            call, "status.allocation", "status.allocation or status.reservedFor", verb, binding);
      }
    }
    if (allocation == null) {
      return;
    }
    List<String> verbs =
        isOnNodeOf(call.user(), allocation)
            ? List.of("associated-node:" + verb, "arbitrary-node:" + verb)
            : List.of("arbitrary-node:" + verb);
    for (String driver : changedDrivers(status.objects("devices"), before.objects("devices"))) {
      List<AuthorizationAttributes> any =
          verbs.stream()
              .map(each -> attributes(call, each, "driver", call.namespace(), driver))
              .toList();
      if (any.stream().noneMatch(authorizer::allows)) {
        throw denied(
            call,
            "status.devices",
            "status.devices",
            "[" + String.join(" ", verbs) + "]",
            any.getFirst());
      }
    }
  }

  /** Returns whether the caller may allocate devices to claims, as a scheduler does. */
  public boolean mayAllocate(ResourceCall call) {
    return Stream.of("update", "patch")
        .anyMatch(verb -> authorizer.allows(attributes(call, verb, "binding", "", "")));
  }

  private static List<String> changedDrivers(List<JsonObject> after, List<JsonObject> before) {
    return Stream.concat(after.stream(), before.stream())
        .filter(device -> !after.contains(device) || !before.contains(device))
        .map(device -> device.string("driver", ""))
        .distinct()
        .sorted()
        .toList();
  }

  /** Returns whether the user is a service account on the only node that can use the devices. */
  private static boolean isOnNodeOf(ApiUserInfo user, JsonObject allocation) {
    List<String> nodes = user.extra().getOrDefault(ServiceAccountTokenIssuer.NODE_NAME, List.of());
    JsonObject byName =
        JsonObject.of("key", "metadata.name", "operator", "In", "values", JsonArray.copyOf(nodes));
    return user.name().startsWith(ApiUserInfo.SERVICE_ACCOUNT_PREFIX)
        && nodes.size() == 1
        && allocation
            .objectOrEmpty("nodeSelector")
            .objects("nodeSelectorTerms")
            .equals(List.of(JsonObject.of("matchFields", JsonArray.of(byName))));
  }

  private static AuthorizationAttributes attributes(
      ResourceCall call, String verb, String subresource, String namespace, String name) {
    return new AuthorizationAttributes(
        call.user(),
        verb,
        true,
        GROUP,
        call.type().version(),
        CLAIMS,
        subresource,
        namespace,
        name,
        "");
  }

  private static StatusException denied(
      ResourceCall call,
      String path,
      String fields,
      String verbs,
      AuthorizationAttributes missing) {
    String detail =
        "changing %s requires resource=\"%s\", verb=\"%s\" permission: %s"
            .formatted(
                fields,
                missing.combinedResource(),
                verbs,
                ApiErrors.forbidden(GROUP, CLAIMS, missing.name(), missing.forbiddenMessage())
                    .text());
    return ApiErrors.invalid(
        GROUP, call.type().kind(), call.name(), List.of(FieldError.forbidden(path, detail)));
  }
}
