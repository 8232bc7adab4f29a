package kontiki.node.gateway.route;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** What a route does with its requests. */
public sealed interface RouteAction {

  /**
   * A backend and its weight. Its changes apply only to it, after those of the route.
   *
   * @param canary present only on the second of two backends
   */
  record WeightedBackend(
      int weight, RouteBackend backend, HttpModifiers changes, Optional<CanaryRule> canary) {
    public WeightedBackend(int weight, RouteBackend backend, HttpModifiers changes) {
      this(weight, backend, changes, Optional.empty());
    }

    public WeightedBackend(int weight, RouteBackend backend) {
      this(weight, backend, HttpModifiers.NONE);
    }
  }

  /**
   * Rejects every request, so that no wider route serves it.
   *
   * @param reason one line for the client, without cluster internals
   */
  record Reject(int status, String reason) implements RouteAction {}

  /** Forwards each request to one of the backends. */
  record Forward(
      List<WeightedBackend> backends,
      HttpModifiers changes,
      RouteTimeouts timeouts,
      RequestRewrite rewrite,
      Optional<CookieAffinity> affinity)
      implements RouteAction {
    public Forward {
      backends = List.copyOf(backends);
    }

    public Forward(List<WeightedBackend> backends, HttpModifiers changes, RouteTimeouts timeouts) {
      this(backends, changes, timeouts, RequestRewrite.NONE, Optional.empty());
    }

    /** Returns the backend that a session or a canary's rule selects, whatever the weights are. */
    Optional<WeightedBackend> selectedBackend(RoutingRequestAttributes request) {
      if (backends.size() != 2 || backends.getLast().canary().isEmpty()) {
        return Optional.empty();
      }
      return backends.stream()
          .filter(one -> affinity.flatMap(cookie -> cookie.pod(request, one.backend())).isPresent())
          .findFirst()
          .or(() ->
              backends
                  .getLast()
                  .canary()
                  .flatMap(rule -> rule.selects(request))
                  .map(isCanary -> backends.get(isCanary ? 1 : 0)));
    }

    /** Picks a backend by weight, using a random number. Returns empty if all weights are zero. */
    Optional<WeightedBackend> pickBackend(int random) {
      long totalWeight = 0;
      for (WeightedBackend candidate : backends) {
        totalWeight += candidate.weight();
      }
      long remaining = totalWeight == 0 ? 0 : Math.floorMod(random, totalWeight);
      for (WeightedBackend candidate : backends) {
        if (remaining < candidate.weight()) {
          return Optional.of(candidate);
        }
        remaining -= candidate.weight();
      }
      return Optional.empty();
    }
  }

  /** Redirects to a URL with variables. */
  record TemplateRedirect(int status, UrlTemplate url, boolean keepsQuery) implements RouteAction {
    String location(RoutingRequestAttributes request, PathMatcher path) {
      List<String> groups = path.groups(request.requestPath());
      return keepsQuery ? url.expandWithQuery(request, groups) : url.expand(request, groups);
    }
  }

  /** Redirects the client. Empty components keep their values from the request. */
  record Redirect(
      int status,
      Optional<String> scheme,
      Optional<String> host,
      OptionalInt port,
      Optional<PathRewrite> path,
      List<HttpModifiers.HeaderChange> headers)
      implements RouteAction {

    /** Creates a redirect without header changes. */
    public Redirect(
        int status,
        Optional<String> scheme,
        Optional<String> host,
        OptionalInt port,
        Optional<PathRewrite> path) {
      this(status, scheme, host, port, path, List.of());
    }

    private static final int HTTP = 80;
    private static final int HTTPS = 443;

    /** Returns the URL to redirect to. */
    String location(RoutingRequestAttributes request, String target) {
      String to = scheme.orElse(request.secure() ? "https" : "http");
      int defaultPort = to.equals("https") ? HTTPS : HTTP;
      int targetPort = port.orElse(defaultPort);
      return to
          + "://"
          + host.orElse(request.host())
          + (targetPort == defaultPort ? "" : ":" + targetPort)
          + path.map(change -> change.applyToTarget(target)).orElse(target);
    }
  }
}
