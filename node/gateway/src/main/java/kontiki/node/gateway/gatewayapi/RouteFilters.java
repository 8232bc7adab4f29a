package kontiki.node.gateway.gatewayapi;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.UnaryOperator;
import kontiki.node.gateway.route.CorsPolicy;
import kontiki.node.gateway.route.HttpModifiers;
import kontiki.node.gateway.route.HttpModifiers.HeaderChange;
import kontiki.node.gateway.route.HttpModifiers.Operation;
import kontiki.node.gateway.route.HttpSyntax;
import kontiki.node.gateway.route.PathMatcher;
import kontiki.node.gateway.route.PathRewrite;
import kontiki.node.gateway.route.RouteAction;

/** The parsed filters of a rule or a backendRef. */
record RouteFilters(
    HttpModifiers changes, Optional<RouteAction.Redirect> redirect, Optional<CorsPolicy> cors) {
  private static final int DEFAULT_CORS_MAX_AGE_SECONDS = 5;
  private static final int DEFAULT_REDIRECT_STATUS = 302;
  private static final Set<Integer> REDIRECT_STATUSES = Set.of(301, 302, 303, 307, 308);

  /**
   * Reads a list of filters.
   *
   * @param prefix the rule's path, if its only match is a PathPrefix
   * @throws IllegalArgumentException if a filter is invalid or not supported
   */
  static RouteFilters read(List<GatewayApiFieldReader> filters, Optional<String> prefix) {
    HttpModifiers changes = HttpModifiers.NONE;
    Optional<RouteAction.Redirect> redirect = Optional.empty();
    Optional<CorsPolicy> cors = Optional.empty();
    for (GatewayApiFieldReader filter : filters) {
      switch (filter.requiredText("type")) {
        case "RequestHeaderModifier" -> {
          List<HeaderChange> request = headers(filter.object("requestHeaderModifier"));
          changes =
              changes.then(
                  new HttpModifiers(request, List.of(), Optional.empty(), Optional.empty()));
        }
        case "ResponseHeaderModifier" ->
            changes =
                changes.then(
                    HttpModifiers.ofResponse(headers(filter.object("responseHeaderModifier"))));
        case "URLRewrite" -> {
          GatewayApiFieldReader to = filter.object("urlRewrite");
          changes =
              changes.then(new HttpModifiers(List.of(), List.of(), hostname(to), path(to, prefix)));
        }
        case "RequestRedirect" ->
            redirect = Optional.of(redirect(filter.object("requestRedirect"), prefix));
        case "CORS" -> cors = Optional.of(cors(filter.object("cors")));
        default -> throw filter.unsupported("type");
      }
    }
    return new RouteFilters(changes, redirect, cors);
  }

  private static List<HeaderChange> headers(GatewayApiFieldReader modifier) {
    List<HeaderChange> changes = new ArrayList<>();
    modifier
        .texts("remove")
        .forEach(name -> changes.add(header(modifier, Operation.REMOVE, name, "")));
    modifier.objects("set").forEach(one -> changes.add(header(one, Operation.SET)));
    modifier.objects("add").forEach(one -> changes.add(header(one, Operation.ADD)));
    return changes;
  }

  private static HeaderChange header(GatewayApiFieldReader header, Operation verb) {
    return header(header, verb, header.requiredText("name"), header.requiredText("value"));
  }

  private static HeaderChange header(
      GatewayApiFieldReader at, Operation verb, String name, String value) {
    if (HttpSyntax.isReservedHeader(name)) {
      throw new IllegalArgumentException(at.path() + ": the header " + name + " cannot be changed");
    }
    return new HeaderChange(
        verb,
        checked(at, HttpSyntax::token, name),
        checked(at, HttpSyntax::headerValue, value.strip()));
  }

  private static String checked(
      GatewayApiFieldReader at, UnaryOperator<String> check, String text) {
    try {
      return check.apply(text);
    } catch (IllegalArgumentException invalid) {
      throw new IllegalArgumentException(at.path() + ": " + invalid.getMessage(), invalid);
    }
  }

  private static Optional<String> hostname(GatewayApiFieldReader to) {
    return to.text("hostname").map(name -> checked(to, HttpSyntax::urlPart, name));
  }

  private static Optional<PathRewrite> path(GatewayApiFieldReader to, Optional<String> prefix) {
    return to.optionalObject("path")
        .map(change ->
            switch (change.requiredText("type")) {
              case "ReplaceFullPath" ->
                  new PathRewrite.FullPath(newPath(change, "replaceFullPath"));
              case "ReplacePrefixMatch" ->
                  new PathRewrite.Prefix(
                      PathMatcher.prefix(
                              prefix.orElseThrow(() ->
                                  new IllegalArgumentException(
                                      change.path() + " needs a rule with one PathPrefix match")))
                          .text(),
                      newPath(change, "replacePrefixMatch"));
              default -> throw change.unsupported("type");
            });
  }

  private static String newPath(GatewayApiFieldReader change, String name) {
    String path = checked(change, HttpSyntax::urlPart, change.requiredText(name));
    if (!path.isEmpty() && !path.startsWith("/")) {
      throw new IllegalArgumentException(change.path(name) + " must begin with /");
    }
    return path.isEmpty() ? "/" : path;
  }

  private static RouteAction.Redirect redirect(GatewayApiFieldReader to, Optional<String> prefix) {
    int status = to.number("statusCode").orElse(DEFAULT_REDIRECT_STATUS);
    if (!REDIRECT_STATUSES.contains(status)) {
      throw to.unsupported("statusCode");
    }
    if (!Set.of("http", "https").contains(to.text("scheme", "http"))) {
      throw to.unsupported("scheme");
    }
    return new RouteAction.Redirect(
        status,
        to.text("scheme"),
        hostname(to),
        to.number("port").map(OptionalInt::of).orElse(OptionalInt.empty()),
        path(to, prefix));
  }

  private static CorsPolicy cors(GatewayApiFieldReader cors) {
    return new CorsPolicy(
        CorsPolicy.Dialect.GATEWAY_API,
        cors.texts("allowOrigins"),
        cors.isTrue("allowCredentials"),
        cors.texts("allowMethods"),
        cors.texts("allowHeaders"),
        cors.texts("exposeHeaders"),
        cors.number("maxAge").orElse(DEFAULT_CORS_MAX_AGE_SECONDS));
  }
}
