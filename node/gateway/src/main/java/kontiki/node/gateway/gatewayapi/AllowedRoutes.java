package kontiki.node.gateway.gatewayapi;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.LabelSelectorRequirement;
import io.fabric8.kubernetes.api.model.Namespace;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import kontiki.orchestrator.objects.LabelSelectors;
import org.jspecify.annotations.Nullable;

/** The routes that may attach to a listener. Lists only the kinds that the gateway supports. */
record AllowedRoutes(List<String> kinds, Predicate<String> namespaces) {
  static final AllowedRoutes NONE = new AllowedRoutes(List.of(), namespace -> false);

  private static final List<String> KINDS = List.of("GRPCRoute", "HTTPRoute");
  private static final Set<String> OPERATORS = Set.of("In", "NotIn", "Exists", "DoesNotExist");

  /** Reads {@code allowedRoutes}, given all namespaces by name. */
  static AllowedRoutes read(
      GatewayApiFieldReader allowed,
      String gatewayNamespace,
      Map<String, Namespace> namespaces,
      List<GatewayApiCondition> findings) {
    List<String> kinds = kinds(allowed.objects("kinds"), findings);
    GatewayApiFieldReader from = allowed.object("namespaces");
    Optional<LabelSelector> selector =
        from.optionalObject("selector").map(one -> selector(one, findings));
    return switch (from.text("from", "Same")) {
      case "Same" -> new AllowedRoutes(kinds, gatewayNamespace::equals);
      case "All" -> new AllowedRoutes(kinds, namespace -> true);
      case "None" -> new AllowedRoutes(kinds, namespace -> false);
      case "Selector" -> new AllowedRoutes(kinds, selected(selector, namespaces));
      default -> {
        findings.add(GatewayApiCondition.unsupported(from.unsupportedMessage("from")));
        yield NONE;
      }
    };
  }

  private static List<String> kinds(
      List<GatewayApiFieldReader> requested, List<GatewayApiCondition> findings) {
    SortedSet<String> kinds = new TreeSet<>(requested.isEmpty() ? KINDS : List.of());
    for (GatewayApiFieldReader one : requested) {
      String kind = one.text("kind", "");
      if (one.text("group", ReferenceGrantChecker.GROUP).equals(ReferenceGrantChecker.GROUP)
          && KINDS.contains(kind)) {
        kinds.add(kind);
      } else {
        findings.add(
            GatewayApiCondition.unresolved(
                "InvalidRouteKinds", one.path() + " is not supported: use HTTPRoute or GRPCRoute"));
      }
    }
    if (kinds.isEmpty()) {
      findings.add(
          GatewayApiCondition.notProgrammed(
              "Invalid", "the listener allows no supported kind of route"));
    }
    return List.copyOf(kinds);
  }

  /** Parses a selector. Returns null, which selects nothing, if it is invalid. */
  private static @Nullable LabelSelector selector(
      GatewayApiFieldReader selector, List<GatewayApiCondition> findings) {
    List<LabelSelectorRequirement> requirements = new ArrayList<>();
    for (GatewayApiFieldReader one : selector.objects("matchExpressions")) {
      String operator = one.text("operator", "");
      if (!OPERATORS.contains(operator)) {
        findings.add(GatewayApiCondition.unsupported(one.unsupportedMessage("operator")));
        return null;
      }
      requirements.add(
          new LabelSelectorRequirement(one.text("key", ""), operator, one.texts("values")));
    }
    return new LabelSelector(requirements, selector.textMap("matchLabels"));
  }

  private static Predicate<String> selected(
      Optional<LabelSelector> selector, Map<String, Namespace> namespaces) {
    Map<String, Boolean> known = new HashMap<>();
    return name ->
        known.computeIfAbsent(
            name,
            absent -> {
              Namespace namespace = namespaces.get(name);
              return namespace != null
                  && selector.isPresent()
                  && LabelSelectors.matches(selector.get(), namespace);
            });
  }

  boolean allows(HasMetadata route) {
    return kinds.contains(route.getKind()) && namespaces.test(route.getMetadata().getNamespace());
  }
}
