package kontiki.orchestrator.controllers.resourcequota;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.quota.QuotaUsage;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.Discovery;
import kontiki.orchestrator.client.ResourceRef;
import org.jspecify.annotations.Nullable;

/**
 * Lists the objects in a namespace from the API server. A stale cache could release quota too
 * early. Thread-safe.
 */
final class QuotaObjectLister {
  private static final int PAGE_SIZE = 500;

  private final ApiClient client;
  private volatile Map<String, ResourceRef> kinds = Map.of();

  QuotaObjectLister(ApiClient client) {
    this.client = client;
  }

  List<JsonObject> objects(String namespace, String resource) {
    return read(namespace, resource, false).objects();
  }

  /** Returns the existing objects of a resource; none if the resource is not served. */
  QuotaUsageCalculator.Inventory inventory(String namespace, String resource) {
    if (resource.equals(QuotaUsageCalculator.DEVICE_CLASSES)) {
      // They map claims to extended resources, but are not in the namespace.
      return new QuotaUsageCalculator.Inventory(0, objects(namespace, resource));
    }
    ListResult listed = read(namespace, resource, !QuotaUsage.measures(resource));
    return new QuotaUsageCalculator.Inventory(listed.count(), listed.objects());
  }

  private record ListResult(long count, List<JsonObject> objects) {}

  private ListResult read(String namespace, String resource, boolean countOnly) {
    ResourceRef ref = find(resource);
    if (ref == null
        || !(ref.namespaced() || resource.equals(QuotaUsageCalculator.DEVICE_CLASSES))) {
      return new ListResult(0, List.of());
    }
    String path = ref.path(namespace, null, null);
    List<JsonObject> objects = new ArrayList<>();
    int limit = countOnly ? 1 : PAGE_SIZE;
    String token = "";
    do {
      String more = token.isEmpty() ? "" : "&continue=" + ApiRequest.escape(token);
      JsonObject response = client.unstructured().get(path + "?limit=" + limit + more);
      objects.addAll(response.objects("items"));
      Long remaining = response.integerAt("metadata", "remainingItemCount");
      if (countOnly && remaining != null) {
        return new ListResult(objects.size() + remaining, List.of());
      }
      token = response.stringOrEmpty("metadata", "continue");
      limit = PAGE_SIZE;
    } while (!token.isEmpty());
    return new ListResult(objects.size(), objects);
  }

  private @Nullable ResourceRef find(String resource) {
    ResourceRef known = kinds.get(resource);
    if (known != null) {
      return known;
    }
    Map<String, ResourceRef> found = new HashMap<>();
    for (Discovery.Served served : Discovery.distinct(Discovery.all(client))) {
      if (served.verbs().contains("list")) {
        found.putIfAbsent(served.ref().qualifiedName(), served.ref());
      }
    }
    kinds = Map.copyOf(found);
    return found.get(resource);
  }

  /** Clears the discovery cache after a 404, because the CRD may have been deleted. */
  void invalidateIfNotFound(ApiException error) {
    if (error.isNotFound()) {
      kinds = Map.of();
    }
  }
}
