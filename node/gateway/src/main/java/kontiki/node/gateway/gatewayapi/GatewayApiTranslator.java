package kontiki.node.gateway.gatewayapi;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.GatewayClass;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.node.gateway.objects.BackendResolver;
import kontiki.node.gateway.objects.BackendTlsRules;
import kontiki.node.gateway.objects.CreationOrder;
import kontiki.node.gateway.objects.IngressClasses;
import kontiki.node.gateway.route.HostnameNamespaceOwners;
import kontiki.orchestrator.client.Store;
import org.jspecify.annotations.Nullable;

/**
 * Translates Gateway API objects into routes, TLS settings and statuses. Each object is read
 * independently, and a failure becomes a condition on that object. Pure; an instance translates
 * once, on one thread.
 */
public final class GatewayApiTranslator {
  /**
   * The ports and addresses of the gateway.
   *
   * @param httpPort 0 if disabled
   * @param httpsPort 0 if disabled
   * @param addresses the shared addresses
   * @param assignsAddresses whether Gateways can get dedicated addresses
   */
  public record AddressConfig(
      int httpPort, int httpsPort, List<String> addresses, boolean assignsAddresses) {}

  private final GatewayApiSnapshot objects;
  private final TranslationContext context;
  private final ReferenceGrantChecker references;
  private final CaBundleResolver cas;
  private final GatewayApiStatusBuilder statuses;
  private final List<ParsedGateway> gateways;
  private final BackendTlsPolicyReader policies;

  public GatewayApiTranslator(GatewayApiSnapshot objects, TranslationContext context) {
    this.objects = objects;
    this.context = context;
    references = new ReferenceGrantChecker(objects.grants());
    cas = new CaBundleResolver(context.caCertificates(), references);
    statuses =
        new GatewayApiStatusBuilder(context.now(), context.addressConfig().assignsAddresses());
    gateways = readGateways();
    policies = new BackendTlsPolicyReader(objects.tlsPolicies(), cas);
  }

  /** Returns the ConfigMaps whose CA certificates are needed, as {@code namespace/name}. */
  public Set<String> caConfigMaps() {
    return cas.needed();
  }

  /** Returns the BackendTLSPolicy rules for the {@link BackendResolver} of routes and Ingresses. */
  public BackendTlsRules tlsRules() {
    return policies.rules();
  }

  /**
   * Translates all objects.
   *
   * @param ingressClaims the hosts of Ingresses
   * @param before from the previous translation
   */
  public TranslationResult translate(
      BackendResolver backends,
      List<HostnameNamespaceOwners.Claim> ingressClaims,
      HostClaimHistory before) {
    List<ParsedRoute> routes = readRoutes(backends);
    HostClaimResolver claims = new HostClaimResolver(gateways, routes, ingressClaims, before);
    HostnameNamespaceOwners owners = claims.owners();
    GatewayAddressPlanner addressPlanner = new GatewayAddressPlanner(gateways, context);
    Map<GatewayListener, List<ListenerRoute>> entries = ListenerRoute.of(gateways, routes, claims);
    gateways.forEach(gateway -> statuses.add(gateway, addressPlanner.addresses(gateway)));
    routes.forEach(route -> statuses.add(route, claims));
    reportPolicies(routes);
    List<GatewayListener> shared =
        gateways.stream()
            .sorted(Comparator.comparing(addressPlanner::hasDedicatedAddress))
            .flatMap(gateway -> gateway.boundListeners().stream())
            .filter(addressPlanner::isShared)
            .toList();
    List<TranslationResult.DedicatedAddress> dedicated =
        gateways.stream()
            .filter(addressPlanner::hasDedicatedAddress)
            .map(gateway -> dedicatedAddress(gateway, entries, owners))
            .toList();
    return new TranslationResult(
        owners,
        claims.history(),
        new ListenerGroup(shared, entries, owners),
        dedicated,
        statuses.changed());
  }

  private List<ParsedGateway> readGateways() {
    Map<String, List<GatewayApiCondition>> classes = new HashMap<>();
    for (GatewayClass one : objects.classes()) {
      if (one.getSpec() != null
          && IngressClasses.CONTROLLER.equals(one.getSpec().getControllerName())) {
        List<GatewayApiCondition> findings =
            GatewayApiFieldReader.ofSpec(one.getSpec())
                .findUnreadField("controllerName", "description")
                .stream()
                .map(problem ->
                    GatewayApiCondition.rejected(
                        "InvalidParameters", "the GatewayClass's " + problem))
                .toList();
        classes.put(one.getMetadata().getName(), findings);
        statuses.add(one, findings);
      }
    }
    GatewayReader reader = new GatewayReader(context, references, cas, objects.namespaces());
    return objects.gateways().stream()
        .filter(one ->
            one.getSpec() != null && classes.containsKey(one.getSpec().getGatewayClassName()))
        .sorted(CreationOrder.OLDEST_FIRST)
        .map(one ->
            reader.read(one, classes.getOrDefault(one.getSpec().getGatewayClassName(), List.of())))
        .toList();
  }

  private List<ParsedRoute> readRoutes(BackendResolver backends) {
    record RawRoute(HasMetadata route, @Nullable Object spec) {}
    RouteReader reader = new RouteReader(gateways, backends, references);
    return Stream.concat(
            objects.httpRoutes().stream().map(route -> new RawRoute(route, route.getSpec())),
            objects.grpcRoutes().stream().map(route -> new RawRoute(route, route.getSpec())))
        .sorted(Comparator.comparing(RawRoute::route, CreationOrder.OLDEST_FIRST))
        .map(one -> reader.read(one.route, one.spec))
        .toList();
  }

  private void reportPolicies(List<ParsedRoute> routes) {
    Map<String, SortedSet<String>> gatewaysByService = new HashMap<>();
    for (ParsedRoute route : routes) {
      Set<String> parents =
          route.hosts().keySet().stream()
              .map(one -> Store.key(one.gateway()))
              .collect(Collectors.toSet());
      route
          .services()
          .forEach(service ->
              gatewaysByService
                  .computeIfAbsent(service, absent -> new TreeSet<>())
                  .addAll(parents));
    }
    for (BackendTlsPolicyReader.Result result : policies.results()) {
      SortedSet<String> ancestors = new TreeSet<>();
      result
          .services()
          .forEach(service ->
              ancestors.addAll(gatewaysByService.getOrDefault(service, new TreeSet<>())));
      statuses.add(result, ancestors);
    }
  }

  private static TranslationResult.DedicatedAddress dedicatedAddress(
      ParsedGateway gateway,
      Map<GatewayListener, List<ListenerRoute>> entries,
      HostnameNamespaceOwners owners) {
    List<TranslationResult.Port> ports = new ArrayList<>();
    gateway.boundListeners().stream()
        .collect(Collectors.groupingBy(GatewayListener::port, TreeMap::new, Collectors.toList()))
        .forEach((port, listeners) ->
            ports.add(
                new TranslationResult.Port(
                    port,
                    listeners.getFirst().isSecure(),
                    new ListenerGroup(listeners, entries, owners))));
    return new TranslationResult.DedicatedAddress(gateway.gateway(), ports);
  }
}
