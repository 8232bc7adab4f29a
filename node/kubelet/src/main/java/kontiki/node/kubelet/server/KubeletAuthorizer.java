package kontiki.node.kubelet.server;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.Json;
import kontiki.pki.ca.PkiException;

/**
 * Authenticates and authorizes requests to the kubelet. The API server decides through a
 * SubjectAccessReview on the node's subresources (Kubernetes: kubelet authorization, Webhook mode).
 * Decisions are cached as long as in Kubernetes. Thread-safe; blocks during a review.
 */
public final class KubeletAuthorizer {
  private static final Duration AUTHORIZED_TTL = Duration.ofMinutes(5);
  private static final Duration UNAUTHORIZED_TTL = Duration.ofSeconds(30);

  /** The cache is cleared when it reaches this size. */
  private static final int MAX_CACHE_SIZE = 1_000;

  private static final String REVIEWS = "/apis/authorization.k8s.io/v1/subjectaccessreviews";

  private final ApiClient client;
  private final String node;
  private final InstantSource clock;
  private final TokenReviewAuthenticator tokens;
  private final Map<AccessRequest, CachedDecision> cache = new ConcurrentHashMap<>();

  private record AccessRequest(KubeletRequestUser caller, String verb, String subresource) {}

  private record CachedDecision(boolean allowed, Instant expiresAt) {}

  public KubeletAuthorizer(ApiClient client, String node, InstantSource clock) {
    this.client = client;
    this.node = node;
    this.clock = clock;
    this.tokens = new TokenReviewAuthenticator(client, clock);
  }

  /**
   * Authenticates a client by its certificate, or else by its bearer token. Throws a 401 error if
   * it has neither.
   *
   * @param certificates the verified chain
   * @param authorization the value of the Authorization header
   */
  KubeletRequestUser authenticate(List<X509Certificate> certificates, String authorization) {
    if (!certificates.isEmpty()) {
      try {
        return KubeletRequestUser.of(certificates.getFirst());
      } catch (PkiException ambiguous) {
        throw new KubeletHttpException(
            401, "Unauthorized: client certificate: " + ambiguous.getMessage());
      }
    }
    String[] parts = authorization.strip().split(" +", 2);
    if (parts.length < 2 || !parts[0].equalsIgnoreCase("Bearer")) {
      throw new KubeletHttpException(401, "Unauthorized");
    }
    return tokens.authenticate(parts[1]);
  }

  /**
   * Throws an HTTP error unless the request is authorized.
   *
   * @param method the HTTP method
   * @param endpoint the first path segment
   */
  void authorize(KubeletRequestUser caller, String method, String endpoint) {
    String verb =
        switch (method) {
          case "GET" -> "get";
          case "POST" -> "create";
          case "PUT" -> "update";
          case "DELETE" -> "delete";
          default -> "";
        };
    // Controllers are granted these two verbs, which must give access to /disks only.
    boolean forDisks = verb.equals("delete") || verb.equals("update");
    if (verb.isEmpty() || forDisks != endpoint.equals("disks")) {
      throw new KubeletHttpException(405, "405: Method Not Allowed");
    }
    List<String> subresources =
        switch (endpoint) {
          case "metrics" -> List.of("metrics");
          case "stats" -> List.of("stats");
          case "pods", "runningpods" -> List.of("pods", "proxy");
          case "healthz", "livez", "readyz" -> List.of("healthz", "proxy");
          default -> List.of("proxy");
        };
    for (String subresource : subresources) {
      if (allows(new AccessRequest(caller, verb, subresource))) {
        return;
      }
    }
    throw new KubeletHttpException(
        403,
        "Forbidden (user=%s, verb=%s, resource=nodes, subresource(s)=%s)"
            .formatted(caller.user(), verb, subresources));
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
        new CachedDecision(allowed, now.plus(allowed ? AUTHORIZED_TTL : UNAUTHORIZED_TTL)));
    return allowed;
  }

  private boolean reviewAccess(AccessRequest request) {
    Map<String, Object> attributes =
        Map.of(
            "verb",
            request.verb(),
            "version",
            "v1",
            "resource",
            "nodes",
            "subresource",
            request.subresource(),
            "name",
            node);
    Map<String, Object> spec =
        Map.of(
            "user", request.caller().user(),
            "uid", request.caller().uid(),
            "groups", request.caller().groups(),
            "extra", request.caller().extra(),
            "resourceAttributes", attributes);
    Map<String, Object> review =
        Map.of(
            "apiVersion", "authorization.k8s.io/v1", "kind", "SubjectAccessReview", "spec", spec);
    try {
      byte[] response =
          client.send(ApiRequest.of("POST", REVIEWS, "application/json", Json.write(review)));
      return Json.tree(response).path("status").path("allowed").asBoolean(false);
    } catch (ApiException failure) {
      throw new KubeletHttpException(
          500,
          "Authorization error (user=%s, verb=%s, resource=nodes, subresource=%s): %s"
              .formatted(
                  request.caller().user(),
                  request.verb(),
                  request.subresource(),
                  failure.getMessage()));
    }
  }
}
