package kontiki.orchestrator.apiserver.admission.matching;

import java.util.List;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.catalog.Subresource;
import kontiki.orchestrator.api.custom.ObjectSchema;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.admission.AdmissionRequest;
import kontiki.orchestrator.apiserver.authentication.ApiUserInfo;
import kontiki.orchestrator.apiserver.registry.ObjectConverter;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.registry.WriteOptions;
import org.jspecify.annotations.Nullable;

/**
 * An admission request converted to the version in which a webhook or policy reads and mutates it.
 *
 * @param versionedType the resource version that the webhook or policy matched
 */
public record VersionedAttributes(AdmissionRequest request, ResourceType versionedType) {
  /** Metadata fields that only the server sets. */
  private static final List<String> SERVER_MANAGED_METADATA =
      List.of(
          "name",
          "namespace",
          "uid",
          "resourceVersion",
          "generation",
          "creationTimestamp",
          "deletionTimestamp",
          "deletionGracePeriodSeconds",
          "managedFields");

  /** Returns the new object, or null for a delete. */
  public @Nullable JsonObject object() {
    return converted(request.object());
  }

  /** Returns the stored object, or null for a create. */
  public @Nullable JsonObject old() {
    return converted(request.old());
  }

  private @Nullable JsonObject converted(@Nullable JsonObject object) {
    return object == null || isSubresourceKind()
        ? object
        : ObjectConverter.convert(object, versionedType);
  }

  /** Returns whether the objects have a subresource's own single-version kind, such as Scale. */
  private boolean isSubresourceKind() {
    Subresource subresourceType = versionedType.subresource(request.call().subresource());
    return subresourceType != null && !subresourceType.kind().equals(versionedType.kind());
  }

  /** Returns the schema of the objects. */
  public ObjectSchema schema() {
    return ObjectSchema.of(versionedType, request.call().subresource());
  }

  /**
   * Replaces the object's content. Prunes unknown fields, applies defaults and preserves
   * server-managed metadata.
   *
   * @param content the new content, in the matched version
   * @return whether the object changed
   * @throws kontiki.orchestrator.api.schema.TypeMismatchException if a value has the wrong type
   */
  public boolean replace(JsonObject content) {
    JsonObject object = request.object();
    if (object == null) {
      throw new IllegalStateException("there is no object to change");
    }
    JsonObject complete = schema().complete(schema().read(content, field -> {}));
    return replace(
        object,
        isSubresourceKind() ? complete : ObjectConverter.convert(complete, request.call().type()));
  }

  private static boolean replace(JsonObject object, JsonObject content) {
    JsonObject before = object.ensureObject("metadata");
    JsonObject metadata = content.ensureObject("metadata");
    for (String key : SERVER_MANAGED_METADATA) {
      if (before.has(key)) {
        metadata.put(key, before.get(key));
      } else {
        metadata.remove(key);
      }
    }
    if (object.equals(content)) {
      return false;
    }
    while (!object.isEmpty()) {
      object.removeAt(object.size() - 1);
    }
    content.forEach(object::append);
    return true;
  }

  /** Returns the AdmissionRequest JSON without the uid and the objects. */
  public JsonObject requestAttributes() {
    ResourceCall call = request.call();
    JsonObject attributes = new JsonObject();
    attributes.put("kind", kind(versionedType, call.subresource()));
    attributes.put("resource", resource(versionedType));
    attributes.put("requestKind", kind(call.type(), call.subresource()));
    attributes.put("requestResource", resource(call.type()));
    if (!call.subresource().isEmpty()) {
      attributes.put("subResource", call.subresource());
      attributes.put("requestSubResource", call.subresource());
    }
    attributes.put("name", call.name());
    attributes.putUnlessEmpty("namespace", call.namespace());
    attributes.put("operation", request.operation().name());
    attributes.put("userInfo", user(call.user()));
    attributes.put("dryRun", call.options().dryRun());
    return attributes.put("options", options(request));
  }

  private static JsonObject kind(ResourceType type, String subresource) {
    Subresource subresourceType = subresource.isEmpty() ? null : type.subresource(subresource);
    return subresourceType == null
        ? JsonObject.of("group", type.group(), "version", type.version(), "kind", type.kind())
        : new JsonObject()
            .put("group", subresourceType.group())
            .put("version", subresourceType.version())
            .put("kind", subresourceType.kind());
  }

  private static JsonObject resource(ResourceType type) {
    return JsonObject.of(
        "group", type.group(), "version", type.version(), "resource", type.plural());
  }

  private static JsonObject user(ApiUserInfo user) {
    JsonObject info = JsonObject.of("username", user.name());
    info.putUnlessEmpty("uid", user.uid());
    info.put("groups", user.groups());
    info.putUnlessEmpty("extra", user.extraJson());
    return info;
  }

  private static @Nullable JsonObject options(AdmissionRequest request) {
    WriteOptions options = request.call().options();
    if (request.operation() == AdmissionRequest.Operation.CONNECT) {
      return null;
    }
    String kind =
        switch (request.operation()) {
          case CREATE -> "CreateOptions";
          case UPDATE -> options.apply() ? "PatchOptions" : "UpdateOptions";
          case DELETE, CONNECT -> "DeleteOptions";
        };
    JsonObject tree = JsonObject.of("kind", kind, "apiVersion", "meta.k8s.io/v1");
    if (options.dryRun()) {
      tree.put("dryRun", List.of("All"));
    }
    if (request.operation() != AdmissionRequest.Operation.DELETE
        && !options.fieldManager().isEmpty()) {
      tree.put("fieldManager", options.fieldManager());
    }
    return tree;
  }
}
