package kontiki.node.gateway.gatewayapi;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.node.gateway.objects.BackendResolver;
import kontiki.node.gateway.objects.UnsupportedAnnotations;
import kontiki.node.gateway.route.RouteAction;
import kontiki.node.gateway.route.RouteBackend;
import kontiki.node.gateway.route.RouteMatch;
import kontiki.node.gateway.route.RoutePolicy;
import kontiki.node.gateway.route.RouteTimeouts;
import kontiki.orchestrator.api.value.GoDuration;

/**
 * Reads the rules of one HTTPRoute or GRPCRoute. A rule with an invalid or unknown field rejects
 * its requests with 500, so that they do not fall through to a wider rule.
 */
final class RouteRuleReader {
  private static final RouteAction REJECTION =
      new RouteAction.Reject(
          500, "the rule for this request is invalid; see the status of its route");

  /** Known fields that are not implemented, and do not restrict access. */
  private static final List<String> IGNORED = List.of("retry", "sessionPersistence");

  private static final Pattern DURATION = Pattern.compile("(\\d{1,5}(ms|h|m|s)){1,4}");

  /** One match of a rule, with the rule's action and policy. */
  record Entry(RouteMatch condition, RouteAction action, RoutePolicy policy) {}

  private record Behavior(RouteAction action, RoutePolicy policy) {}

  private final HasMetadata route;
  private final BackendResolver backends;
  private final ReferenceGrantChecker references;
  private final GatewayApiNamespaceLimit expressions;
  private final List<Entry> valid = new ArrayList<>();
  private final List<Entry> rejecting = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();
  private final List<GatewayApiCondition> findings = new ArrayList<>();
  private final Set<String> services = new HashSet<>();

  RouteRuleReader(
      HasMetadata route,
      BackendResolver backends,
      ReferenceGrantChecker references,
      GatewayApiNamespaceLimit expressions) {
    this.route = route;
    this.backends = backends;
    this.references = references;
    this.expressions = expressions;
  }

  /** Reads the rules of a spec whose other fields have been read. */
  void read(GatewayApiFieldReader spec) {
    Optional<String> routeProblem =
        spec.findUnreadField("rules").or(() -> UnsupportedAnnotations.refusal(route));
    routeProblem.ifPresent(problems::add);
    for (GatewayApiFieldReader rule : spec.objects("rules")) {
      read(rule, routeProblem.isPresent());
    }
    String message = String.join("; ", problems.stream().distinct().toList());
    if (!problems.isEmpty()) {
      findings.add(
          valid.isEmpty()
              ? GatewayApiCondition.unsupported(message + "; its requests get 500")
              : new GatewayApiCondition(
                  "PartiallyInvalid",
                  true,
                  GatewayApiCondition.UNSUPPORTED_VALUE,
                  "Dropped Rule, whose requests get 500: " + message));
    }
  }

  /** Rejecting entries come first, so that they win over equally specific valid rules. */
  List<Entry> entries() {
    return Stream.concat(rejecting.stream(), valid.stream()).toList();
  }

  List<GatewayApiCondition> findings() {
    return findings;
  }

  /** Returns the backend Services, as {@code namespace/name}. */
  Set<String> services() {
    return services;
  }

  private void read(GatewayApiFieldReader rule, boolean isRouteInvalid) {
    int before = problems.size();
    RouteMatchReader reader =
        new RouteMatchReader(route.getMetadata().getNamespace(), expressions, problems::add);
    boolean isGrpc = route.getKind().equals("GRPCRoute");
    List<RouteMatch> matches =
        rule.objects("matches").stream().map(isGrpc ? reader::grpc : reader::http).toList();
    Optional<Behavior> behavior = Optional.empty();
    try {
      behavior = Optional.of(behavior(rule));
      if (problems.size() == before) {
        rule.findUnreadField().ifPresent(problems::add);
      }
    } catch (RuntimeException failure) {
      problems.add(GatewayApiCondition.describe(failure));
    }
    boolean isValid = !isRouteInvalid && problems.size() == before;
    for (RouteMatch match : matches.isEmpty() ? List.of(RouteMatchReader.ALL) : matches) {
      if (isValid) {
        valid.add(new Entry(match, behavior.orElseThrow().action, behavior.orElseThrow().policy));
      } else {
        rejecting.add(new Entry(match, REJECTION, RoutePolicy.NONE));
      }
    }
  }

