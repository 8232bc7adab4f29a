package kontiki.node.gateway.route;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.node.gateway.route.HttpModifiers.HeaderChange;

/** Applies the policy and the action of a route to a request that matched it. */
final class RouteActionExecutor {
  /** A CA must reach its challenge before the host has a certificate. */
  private static final PathMatcher ACME_CHALLENGE =
      PathMatcher.prefix("/.well-known/acme-challenge");

  private RouteActionExecutor() {}

  /**
   * @param overridden routes that rank higher; their access restrictions and limits apply too
   */
  static RoutingDecision evaluate(
      RouteEntry route,
      List<RouteEntry> overridden,
      RoutingRequestAttributes request,
      String target,
      int random) {
    RoutePolicy policy = route.policy();
    List<RouteEntry> all = Stream.concat(Stream.of(route), overridden.stream()).toList();
    List<HeaderChange> headers = responseHeaders(policy, request);
    if (policy.redirectsToHttps()
        && !request.peer().https()
        && !ACME_CHALLENGE.matches(request.requestPath())) {
      return new RoutingDecision.Redirect(308, "https://" + request.host() + target, headers);
    }
    boolean isPreflight = policy.cors().isPresent() && policy.cors().get().isPreflight(request);
    List<RateLimit> limits = isPreflight ? List.of() : rateLimits(all, request);
    if (!all.stream().allMatch(one -> one.policy().access().allows(request.peer().address()))) {
      return limited(
          limits,
          headers,
          new RoutingDecision.Reject(403, "access from this address is not allowed", headers));
    }
    if (isPreflight) {
      return new RoutingDecision.Preflight(headers);
    }
    PathMatcher path = route.condition().path();
    RoutingDecision decision =
        switch (route.action()) {
          case RouteAction.Reject reject ->
              new RoutingDecision.Reject(reject.status(), reject.reason(), headers);
          case RouteAction.Redirect redirect ->
              new RoutingDecision.Redirect(
                      redirect.status(), redirect.location(request, target), redirect.headers())
                  .with(HttpModifiers.ofResponse(headers));
          case RouteAction.TemplateRedirect redirect ->
              new RoutingDecision.Redirect(
                  redirect.status(), redirect.location(request, path), headers);
          case RouteAction.Forward forward -> forward(all, forward, request, random, headers);
        };
    // As in nginx, these requests are not counted. They must then not get to try a password.
    if (!limits.isEmpty() && isTooLarge(all, request)) {
      return new RoutingDecision.Reject(
          413, "the request body is larger than " + maxBodyBytes(all) + " bytes", headers);
    }
    if (!limits.isEmpty()
        && route.action() instanceof RouteAction.Forward
        && decision instanceof RoutingDecision.Reject) {
      return decision;
    }
    for (RouteEntry one : all) {
      if (one.policy().access().needsAuthentication()) {
        decision =
            new RoutingDecision.Authenticate(
                one.namespace(), one.policy().access(), headers, decision);
      }
    }
    return limited(limits, headers, decision);
  }

  private static List<RateLimit> rateLimits(
      List<RouteEntry> routes, RoutingRequestAttributes request) {
    List<RateLimit> limits = new ArrayList<>();
    for (RouteEntry route : routes) {
      RateLimit limit = route.policy().rateLimit().orElse(null);
      if (limit != null
          && !limits.contains(limit)
          && !CidrLists.anyContains(limit.exempt(), request.peer().address())) {
        limits.add(limit);
      }
    }
    return limits;
  }

  private static RoutingDecision limited(
      List<RateLimit> limits, List<HeaderChange> headers, RoutingDecision next) {
    RoutingDecision decision = next;
    for (RateLimit limit : limits) {
      decision = new RoutingDecision.Limit(limit, headers, decision);
    }
    return decision;
  }

  private static boolean isTooLarge(List<RouteEntry> routes, RoutingRequestAttributes request) {
    long limit = maxBodyBytes(routes);
    String length = request.headers().apply("content-length").orElse("");
    return limit > 0 && length.matches("[0-9]{1,18}") && Long.parseLong(length) > limit;
  }

  /** Returns the lowest limit, or zero if there is none. */
  private static long maxBodyBytes(List<RouteEntry> routes) {
    long lowest = 0;
    for (RouteEntry route : routes) {
      long limit = route.policy().maxBodyBytes();
      lowest = limit > 0 && (lowest == 0 || limit < lowest) ? limit : lowest;
    }
    return lowest;
  }

  private static List<HeaderChange> responseHeaders(
      RoutePolicy policy, RoutingRequestAttributes request) {
    List<HeaderChange> cors =
        policy.cors().map(one -> one.responseHeaders(request)).orElse(List.of());
    return policy.responseHeaders().isEmpty()
        ? cors
        : Stream.concat(
                cors.stream(), HeaderTemplate.expand(policy.responseHeaders(), request).stream())
            .toList();
  }

  private static RoutingDecision forward(
      List<RouteEntry> routes,
      RouteAction.Forward forward,
      RoutingRequestAttributes request,
      int random,
      List<HeaderChange> headers) {
    Optional<RouteAction.WeightedBackend> share =
        forward.selectedBackend(request).or(() -> forward.pickBackend(random));
    if (share.isEmpty()) {
      return new RoutingDecision.Reject(500, "the route has no backend", headers);
    }
    RouteBackend backend = share.get().backend();
    if (backend.endpoints().isEmpty()) {
      return new RoutingDecision.Reject(
          backend.unavailableStatus(), backend.unavailableReason(), headers);
    }
    HttpModifiers changes =
        forward
            .changes()
            .then(share.get().changes())
            .then(forward.rewrite().changes(request, routes.getFirst().condition().path()))
            .then(HttpModifiers.ofResponse(headers));
    // A rewrite can make a dot segment out of a harmless path: /static.. may become /files/..
    String sent = request.requestPath().raw();
    if (changes
        .path()
        .filter(path -> GatewayRequestPath.of(path.apply(sent)).hasDotSegment())
        .isPresent()) {
      return new RoutingDecision.Reject(400, "the rewritten path has the segment . or ..", headers);
    }
    return new RoutingDecision.Forward(
        backend, changes, forward.timeouts(), forward.affinity(), maxBodyBytes(routes));
  }
}
