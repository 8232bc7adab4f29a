package kontiki.node.gateway.objects;

import static kontiki.node.gateway.objects.NginxAnnotationReader.PREFIX;
import static kontiki.node.gateway.objects.NginxAnnotationReader.oneOf;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import kontiki.node.gateway.objects.IngressProblem.Reason;
import kontiki.node.gateway.route.CanaryRule;
import kontiki.node.gateway.route.HostPattern;
import kontiki.node.gateway.route.HttpModifiers;
import kontiki.node.gateway.route.HttpSyntax;
import kontiki.node.gateway.route.RouteAction.WeightedBackend;
import kontiki.node.gateway.route.RouteBackend;

/**
 * An Ingress that has no routes, but takes a share of the requests of the main Ingress with the
 * same host, path and path type. All settings of such a route are those of the main Ingress.
 */
final class CanaryIngress {
  private static final int MIN_TOTAL = 100;

  /** What a canary's path must have in common with that of the main Ingress. */
  record Slot(HostPattern host, String path, boolean isExact) {
    static Slot of(IngressPath entry) {
      return new Slot(entry.host(), entry.path(), entry.isExact());
    }
  }

  /** One path of a canary. */
  record Offer(CanaryIngress canary, RouteBackend backend) {}

  private final String namespace;
  private final IngressProblemCollector problems;
  private final int total;
  private final int weight;
  private final CanaryRule rule;
  private final Map<String, String> otherAnnotations;
  private final Set<Slot> joined = new HashSet<>();
  private final Set<String> compared = new HashSet<>();

  CanaryIngress(
      String namespace,
      NginxAnnotationReader annotations,
      IngressNamespaceState shared,
      IngressProblemCollector problems) {
    this.namespace = namespace;
    this.problems = problems;
    total = Math.max(MIN_TOTAL, annotations.count("canary-weight-total").orElse(0));
    weight = Math.min(total, annotations.count("canary-weight").orElse(0));
    // In nginx's variables, a hyphen and an underscore are the same.
    Optional<String> header =
        annotations.lenient("canary-by-header", name -> HttpSyntax.token(name).replace('_', '-'));
    Optional<String> value =
        header
            .flatMap(_ -> annotations.lenient("canary-by-header-value", HttpSyntax::headerValue))
            .filter(text -> !text.isEmpty());
    rule =
        new CanaryRule(
            header,
            value,
            header
                .filter(_ -> value.isEmpty())
                .flatMap(_ -> annotations.lenient("canary-by-header-pattern", shared::compile)),
            annotations.lenient("canary-by-cookie", HttpSyntax::token));
    annotations.lenient("affinity-canary-behavior", text -> oneOf(text, "sticky"));
    otherAnnotations = annotations.unread();
  }

  /** Returns whether this canary's own annotations would make a path a regular expression. */
  boolean needsRegex(String path) {
    String target = otherAnnotations.getOrDefault(PREFIX + "rewrite-target", "");
    return NginxAnnotationReader.isTrue(otherAnnotations.getOrDefault(PREFIX + "use-regex", ""))
        || !(target.isEmpty() || target.equals(path));
  }

  /** Rules without a host have no owner, who could consent to another namespace's canary. */
  boolean mayJoin(Slot slot, String mainNamespace) {
    return namespace.equals(mainNamespace) || !slot.host.equals(HostPattern.EVERY);
  }

  /** Reports the annotations that differ from a main Ingress's. Flagger copies them all. */
  void reportOwnSettings(String main, Map<String, String> mainAnnotations) {
    if (!compared.add(main)) {
      return;
    }
    List<String> unused =
        otherAnnotations.keySet().stream()
            .filter(key ->
                key.startsWith(PREFIX)
                    && !otherAnnotations.getOrDefault(key, "").equals(mainAnnotations.get(key)))
            .toList();
    if (!unused.isEmpty()) {
      problems.add(
          Reason.ANNOTATION_UNUSED,
          "A canary has the settings of its main Ingress, so these annotations have no effect: "
              + String.join(", ", unused));
    }
  }

  /** Returns the backends of a main route that this canary joins. */
  List<WeightedBackend> join(Slot slot, RouteBackend main, RouteBackend own) {
    joined.add(slot);
    return own.endpoints().isEmpty() || own.name().equals(main.name())
        ? List.of(new WeightedBackend(1, main))
        : List.of(
            new WeightedBackend(total - weight, main),
            new WeightedBackend(weight, own, HttpModifiers.NONE, Optional.of(rule)));
  }

  /** Reports a path that has joined no main route. */
  void reportIfUnused(IngressPath entry) {
    if (!joined.contains(Slot.of(entry))) {
      problems.add(
          Reason.CANARY_UNUSED,
          "This canary gets no requests for the %s on the host %s. It needs a main Ingress that forwards the same path and pathType, and has no older canary; without a host, in the same namespace"
              .formatted(entry.describe(), entry.host()));
    }
  }
}
