package kontiki.node.gateway.gatewayapi;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.ParentReference;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.node.gateway.objects.BackendResolver;
import kontiki.node.gateway.route.HostPattern;
import kontiki.orchestrator.client.Store;
import org.jspecify.annotations.Nullable;

/** Reads HTTPRoutes and GRPCRoutes, oldest first. Used for one translation; not thread-safe. */
final class RouteReader {
  /** A route has one entry for each combination of listener, hostname and match. */
  static final int MAX_ENTRIES_PER_NAMESPACE = 20_000;

  private final Map<String, ParsedGateway> gateways = new HashMap<>();
  private final BackendResolver backends;
  private final ReferenceGrantChecker references;
  private final GatewayApiNamespaceLimit entries =
      new GatewayApiNamespaceLimit(MAX_ENTRIES_PER_NAMESPACE);
  private final GatewayApiNamespaceLimit expressions =
      new GatewayApiNamespaceLimit(RouteMatchReader.MAX_EXPRESSION_SIZE_PER_NAMESPACE);

  RouteReader(
      List<ParsedGateway> gateways, BackendResolver backends, ReferenceGrantChecker references) {
    gateways.forEach(one -> this.gateways.put(Store.key(one.gateway()), one));
    this.backends = backends;
    this.references = references;
  }

  /** Reads one route; never throws. */
  ParsedRoute read(HasMetadata route, @Nullable Object spec) {
    Map<ParentReference, RouteAttachment> parents = new LinkedHashMap<>();
    try {
      return read(route, GatewayApiFieldReader.ofSpec(spec), parents);
    } catch (RuntimeException failure) {
      return unserved(
          route,
          parents,
          List.of(GatewayApiCondition.unsupported(GatewayApiCondition.describe(failure))));
    }
  }

  private static ParsedRoute unserved(
      HasMetadata route,
      Map<ParentReference, RouteAttachment> parents,
      List<GatewayApiCondition> findings) {
    parents.replaceAll(
        (parent, attachment) -> new RouteAttachment(Map.of(), attachment.findings()));
    return new ParsedRoute(route, parents, Map.of(), List.of(), Set.of(), findings);
  }

  private ParsedRoute read(
      HasMetadata route,
      GatewayApiFieldReader spec,
      Map<ParentReference, RouteAttachment> parents) {
    String namespace = route.getMetadata().getNamespace();
    List<String> hostnames = spec.texts("hostnames");
    for (GatewayApiFieldReader one : spec.objects("parentRefs")) {
      ParentReference parent = parent(one);
      ParsedGateway gateway =
          gateways.get(Store.key(one.text("namespace", namespace), one.text("name", "")));
      if (gateway != null
          && one.text("kind", "Gateway").equals("Gateway")
          && one.text("group", ReferenceGrantChecker.GROUP).equals(ReferenceGrantChecker.GROUP)) {
        parents.put(parent, RouteAttachment.of(route, hostnames, parent, gateway));
      }
    }
    if (parents.isEmpty()) {
      return unserved(route, parents, List.of());
    }
    Map<GatewayListener, List<HostPattern>> hosts = new LinkedHashMap<>();
    parents.values().forEach(attachment -> hosts.putAll(attachment.hosts()));
    RouteRuleReader rules = new RouteRuleReader(route, backends, references, expressions);
    rules.read(spec);
    List<RouteRuleReader.Entry> read = rules.entries();
    long size = hosts.values().stream().mapToLong(List::size).sum() * Math.max(1, read.size());
    if (!entries.tryAcquire(namespace, size)) {
      throw new IllegalArgumentException(
          "the routes of the namespace have more than %d combinations of listener, hostname and match; this one has %d and is not served"
              .formatted(MAX_ENTRIES_PER_NAMESPACE, size));
    }
    hosts.keySet().forEach(GatewayListener::countRoute);
    return new ParsedRoute(route, parents, hosts, read, rules.services(), rules.findings());
  }

  private static ParentReference parent(GatewayApiFieldReader reference) {
    ParentReference parent = new ParentReference();
    reference.text("group").ifPresent(parent::setGroup);
    reference.text("kind").ifPresent(parent::setKind);
    reference.text("namespace").ifPresent(parent::setNamespace);
    reference.text("name").ifPresent(parent::setName);
    reference.text("sectionName").ifPresent(parent::setSectionName);
    reference.number("port").ifPresent(parent::setPort);
    return parent;
  }
}
