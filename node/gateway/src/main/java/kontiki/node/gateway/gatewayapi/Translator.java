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
import kontiki.node.gateway.objects.Age;
import kontiki.node.gateway.objects.Backends;
import kontiki.node.gateway.objects.IngressClasses;
import kontiki.node.gateway.objects.TlsRules;
import kontiki.node.gateway.route.HostOwners;
import kontiki.orchestrator.client.Store;
import org.jspecify.annotations.Nullable;

/**
 * Translates Gateway API objects into routes, TLS settings and statuses. Each object is read
 * independently, and a failure becomes a condition on that object. Pure; an instance translates
 * once, on one thread.
 */
public final class Translator {
  /**
   * The ports and addresses of the gateway.
   *
   * @param httpPort 0 if disabled
   * @param httpsPort 0 if disabled
   * @param addresses the shared addresses
   * @param assignsAddresses whether Gateways can get dedicated addresses
   */
  public record Place(
      int httpPort, int httpsPort, List<String> addresses, boolean assignsAddresses) {}

  private final GatewayObjects objects;
  private final Environment environment;
  private final References references;
  private final CaBundles cas;
  private final Statuses statuses;
  private final List<ParsedGateway> gateways;
  private final TlsPolicies policies;

  public Translator(GatewayObjects objects, Environment environment) {
    this.objects = objects;
    this.environment = environment;
    references = new References(objects.grants());
    cas = new CaBundles(environment.caCertificates(), references);
    statuses = new Statuses(environment.now(), environment.place().assignsAddresses());
    gateways = readGateways();
    policies = new TlsPolicies(objects.tlsPolicies(), cas);
  }

  /** Returns the ConfigMaps whose CA certificates are needed, as {@code namespace/name}. */
  public Set<String> caConfigMaps() {
    return cas.needed();
  }

  /** Returns the BackendTLSPolicy rules, for the {@link Backends} of routes and Ingresses. */
  public TlsRules tlsRules() {
    return policies.rules();
  }

  /**
   * Translates all objects.
   *
   * @param ingressClaims the hosts of Ingresses
   * @param before from the previous translation
   */
  public Translation translate(
      Backends backends, List<HostOwners.Claim> ingressClaims, ClaimHistory before) {
    List<ParsedRoute> routes = readRoutes(backends);
    HostClaims claims = new HostClaims(gateways, routes, ingressClaims, before);
    HostOwners owners = claims.owners();
    Placement placement = new Placement(gateways, environment);
    Map<GatewayListener, List<ListenerRoute>> entries = ListenerRoute.of(gateways, routes, claims);
    gateways.forEach(gateway -> statuses.add(gateway, placement.addresses(gateway)));
    routes.forEach(route -> statuses.add(route, claims));
    reportPolicies(routes);
    List<GatewayListener> shared =
        gateways.stream()
            .sorted(Comparator.comparing(placement::hasOwnAddress))
            .flatMap(gateway -> gateway.boundListeners().stream())
            .filter(placement::isShared)
            .toList();
    List<Translation.OwnAddress> own =
        gateways.stream()
            .filter(placement::hasOwnAddress)
            .map(gateway -> ownAddress(gateway, entries, owners))
            .toList();
    return new Translation(
        owners, claims.history(), new Site(shared, entries, owners), own, statuses.changed());
  }

  private List<ParsedGateway> readGateways() {
    Map<String, List<Finding>> classes = new HashMap<>();
    for (GatewayClass one : objects.classes()) {
      if (one.getSpec() != null
          && IngressClasses.CONTROLLER.equals(one.getSpec().getControllerName())) {
        List<Finding> findings =
            Fields.ofSpec(one.getSpec()).unread("controllerName", "description").stream()
                .map(problem ->
                    Finding.rejected("InvalidParameters", "the GatewayClass's " + problem))
                .toList();
        classes.put(one.getMetadata().getName(), findings);
        statuses.add(one, findings);
      }
    }
    GatewayReader reader = new GatewayReader(environment, references, cas, objects.namespaces());
    return objects.gateways().stream()
        .filter(one ->
            one.getSpec() != null && classes.containsKey(one.getSpec().getGatewayClassName()))
        .sorted(Age.OLDEST_FIRST)
        .map(one ->
            reader.read(one, classes.getOrDefault(one.getSpec().getGatewayClassName(), List.of())))
        .toList();
  }

  private List<ParsedRoute> readRoutes(Backends backends) {
    record Unread(HasMetadata route, @Nullable Object spec) {}
    RouteReader reader = new RouteReader(gateways, backends, references);
    return Stream.concat(
            objects.httpRoutes().stream().map(route -> new Unread(route, route.getSpec())),
            objects.grpcRoutes().stream().map(route -> new Unread(route, route.getSpec())))
        .sorted(Comparator.comparing(Unread::route, Age.OLDEST_FIRST))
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
    for (TlsPolicies.Result result : policies.results()) {
      SortedSet<String> ancestors = new TreeSet<>();
      result
          .services()
          .forEach(service ->
              ancestors.addAll(gatewaysByService.getOrDefault(service, new TreeSet<>())));
      statuses.add(result, ancestors);
    }
  }

  private static Translation.OwnAddress ownAddress(
      ParsedGateway gateway, Map<GatewayListener, List<ListenerRoute>> entries, HostOwners owners) {
    List<Translation.Port> ports = new ArrayList<>();
    gateway.boundListeners().stream()
        .collect(Collectors.groupingBy(GatewayListener::port, TreeMap::new, Collectors.toList()))
        .forEach((port, listeners) ->
            ports.add(
                new Translation.Port(
                    port, listeners.getFirst().isSecure(), new Site(listeners, entries, owners))));
    return new Translation.OwnAddress(gateway.gateway(), ports);
  }
}
