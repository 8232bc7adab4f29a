package kontiki.orchestrator.apiserver.registry;

import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.apiserver.authentication.ApiUserInfo;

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

  private ResourceCall with(WriteOptions newOptions) {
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
}
