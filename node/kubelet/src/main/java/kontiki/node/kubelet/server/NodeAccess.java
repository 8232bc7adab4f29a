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
public final class NodeAccess {
  private static final Duration ALLOWED_KEPT = Duration.ofMinutes(5);
  private static final Duration REFUSED_KEPT = Duration.ofSeconds(30);

  /** The cache is cleared when it reaches this size. */
  private static final int MAX_KEPT = 1_000;

  private static final String REVIEWS = "/apis/authorization.k8s.io/v1/subjectaccessreviews";

  private final ApiClient client;
  private final String node;
  private final InstantSource clock;
  private final TokenReviews tokens;
  private final Map<Question, Answer> kept = new ConcurrentHashMap<>();

  private record Question(Caller caller, String verb, String subresource) {}

  private record Answer(boolean allowed, Instant until) {}

  public NodeAccess(ApiClient client, String node, InstantSource clock) {
    this.client = client;
    this.node = node;
    this.clock = clock;
    this.tokens = new TokenReviews(client, clock);
  }

  /**
   * Authenticates a client by its certificate, or else by its bearer token. Throws a 401 error if
   * it has neither.
   *
   * @param certificates the verified chain
   * @param authorization the value of the Authorization header
   */
  Caller caller(List<X509Certificate> certificates, String authorization) {
    if (!certificates.isEmpty()) {
      try {
        return Caller.of(certificates.getFirst());
      } catch (PkiException ambiguous) {
        throw new Refusal(401, "Unauthorized: client certificate: " + ambiguous.getMessage());
      }
    }
    String[] words = authorization.strip().split(" +", 2);
    if (words.length < 2 || !words[0].equalsIgnoreCase("Bearer")) {
      throw new Refusal(401, "Unauthorized");
    }
    return tokens.bearer(words[1]);
  }

  /**
   * Throws an HTTP error unless the request is authorized.
   *
   * @param method the HTTP method
   * @param endpoint the first path segment
   */
  void check(Caller caller, String method, String endpoint) {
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
      throw new Refusal(405, "405: Method Not Allowed");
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
      if (allows(new Question(caller, verb, subresource))) {
        return;
      }
    }
    throw new Refusal(
        403,
        "Forbidden (user=%s, verb=%s, resource=nodes, subresource(s)=%s)"
            .formatted(caller.user(), verb, subresources));
  }

  private boolean allows(Question question) {
    Answer known = kept.get(question);
    Instant now = clock.instant();
    if (known != null && now.isBefore(known.until())) {
      return known.allowed();
    }
    boolean allowed = ask(question);
    if (kept.size() >= MAX_KEPT) {
      kept.clear();
    }
    kept.put(question, new Answer(allowed, now.plus(allowed ? ALLOWED_KEPT : REFUSED_KEPT)));
    return allowed;
  }

  private boolean ask(Question question) {
    Map<String, Object> attributes =
        Map.of(
            "verb",
            question.verb(),
            "version",
            "v1",
            "resource",
            "nodes",
            "subresource",
            question.subresource(),
            "name",
            node);
    Map<String, Object> spec =
        Map.of(
            "user", question.caller().user(),
            "uid", question.caller().uid(),
            "groups", question.caller().groups(),
            "extra", question.caller().extra(),
            "resourceAttributes", attributes);
    Map<String, Object> review =
        Map.of(
            "apiVersion", "authorization.k8s.io/v1", "kind", "SubjectAccessReview", "spec", spec);
    try {
      byte[] answer =
          client.send(ApiRequest.of("POST", REVIEWS, "application/json", Json.write(review)));
      return Json.tree(answer).path("status").path("allowed").asBoolean(false);
    } catch (ApiException unanswered) {
      throw new Refusal(
          500,
          "Authorization error (user=%s, verb=%s, resource=nodes, subresource=%s): %s"
              .formatted(
                  question.caller().user(),
                  question.verb(),
                  question.subresource(),
                  unanswered.getMessage()));
    }
  }
}
