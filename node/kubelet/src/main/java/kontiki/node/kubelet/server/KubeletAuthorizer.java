package kontiki.node.kubelet.server;

import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.component.auth.AccessReviewAuthorizer;
import kontiki.orchestrator.component.auth.RequestRejectedException;
import kontiki.orchestrator.component.auth.RequestUser;
import kontiki.orchestrator.component.auth.ReviewCacheTtls;
import kontiki.orchestrator.component.auth.TokenReviewAuthenticator;

/**
 * Authenticates and authorizes requests to the kubelet. The API server decides through a
 * SubjectAccessReview on the node's subresources (Kubernetes: kubelet authorization, Webhook mode).
 * Decisions are cached. Thread-safe; blocks during a review.
 */
public final class KubeletAuthorizer {
  private final String node;
  private final TokenReviewAuthenticator users;
  private final AccessReviewAuthorizer reviews;

  public KubeletAuthorizer(
      ApiClient client, String node, ReviewCacheTtls ttls, InstantSource clock) {
    this.node = node;
    this.users = new TokenReviewAuthenticator(client, ttls, clock);
    this.reviews = new AccessReviewAuthorizer(client, ttls, clock);
  }

  /** See {@link TokenReviewAuthenticator#authenticate(List, String)}. */
  RequestUser authenticate(List<X509Certificate> certificates, String authorization) {
    try {
      return users.authenticate(certificates, authorization);
    } catch (RequestRejectedException rejected) {
      throw new KubeletHttpException(rejected.status(), String.valueOf(rejected.getMessage()));
    }
  }

  /**
   * Throws an HTTP error unless the request is authorized.
   *
   * @param method the HTTP method
   * @param endpoint the first path segment
   */
  void authorize(RequestUser caller, String method, String endpoint) {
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
    // A worker has no other credentials, and its node can already read the configuration files.
    if (endpoint.equals("configz") && caller.user().equals("system:node:" + node)) {
      return;
    }
    List<String> subresources =
        switch (endpoint) {
          case "metrics" -> List.of("metrics");
          case "stats", "statusz", "checkpoint" -> List.of(endpoint);
          case "logs" -> List.of("log");
          case "flagz" -> List.of("configz");
          case "configz" -> List.of("configz", "proxy");
          case "pods", "runningpods" -> List.of("pods", "proxy");
          case "healthz", "livez", "readyz" -> List.of("healthz", "proxy");
          default -> List.of("proxy");
        };
    for (String subresource : subresources) {
      if (allows(caller, verb, subresource)) {
        return;
      }
    }
    throw new KubeletHttpException(
        403,
        "Forbidden (user=%s, verb=%s, resource=nodes, subresource(s)=%s)"
            .formatted(caller.user(), verb, subresources));
  }

  private boolean allows(RequestUser caller, String verb, String subresource) {
    Map<String, String> attributes =
        Map.of(
            "verb",
            verb,
            "version",
            "v1",
            "resource",
            "nodes",
            "subresource",
            subresource,
            "name",
            node);
    try {
      return reviews.allowsResource(caller, attributes);
    } catch (ApiException failure) {
      throw new KubeletHttpException(
          500,
          "Authorization error (user=%s, verb=%s, resource=nodes, subresource=%s): %s"
              .formatted(caller.user(), verb, subresource, failure.getMessage()));
    }
  }
}
