package kontiki.node.gateway.gatewayapi;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.node.gateway.objects.Backends;
import kontiki.node.gateway.route.Action;
import kontiki.node.gateway.route.Backend;
import kontiki.node.gateway.route.Condition;
import kontiki.node.gateway.route.Policy;
import kontiki.node.gateway.route.Timeouts;

/**
 * Reads the rules of one HTTPRoute or GRPCRoute. A rule with an invalid or unknown field rejects
 * its requests with 500, so that they do not fall through to a wider rule.
 */
final class Rules {
  private static final Action REFUSAL =
      new Action.Refuse(500, "the rule for this request is invalid; see the status of its route");

  /** Known fields that are not implemented, and do not restrict access. */
  private static final List<String> IGNORED = List.of("retry", "sessionPersistence");

  private static final Pattern DURATION = Pattern.compile("(\\d{1,5}(ms|h|m|s)){1,4}");
  private static final Pattern DURATION_PART = Pattern.compile("(\\d+)(ms|h|m|s)");

  /** One match of a rule, with the rule's action and policy. */
  record Entry(Condition condition, Action action, Policy policy) {}

  private record Behavior(Action action, Policy policy) {}

  private final HasMetadata route;
  private final Backends backends;
  private final References references;
  private final NamespaceQuota expressions;
  private final List<Entry> valid = new ArrayList<>();
  private final List<Entry> refusing = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();
  private final List<Finding> findings = new ArrayList<>();
  private final Set<String> services = new HashSet<>();

  Rules(HasMetadata route, Backends backends, References references, NamespaceQuota expressions) {
    this.route = route;
    this.backends = backends;
    this.references = references;
    this.expressions = expressions;
  }

  /** Reads the rules of a spec whose other fields have been read. */
  void read(Fields spec) {
    Optional<String> problemOfAll = spec.unread("rules");
    problemOfAll.ifPresent(problems::add);
    for (Fields rule : spec.objects("rules")) {
      read(rule, problemOfAll.isPresent());
    }
    String message = String.join("; ", problems.stream().distinct().toList());
    if (!problems.isEmpty()) {
      findings.add(
          valid.isEmpty()
              ? Finding.rejected(Finding.UNSUPPORTED_VALUE, message + "; its requests get 500")
              : new Finding(
                  "PartiallyInvalid",
                  true,
                  Finding.UNSUPPORTED_VALUE,
                  "Dropped Rule, whose requests get 500: " + message));
    }
  }

  /**
   * Returns the entries. Rejecting entries come first, so that they win over equally specific valid
   * rules.
   */
  List<Entry> entries() {
    return Stream.concat(refusing.stream(), valid.stream()).toList();
  }

  List<Finding> findings() {
    return findings;
  }

  /** Returns the backend Services, as {@code namespace/name}. */
  Set<String> services() {
    return services;
  }

  private void read(Fields rule, boolean isRouteInvalid) {
    int before = problems.size();
    Matches reader = new Matches(route.getMetadata().getNamespace(), expressions, problems::add);
    boolean isGrpc = route.getKind().equals("GRPCRoute");
    List<Condition> matches =
        rule.objects("matches").stream().map(isGrpc ? reader::grpc : reader::http).toList();
    Optional<Behavior> behavior = Optional.empty();
    try {
      behavior = Optional.of(behavior(rule));
      if (problems.size() == before) {
        rule.unread().ifPresent(problems::add);
      }
    } catch (RuntimeException failure) {
      problems.add(Finding.describe(failure));
    }
    boolean isValid = !isRouteInvalid && problems.size() == before;
    for (Condition match : matches.isEmpty() ? List.of(Matches.ALL) : matches) {
      if (isValid) {
        valid.add(new Entry(match, behavior.orElseThrow().action, behavior.orElseThrow().policy));
      } else {
        refusing.add(new Entry(match, REFUSAL, Policy.NONE));
      }
    }
  }

