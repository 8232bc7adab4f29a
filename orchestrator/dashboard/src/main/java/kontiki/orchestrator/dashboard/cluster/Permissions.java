package kontiki.orchestrator.dashboard.cluster;

import java.time.Duration;
import java.time.InstantSource;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.ResourceDiscovery.Resource;

/**
 * Asks the API server what the user may do, to decide what the page offers. The API server still
 * authorizes each request. Thread-safe.
 */
public final class Permissions {
  private static final Duration LIFETIME = Duration.ofSeconds(30);
  private static final int MAX_CACHED = 4096;
  private static final String REVIEWS = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews";

  private final CtlApiConnection api;
  private final ExpiringCache<JsonObject, Boolean> cache;

  Permissions(CtlApiConnection api, InstantSource clock) {
    this.api = api;
    this.cache = new ExpiringCache<>(clock, LIFETIME, MAX_CACHED);
  }

  /** The subresource is empty for the object itself. */
  public boolean allows(String verb, Target target, String subresource) {
    return allows(verb, target.resource(), target.namespace(), target.name(), subresource);
  }

  /** An empty namespace means all namespaces, and an empty name all objects. */
  public boolean allows(
      String verb, Resource resource, String namespace, String name, String subresource) {
    JsonObject attributes =
        JsonObject.of("verb", verb, "group", resource.group(), "resource", resource.plural())
            .put("subresource", subresource)
            .put("namespace", resource.namespaced() ? namespace : "")
            .put("name", name);
    return cache.get(attributes, () -> review(attributes));
  }

  private boolean review(JsonObject attributes) {
    JsonObject review =
        JsonObject.of("apiVersion", "authorization.k8s.io/v1", "kind", "SelfSubjectAccessReview")
            .put("spec", JsonObject.of("resourceAttributes", attributes));
    return api.send("POST", REVIEWS, CtlApiConnection.JSON, review)
        .ensureObject("status")
        .bool("allowed");
  }
}
