package kontiki.orchestrator.controllers.autoscaling;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Discovery;
import kontiki.orchestrator.client.ResourceRef;
import org.jspecify.annotations.Nullable;

/**
 * Maps a group and kind to its API resource, regardless of version. Results are cached until
 * invalidated. Thread-safe.
 */
final class RestMapper {
  private final ApiClient client;
  private final Map<String, ResourceRef> cache = new ConcurrentHashMap<>();

  RestMapper(ApiClient client) {
    this.client = client;
  }

  /**
   * Returns the resource for a kind.
   *
   * @param apiVersion the apiVersion in the object reference; null means v1
   * @throws ApiException if the kind does not exist or discovery fails
   */
  ResourceRef find(@Nullable String apiVersion, String kind) {
    String group =
        apiVersion == null || apiVersion.indexOf('/') < 0
            ? ""
            : apiVersion.substring(0, apiVersion.indexOf('/'));
    String key = group + "/" + kind;
    ResourceRef found = cache.get(key);
    if (found == null) {
      found = discover(group, kind);
      cache.put(key, found);
    }
    return found;
  }

  private ResourceRef discover(String group, String kind) {
    // Discovery lists the versions of a group in order of preference.
    return Discovery.all(client).stream()
        .map(Discovery.Served::ref)
        .filter(ref -> ref.group().equals(group) && ref.kind().equals(kind))
        .findFirst()
        .orElseThrow(() ->
            new ApiException(
                404,
                "NotFound",
                "no matches for kind \"" + kind + "\" in group \"" + group + "\""));
  }

  /** Removes a cached mapping, after a request to it returned 404. */
  void invalidate(ResourceRef ref) {
    cache.values().remove(ref);
  }
}
