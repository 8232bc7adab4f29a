package kontiki.orchestrator.apiserver.admission;

import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.authorization.AuthorizationAttributes;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import org.jspecify.annotations.Nullable;

/**
 * Requires permission to delete an object in order to change its owners, and permission to update
 * an owner's finalizers in order to set {@code blockOwnerDeletion}.
 */
public final class OwnerReferencesPermissionEnforcement implements AdmissionPlugin {
  private final Authorizer authorizer;
  private final Supplier<ResourceCatalog> catalog;

  public OwnerReferencesPermissionEnforcement(
      Authorizer authorizer, Supplier<ResourceCatalog> catalog) {
    this.authorizer = authorizer;
    this.catalog = catalog;
  }

  @Override
  public void validate(AdmissionRequest request) {
    ResourceCall call = request.call();
    List<JsonObject> owners = owners(request.object());
    List<JsonObject> before = owners(request.old());
    if (request.object() == null || owners.equals(before)) {
      return;
    }
    if (request.old() != null
        && !allows(call, "delete", call.type(), call.subresource(), call.name())) {
      throw call.forbidden("cannot set an ownerRef on a resource you can't delete");
    }
    for (JsonObject owner : owners) {
      boolean wasBlocking =
          before.stream()
              .anyMatch(old -> blocks(old) && Objects.equals(old.get("uid"), owner.get("uid")));
      if (blocks(owner) && !wasBlocking) {
        requireFinalizerPermission(call, owner);
      }
    }
  }

  private void requireFinalizerPermission(ResourceCall call, JsonObject owner) {
    String apiVersion = owner.string("apiVersion", "");
    String kind = owner.string("kind", "");
    ResourceType type = catalog.get().byKind(apiVersion, kind);
    if (type == null) {
      // A user who may do everything needs no lookup, as for an owner in an aggregated API.
      if (authorizer.allows(
          new AuthorizationAttributes(
              call.user(), "update", true, "*", "*", "*", "finalizers", "", "*", ""))) {
        return;
      }
      throw call.forbidden(
          "cannot set blockOwnerDeletion in this case because cannot find RESTMapping for"
              + " APIVersion "
              + apiVersion
              + " Kind "
              + kind);
    }
    if (!allows(call, "update", type, "finalizers", owner.string("name", ""))) {
      throw call.forbidden(
          "cannot set blockOwnerDeletion if an ownerReference refers to a resource you can't set"
              + " finalizers on");
    }
  }

  private boolean allows(
      ResourceCall call, String verb, ResourceType type, String subresource, String name) {
    String namespace = type.namespaced() ? call.namespace() : "";
    return authorizer.allows(
        new AuthorizationAttributes(
            call.user(),
            verb,
            true,
            type.group(),
            type.version(),
            type.plural(),
            subresource,
            namespace,
            name,
            ""));
  }

  private static boolean blocks(JsonObject owner) {
    return owner.bool("blockOwnerDeletion");
  }

  private static List<JsonObject> owners(@Nullable JsonObject object) {
    return object == null ? List.of() : object.objectOrEmpty("metadata").objects("ownerReferences");
  }
}
