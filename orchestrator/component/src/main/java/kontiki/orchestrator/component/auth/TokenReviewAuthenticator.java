package kontiki.orchestrator.component.auth;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import kontiki.base.Internal;
import kontiki.base.time.MonotonicClock;
import kontiki.orchestrator.api.value.Sha256;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.Json;
import kontiki.pki.ca.CertificateExpiry;
import kontiki.pki.ca.PkiException;
import tools.jackson.databind.JsonNode;

/**
 * Authenticates bearer tokens with a TokenReview (Kubernetes: kubelet webhook authentication).
 * Successful results are cached, keyed by the token's hash; the token is not stored. Thread-safe;
 * blocks during a review.
 */
@Internal
public final class TokenReviewAuthenticator {

  /** The cache is cleared when it reaches this size. */
  private static final int MAX_CACHE_SIZE = 1_000;

  /**
   * Anyone can send tokens, and reviews must not starve the API client that the component depends
   * on.
   */
  private static final int MAX_CONCURRENT_REVIEWS = 4;

  private static final String REVIEWS = "/apis/authentication.k8s.io/v1/tokenreviews";

  private final ApiClient client;
  private final InstantSource clock;
  private final ReviewCacheTtls ttls;
  private final Semaphore permits = new Semaphore(MAX_CONCURRENT_REVIEWS);
  private final Map<String, CacheEntry> cache = new ConcurrentHashMap<>();

  private record CacheEntry(RequestUser caller, Instant expiresAt) {}

  public TokenReviewAuthenticator(ApiClient client, ReviewCacheTtls ttls, InstantSource clock) {
    this.client = client;
    this.ttls = ttls;
    this.clock = MonotonicClock.of(clock);
  }

  /**
   * Authenticates a client by its certificate, or else by its bearer token. Throws a 401 error if
   * it has neither.
   *
   * @param certificates the verified chain
   * @param authorization the value of the Authorization header
   */
  public RequestUser authenticate(List<X509Certificate> certificates, String authorization) {
    if (!certificates.isEmpty()) {
      if (CertificateExpiry.hasExpired(certificates.getFirst())) {
        throw new RequestRejectedException(401, "Unauthorized: the client certificate has expired");
      }
      try {
        return RequestUser.of(certificates.getFirst());
      } catch (PkiException ambiguous) {
        throw new RequestRejectedException(
            401, "Unauthorized: client certificate: " + ambiguous.getMessage());
      }
    }
    String[] parts = authorization.strip().split(" +", 2);
    if (parts.length < 2 || !parts[0].equalsIgnoreCase("Bearer")) {
      throw new RequestRejectedException(401, "Unauthorized");
    }
    return authenticate(parts[1]);
  }

  /** Returns the token's user. Throws a 401 error if the token is invalid. */
  public RequestUser authenticate(String token) {
    String key = Sha256.hex(token);
    CacheEntry cached = cache.get(key);
    if (cached != null && clock.instant().isBefore(cached.expiresAt())) {
      return cached.caller();
    }
    if (!permits.tryAcquire()) {
      throw new RequestRejectedException(503, "too many concurrent token reviews: try again");
    }
    RequestUser caller;
    try {
      caller = reviewToken(token);
    } finally {
      permits.release();
    }
    if (cache.size() >= MAX_CACHE_SIZE) {
      cache.clear();
    }
    cache.put(key, new CacheEntry(caller, clock.instant().plus(ttls.authenticated())));
    return caller;
  }

  private RequestUser reviewToken(String token) {
    Map<String, Object> review =
        Map.of(
            "apiVersion",
            "authentication.k8s.io/v1",
            "kind",
            "TokenReview",
            "spec",
            Map.of("token", token));
    JsonNode status;
    try {
      byte[] response =
          client.send(ApiRequest.of("POST", REVIEWS, "application/json", Json.write(review)));
      status = Json.tree(response).path("status");
    } catch (ApiException failure) {
      throw new RequestRejectedException(
          500, "Authentication error: the TokenReview failed: " + failure.getMessage());
    }
    if (!status.path("authenticated").asBoolean(false)) {
      throw new RequestRejectedException(401, "Unauthorized");
    }
    JsonNode user = status.path("user");
    Map<String, List<String>> extra = new LinkedHashMap<>();
    user.path("extra").forEachEntry((name, values) -> extra.put(name, strings(values)));
    return new RequestUser(
        user.path("username").asString(""),
        user.path("uid").asString(""),
        strings(user.path("groups")),
        extra);
  }

  private static List<String> strings(JsonNode array) {
    List<String> all = new ArrayList<>();
    array.forEach(each -> all.add(each.asString()));
    return all;
  }
}