  private Behavior behavior(GatewayApiFieldReader rule) {
    // The name only identifies the rule.
    rule.has("name");
    IGNORED.stream()
        .filter(rule::has)
        .forEach(name ->
            findings.add(GatewayApiCondition.ignored(rule.path(name) + " is not implemented")));
    Optional<String> prefix = prefix(rule.objects("matches"));
    List<RouteAction.WeightedBackend> shares =
        rule.objects("backendRefs").stream()
            .map(backend -> weightedBackend(backend, prefix))
            .toList();
    RouteFilters filters = filters(rule, prefix);
    GatewayApiFieldReader timeouts = rule.object("timeouts");
    RouteAction forward =
        new RouteAction.Forward(
            shares,
            filters.changes(),
            RouteTimeouts.of(duration(timeouts, "request"), duration(timeouts, "backendRequest")));
    RouteAction action =
        filters
            .redirect()
            .<RouteAction>map(to ->
                new RouteAction.Redirect(
                    to.status(),
                    to.scheme(),
                    to.host(),
                    to.port(),
                    to.path(),
                    filters.changes().response()))
            .orElse(forward);
    return new Behavior(action, RoutePolicy.of(filters.cors()));
  }

  private static Optional<String> prefix(List<GatewayApiFieldReader> matches) {
    if (matches.isEmpty()) {
      return Optional.of("/");
    }
    GatewayApiFieldReader path = matches.getFirst().object("path");
    return matches.size() == 1 && path.text("type", "PathPrefix").equals("PathPrefix")
        ? Optional.of(path.text("value", "/"))
        : Optional.empty();
  }

  private RouteFilters filters(GatewayApiFieldReader owner, Optional<String> prefix) {
    for (GatewayApiFieldReader filter : owner.objects("filters")) {
      if (filter.text("type", "").equals("ExtensionRef")) {
        findings.add(
            GatewayApiCondition.unresolved(
                "InvalidKind",
                filter.path("extensionRef") + ": no extension filters are supported"));
      }
    }
    return RouteFilters.read(owner.objects("filters"), prefix);
  }

  private RouteAction.WeightedBackend weightedBackend(
      GatewayApiFieldReader to, Optional<String> prefix) {
    int weight = to.number("weight").orElse(1);
    if (weight < 0) {
      throw to.unsupported("weight");
    }
    RouteBackend backend =
        backend(
            GatewayApiObjectRef.read(to, "Service", route.getMetadata().getNamespace()),
            to.number("port"));
    RouteFilters filters = filters(to, prefix);
    if (filters.redirect().isPresent() || filters.cors().isPresent()) {
      throw new IllegalArgumentException(
          to.path("filters")
              + ": RequestRedirect and CORS are supported only in the filters of a rule");
    }
    return new RouteAction.WeightedBackend(weight, backend, filters.changes());
  }

  private RouteBackend backend(GatewayApiObjectRef to, Optional<Integer> port) {
    if (!to.isCore("Service")) {
      findings.add(
          GatewayApiCondition.unresolved(
              "InvalidKind", to + " cannot be a backend: use a Service"));
    } else if (!references.allows(route, to)) {
      findings.add(ReferenceGrantChecker.notPermitted(to));
    } else if (port.isEmpty() || !backends.hasService(to.namespace(), to.name())) {
      findings.add(
          GatewayApiCondition.unresolved(
              "BackendNotFound", to + (port.isEmpty() ? " needs a port" : " does not exist")));
    } else {
      services.add(to.key());
      RouteBackend backend = backends.resolve(to.namespace(), to.name(), port.get().toString());
      // An invalid BackendTLSPolicy, which gives 500, has its own condition.
      if (BackendResolver.isMisconfigured(backend) && backend.unavailableStatus() == 503) {
        findings.add(
            GatewayApiCondition.unresolved(
                "BackendNotFound", to + ": " + backend.unavailableReason()));
      }
      return backend;
    }
    return RouteBackend.invalid(
        to.key(), "the backend of this route is invalid; see the route's status");
  }

  /** Parses a GEP-2257 duration, such as {@code 1m30s}. */
  private static Optional<Duration> duration(GatewayApiFieldReader timeouts, String name) {
    Optional<String> text = timeouts.text(name);
    if (text.isPresent() && !DURATION.matcher(text.get()).matches()) {
      throw timeouts.unsupported(name);
    }
    return text.map(GoDuration::parse).map(Duration::ofNanos);
  }
}
