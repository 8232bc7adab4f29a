package kontiki.node.gateway.route;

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
   * @param overridden routes that rank higher; their access restrictions and body limits apply too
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
    if (!all.stream().allMatch(one -> one.policy().access().allows(request.peer().address()))) {
      return new RoutingDecision.Reject(403, "access from this address is not allowed", headers);
    }
    if (policy.cors().isPresent() && policy.cors().get().isPreflight(request)) {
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
    for (RouteEntry one : all) {
      if (one.policy().access().needsAuthentication()) {
        decision =
            new RoutingDecision.Authenticate(
                one.namespace(), one.policy().access(), headers, decision);
      }
    }
    return policy.rateLimit().isEmpty()
            || CidrLists.anyContains(policy.rateLimit().get().exempt(), request.peer().address())
        ? decision
        : new RoutingDecision.Limit(policy.rateLimit().get(), headers, decision);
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
    long maxBodyBytes = 0;
    for (RouteEntry route : routes) {
      long limit = route.policy().maxBodyBytes();
      maxBodyBytes =
          limit > 0 && (maxBodyBytes == 0 || limit < maxBodyBytes) ? limit : maxBodyBytes;
    }
    return new RoutingDecision.Forward(
        backend, changes, forward.timeouts(), forward.affinity(), maxBodyBytes);
  }
}
