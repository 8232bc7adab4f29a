package kontiki.orchestrator.component.auth;

import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import kontiki.base.Internal;
import kontiki.base.time.MonotonicClock;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.Json;

/**
 * Authorizes requests with a SubjectAccessReview. Decisions are cached. Thread-safe; blocks during
 * a review, and throws {@link ApiException} if it fails.
 */
@Internal
public final class AccessReviewAuthorizer {
  /** The cache is cleared when it reaches this size. */
  private static final int MAX_CACHE_SIZE = 1_000;

  private static final String REVIEWS = "/apis/authorization.k8s.io/v1/subjectaccessreviews";

  private final ApiClient client;
  private final InstantSource clock;
  private final ReviewCacheTtls ttls;
  private final Map<AccessRequest, CachedDecision> cache = new ConcurrentHashMap<>();

  private record AccessRequest(RequestUser caller, String field, Map<String, String> attributes) {}

  private record CachedDecision(boolean allowed, Instant expiresAt) {}

  public AccessReviewAuthorizer(ApiClient client, ReviewCacheTtls ttls, InstantSource clock) {
    this.client = client;
    this.ttls = ttls;
    this.clock = MonotonicClock.of(clock);
  }

  /**
   * @param attributes the {@code resourceAttributes} of the review
   */
  public boolean allowsResource(RequestUser caller, Map<String, String> attributes) {
    return allows(new AccessRequest(caller, "resourceAttributes", attributes));
  }

  /** Returns whether the caller may get a non-resource URL. */
  public boolean allowsGet(RequestUser caller, String path) {
    return allows(
        new AccessRequest(caller, "nonResourceAttributes", Map.of("verb", "get", "path", path)));
  }

  private boolean allows(AccessRequest request) {
    CachedDecision cached = cache.get(request);
    Instant now = clock.instant();
    if (cached != null && now.isBefore(cached.expiresAt())) {
      return cached.allowed();
    }
    boolean allowed = reviewAccess(request);
    if (cache.size() >= MAX_CACHE_SIZE) {
      cache.clear();
    }
    cache.put(
        request,
        new CachedDecision(allowed, now.plus(allowed ? ttls.authorized() : ttls.unauthorized())));
    return allowed;
  }

  private boolean reviewAccess(AccessRequest request) {
    RequestUser caller = request.caller();
    Map<String, Object> spec =
        Map.of(
            "user",
            caller.user(),
            "uid",
            caller.uid(),
            "groups",
            caller.groups(),
            "extra",
            caller.extra(),
            request.field(),
            request.attributes());
    Map<String, Object> review =
        Map.of(
            "apiVersion", "authorization.k8s.io/v1", "kind", "SubjectAccessReview", "spec", spec);
    byte[] response =
        client.send(ApiRequest.of("POST", REVIEWS, "application/json", Json.write(review)));
    return Json.tree(response).path("status").path("allowed").asBoolean(false);
  }
}
