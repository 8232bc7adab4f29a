package kontiki.node.gateway.gatewayapi;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.UnaryOperator;
import kontiki.node.gateway.route.Action;
import kontiki.node.gateway.route.Changes;
import kontiki.node.gateway.route.Changes.HeaderChange;
import kontiki.node.gateway.route.Changes.Verb;
import kontiki.node.gateway.route.Cors;
import kontiki.node.gateway.route.HttpSyntax;
import kontiki.node.gateway.route.PathChange;
import kontiki.node.gateway.route.PathRule;

/** The parsed filters of a rule or a backendRef. */
record Filters(Changes changes, Optional<Action.Redirect> redirect, Optional<Cors> cors) {
  private static final int DEFAULT_CORS_MAX_AGE_SECONDS = 5;
  private static final int DEFAULT_REDIRECT_STATUS = 302;
  private static final Set<Integer> REDIRECT_STATUSES = Set.of(301, 302, 303, 307, 308);

  /**
   * Reads a list of filters.
   *
   * @param prefix the rule's path, if its only match is a PathPrefix
   * @throws IllegalArgumentException if a filter is invalid or not supported
   */
  static Filters read(List<Fields> filters, Optional<String> prefix) {
    Changes changes = Changes.NONE;
    Optional<Action.Redirect> redirect = Optional.empty();
    Optional<Cors> cors = Optional.empty();
    for (Fields filter : filters) {
      switch (filter.requiredText("type")) {
        case "RequestHeaderModifier" -> {
          List<HeaderChange> request = headers(filter.object("requestHeaderModifier"));
          changes =
              changes.then(new Changes(request, List.of(), Optional.empty(), Optional.empty()));
        }
        case "ResponseHeaderModifier" ->
            changes =
                changes.then(Changes.ofResponse(headers(filter.object("responseHeaderModifier"))));
        case "URLRewrite" -> {
          Fields to = filter.object("urlRewrite");
          changes = changes.then(new Changes(List.of(), List.of(), hostname(to), path(to, prefix)));
        }
        case "RequestRedirect" ->
            redirect = Optional.of(redirect(filter.object("requestRedirect"), prefix));
        case "CORS" -> cors = Optional.of(cors(filter.object("cors")));
        default -> throw filter.unsupported("type");
      }
    }
    return new Filters(changes, redirect, cors);
  }

  private static List<HeaderChange> headers(Fields modifier) {
    List<HeaderChange> changes = new ArrayList<>();
    modifier.texts("remove").forEach(name -> changes.add(header(modifier, Verb.REMOVE, name, "")));
    modifier.objects("set").forEach(one -> changes.add(header(one, Verb.SET)));
    modifier.objects("add").forEach(one -> changes.add(header(one, Verb.ADD)));
    return changes;
  }

  private static HeaderChange header(Fields header, Verb verb) {
    return header(header, verb, header.requiredText("name"), header.requiredText("value"));
  }

  private static HeaderChange header(Fields at, Verb verb, String name, String value) {
    if (HttpSyntax.isReservedHeader(name)) {
      throw new IllegalArgumentException(at.path() + ": the header " + name + " cannot be changed");
    }
    return new HeaderChange(
        verb,
        checked(at, HttpSyntax::token, name),
        checked(at, HttpSyntax::headerValue, value.strip()));
  }

  private static String checked(Fields at, UnaryOperator<String> check, String text) {
    try {
      return check.apply(text);
    } catch (IllegalArgumentException invalid) {
      throw new IllegalArgumentException(at.path() + ": " + invalid.getMessage(), invalid);
    }
  }

  private static Optional<String> hostname(Fields to) {
    return to.text("hostname").map(name -> checked(to, HttpSyntax::urlPart, name));
  }

  private static Optional<PathChange> path(Fields to, Optional<String> prefix) {
    return to.optionalObject("path")
        .map(change ->
            switch (change.requiredText("type")) {
              case "ReplaceFullPath" -> new PathChange.Whole(newPath(change, "replaceFullPath"));
              case "ReplacePrefixMatch" ->
                  new PathChange.Prefix(
                      PathRule.prefix(
                              prefix.orElseThrow(() ->
                                  new IllegalArgumentException(
                                      change.path() + " needs a rule with one PathPrefix match")))
                          .text(),
                      newPath(change, "replacePrefixMatch"));
              default -> throw change.unsupported("type");
            });
  }

  private static String newPath(Fields change, String name) {
    String path = checked(change, HttpSyntax::urlPart, change.requiredText(name));
    if (!path.isEmpty() && !path.startsWith("/")) {
      throw new IllegalArgumentException(change.path(name) + " must begin with /");
    }
    return path.isEmpty() ? "/" : path;
  }

  private static Action.Redirect redirect(Fields to, Optional<String> prefix) {
    int status = to.number("statusCode").orElse(DEFAULT_REDIRECT_STATUS);
    if (!REDIRECT_STATUSES.contains(status)) {
      throw to.unsupported("statusCode");
    }
    if (!Set.of("http", "https").contains(to.text("scheme", "http"))) {
      throw to.unsupported("scheme");
    }
    return new Action.Redirect(
        status,
        to.text("scheme"),
        hostname(to),
        to.number("port").map(OptionalInt::of).orElse(OptionalInt.empty()),
        path(to, prefix));
  }

  private static Cors cors(Fields cors) {
    return new Cors(
        Cors.Dialect.GATEWAY_API,
        cors.texts("allowOrigins"),
        cors.isTrue("allowCredentials"),
        cors.texts("allowMethods"),
        cors.texts("allowHeaders"),
        cors.texts("exposeHeaders"),
        cors.number("maxAge").orElse(DEFAULT_CORS_MAX_AGE_SECONDS));
  }
}