  private Behavior behavior(Fields rule) {
    // The name only identifies the rule.
    rule.has("name");
    IGNORED.stream()
        .filter(rule::has)
        .forEach(name -> findings.add(Finding.ignored(rule.path(name) + " is not implemented")));
    Optional<String> prefix = prefix(rule.objects("matches"));
    List<Action.Share> shares =
        rule.objects("backendRefs").stream().map(backend -> share(backend, prefix)).toList();
    Filters filters = filters(rule, prefix);
    Fields timeouts = rule.object("timeouts");
    Action forward =
        new Action.Forward(
            shares,
            filters.changes(),
            Timeouts.of(duration(timeouts, "request"), duration(timeouts, "backendRequest")));
    Action action =
        filters
            .redirect()
            .<Action>map(to ->
                new Action.Redirect(
                    to.status(),
                    to.scheme(),
                    to.host(),
                    to.port(),
                    to.path(),
                    filters.changes().response()))
            .orElse(forward);
    return new Behavior(action, Policy.of(filters.cors()));
  }

  private static Optional<String> prefix(List<Fields> matches) {
    if (matches.isEmpty()) {
      return Optional.of("/");
    }
    Fields path = matches.getFirst().object("path");
    return matches.size() == 1 && path.text("type", "PathPrefix").equals("PathPrefix")
        ? Optional.of(path.text("value", "/"))
        : Optional.empty();
  }

  private Filters filters(Fields owner, Optional<String> prefix) {
    for (Fields filter : owner.objects("filters")) {
      if (filter.text("type", "").equals("ExtensionRef")) {
        findings.add(
            Finding.unresolved(
                "InvalidKind",
                filter.path("extensionRef") + ": no extension filters are supported"));
      }
    }
    return Filters.read(owner.objects("filters"), prefix);
  }

  private Action.Share share(Fields to, Optional<String> prefix) {
    int weight = to.number("weight").orElse(1);
    if (weight < 0) {
      throw to.unsupported("weight");
    }
    Backend backend =
        backend(
            Reference.read(to, "Service", route.getMetadata().getNamespace()), to.number("port"));
    Filters filters = filters(to, prefix);
    if (filters.redirect().isPresent() || filters.cors().isPresent()) {
      throw new IllegalArgumentException(
          to.path("filters")
              + ": RequestRedirect and CORS are supported only in the filters of a rule");
    }
    return new Action.Share(weight, backend, filters.changes());
  }

  private Backend backend(Reference to, Optional<Integer> port) {
    if (!to.isCore("Service")) {
      findings.add(Finding.unresolved("InvalidKind", to + " cannot be a backend: use a Service"));
    } else if (!references.allow(route, to)) {
      findings.add(References.notPermitted(to));
    } else if (port.isEmpty() || !backends.has(to.namespace(), to.name())) {
      findings.add(
          Finding.unresolved(
              "BackendNotFound", to + (port.isEmpty() ? " needs a port" : " does not exist")));
    } else {
      services.add(to.key());
      Backend backend = backends.at(to.namespace(), to.name(), port.get().toString());
      // An invalid BackendTLSPolicy, which gives 500, has its own condition.
      if (Backends.isMisconfigured(backend) && backend.status() == 503) {
        findings.add(Finding.unresolved("BackendNotFound", to + ": " + backend.lack()));
      }
      return backend;
    }
    return Backend.wrong(to.key(), "the backend of this route is invalid; see the route's status");
  }

  /** Parses a GEP-2257 duration, such as {@code 1m30s}. */
  private static Optional<Duration> duration(Fields timeouts, String name) {
    return timeouts
        .text(name)
        .map(text -> {
          if (!DURATION.matcher(text).matches()) {
            throw timeouts.unsupported(name);
          }
          return DURATION_PART
              .matcher(text)
              .results()
              .map(part -> Duration.of(Long.parseLong(part.group(1)), unit(part.group(2))))
              .reduce(Duration.ZERO, Duration::plus);
        });
  }

  private static ChronoUnit unit(String suffix) {
    return switch (suffix) {
      case "h" -> ChronoUnit.HOURS;
      case "m" -> ChronoUnit.MINUTES;
      case "s" -> ChronoUnit.SECONDS;
      default -> ChronoUnit.MILLIS;
    };
  }
}
