package kontiki.orchestrator.apiserver.registry;

import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.custom.CustomVersion;
import kontiki.orchestrator.api.custom.CustomVersion.ScalePaths;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.authentication.ApiUserInfo;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.orchestrator.apiserver.status.StatusException;
import org.jspecify.annotations.Nullable;

/**
 * One operation on one resource.
 *
 * @param type the API version that the client uses
 * @param namespace empty for cluster-scoped resources or for all namespaces
 * @param name empty for collections
 * @param subresource empty for the object itself
 * @param warnings collects the warnings for the response
 */
public record ResourceCall(
    ApiUserInfo user,
    StoredResource resource,
    ResourceType type,
    String namespace,
    String name,
    String subresource,
    WriteOptions options,
    List<String> warnings) {

  /** Returns a call by the API server itself, in the storage version. */
  public static ResourceCall internal(StoredResource resource, String namespace, String name) {
    return new ResourceCall(
        ApiUserInfo.apiServer(),
        resource,
        resource.type(),
        namespace,
        name,
        "",
        WriteOptions.INTERNAL,
        new ArrayList<>());
  }

  public ResourceCall named(String otherName) {
    return new ResourceCall(
        user, resource, type, namespace, otherName, subresource, options, warnings);
  }

  public ResourceCall inNamespace(String otherNamespace) {
    return new ResourceCall(
        user, resource, type, otherNamespace, name, subresource, options, warnings);
  }

  public ResourceCall ofSubresource(String otherSubresource) {
    return new ResourceCall(
        user, resource, type, namespace, name, otherSubresource, options, warnings);
  }

  /** Returns a copy that is a dry run. */
  public ResourceCall asDryRun() {
    return with(options.asDryRun());
  }

  /** Returns a copy for an update that creates the object, which also needs create permission. */
  ResourceCall asCreateOnUpdate() {
    return with(options.asCreateOnUpdate());
  }

  /** Returns a copy that skips admission webhooks and policies, because they have already run. */
  public ResourceCall asAdmitted() {
    return with(options.asInternal());
  }

  public ResourceCall with(WriteOptions newOptions) {
    return new ResourceCall(
        user, resource, type, namespace, name, subresource, newOptions, warnings);
  }

  public String key() {
    return resource.key(namespace, name);
  }

  /** Adds a warning to the response, only once even if the write is retried. */
  public void warn(String warning) {
    if (!warnings.contains(warning)) {
      warnings.add(warning);
    }
  }

  public StatusException notFound() {
    return resource.notFound(name);
  }

  public StatusException forbidden(String message) {
    return resource.forbidden(name, message);
  }

  /** Returns the error for an object that has changed since the client read it. */
  public StatusException modified() {
    return ApiErrors.modified(resource.type().group(), resource.type().plural(), name);
  }

  /** Returns the scale paths of a custom resource, or null for a built-in kind. */
  public @Nullable ScalePaths scalePaths() {
    CustomVersion custom = type.custom();
    return custom == null ? null : custom.scale();
  }

  /** Rejects an object whose namespace is not that of the request. */
  public void checkNamespace(JsonObject object) {
    String given = ObjectMetadataAccessor.namespace(object);
    if (type.namespaced() && !given.isEmpty() && !given.equals(namespace)) {
      throw ApiErrors.badRequest(
          "the namespace of the provided object does not match the namespace sent on the request");
    }
  }

  /** Rejects an object whose name is not that of the request. */
  public void requireName(JsonObject object) {
    String given = ObjectMetadataAccessor.name(object);
    if (given.isEmpty()) {
      throw ApiErrors.badRequest(
          "the name of the object (%s based on URL) was undeterminable: name must be provided"
              .formatted(name));
    }
    checkName(given);
  }

  /** Rejects an object name that is neither empty nor that of the request. */
  public void checkName(String given) {
    if (!given.isEmpty() && !given.equals(name)) {
      throw ApiErrors.badRequest(
          "the name of the object (%s) does not match the name on the URL (%s)"
              .formatted(given, name));
    }
  }

  /**
   * Returns the cached object that a write starts from, which may be stale, or null to read it from
   * the datastore. A dry run has no compare-and-set that would detect a stale object.
   */
  @Nullable CachedObject cachedForWrite() {
    return options.dryRun() ? null : resource.cache().get(key());
  }
}
