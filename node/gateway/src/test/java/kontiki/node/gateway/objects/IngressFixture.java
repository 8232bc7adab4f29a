package kontiki.node.gateway.objects;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.networking.v1.IngressClass;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import kontiki.node.gateway.route.HostnameNamespaceOwners;
import kontiki.node.gateway.route.OriginalClient;
import kontiki.node.gateway.route.RouteTable;
import kontiki.node.gateway.route.RoutingDecision;
import kontiki.node.gateway.route.RoutingRequestAttributes;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.Store;

/**
 * Holds Ingresses and related objects in creation order and translates them. Names are
 * namespace/name.
 */
public final class IngressFixture {
  private final List<HasMetadata> objects = new ArrayList<>();

  public IngressFixture() {
    add(
        IngressClass.class,
        "/kontiki",
        "'spec': {'controller': 'kontiki.io/gateway'}",
        IngressClasses.DEFAULT + "=true");
  }

  /**
   * @param fields JSON members, with single quotes
   * @param annotations {@code key=value}; a key without a slash gets the ingress-nginx prefix
   */
  public <T extends HasMetadata> T add(
      Class<T> type, String key, String fields, String... annotations) {
    String json =
        "{'metadata': {'namespace': '%s', 'name': '%s', 'creationTimestamp': '%04d'}, %s}"
            .formatted(Store.namespaceOf(key), Store.nameOf(key), objects.size(), fields);
    T object = Json.read(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8), type);
    Map<String, String> all = new HashMap<>();
    for (String annotation : annotations) {
      String[] parts = annotation.split("=", 2);
      all.put(
          parts[0].contains("/") ? parts[0] : NginxAnnotationReader.PREFIX + parts[0], parts[1]);
    }
    object.getMetadata().setAnnotations(all);
    objects.add(object);
    return object;
  }

  /** Adds a further class of the gateway, which shares its address. */
  public IngressClass ingressClass(String name, String... annotations) {
    IngressClass added =
        add(
            IngressClass.class,
            "/" + name,
            "'spec': {'controller': 'kontiki.io/gateway'}",
            annotations);
    added
        .getMetadata()
        .getAnnotations()
        .put(IgnoredRestrictions.ANNOTATION, IgnoredRestrictions.SEPARATE_ADDRESS);
    return added;
  }

  /** Adds a Service with port 80 and one endpoint. */
  IngressFixture service(String key, String address, String... annotations) {
    add(Service.class, key, "'spec': {'ports': [{'port': 80}]}", annotations);
    add(
            EndpointSlice.class,
            key,
            "'ports': [{'port': 8080}], 'endpoints': [{'addresses': ['%s']}]".formatted(address))
        .getMetadata()
        .setLabels(Map.of("kubernetes.io/service-name", Store.nameOf(key)));
    return this;
  }

  public IngressFixture secret(String key, String dataKey, String text) {
    add(
        Secret.class,
        key,
        "'data': {'%s': '%s'}"
            .formatted(
                dataKey,
                Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8))));
    return this;
  }

  /**
   * Adds an Ingress with one path, routed to the Service of the same name.
   *
   * @param rule host and path; a path that ends with {@code *} after a letter or digit is a prefix
   */
  public Ingress ingress(String key, String rule, String... annotations) {
    if (of(Service.class).stream().noneMatch(service -> Store.key(service).equals(key))) {
      service(key, "10.244.0.2");
    }
    int slash = rule.indexOf('/');
    boolean isPrefix = rule.matches(".*[a-z0-9/]\\*");
    String path = rule.substring(slash, rule.length() - (isPrefix ? 1 : 0));
    return add(
        Ingress.class,
        key,
        "'spec': {'rules': [{'host': '%s', 'http': {'paths': [{'path': '%s', 'pathType': '%s', 'backend': %s}]}}]}"
            .formatted(
                rule.substring(0, slash),
                path,
                isPrefix ? "Prefix" : "ImplementationSpecific",
                backend(Store.nameOf(key))),
        annotations);
  }

  static String backend(String service) {
    return "{'service': {'name': '%s', 'port': {'number': 80}}}".formatted(service);
  }

  <T> List<T> of(Class<T> type) {
    return objects.stream().filter(type::isInstance).map(type::cast).toList();
  }

  /** ConfigMaps are checked only once the test has added one. */
  public IngressClasses classes() {
    return of(ConfigMap.class).isEmpty()
        ? IngressClasses.of(of(IngressClass.class))
        : IngressClasses.of(of(IngressClass.class), NginxConfigMaps.of(of(ConfigMap.class)));
  }

  HostnameNamespaceOwners owners() {
    IngressClasses classes = classes();
    return HostnameNamespaceOwners.of(
        IngressHostReader.claims(IngressHostReader.served(of(Ingress.class), classes), classes));
  }

  public IngressPlan plan() {
    return IngressPlan.of(
        of(Ingress.class),
        new IngressPlan.Context(
            classes(),
            owners(),
            new BackendResolver(
                of(Service.class),
                of(EndpointSlice.class),
                BackendTlsRules.NONE,
                ClusterInternalDestinations.CLOSED),
            key ->
                new AuthSecrets.State.Loaded(
                    of(Secret.class).stream()
                        .filter(secret -> Store.key(secret).equals(key))
                        .findFirst())));
  }

  /** Returns the events of an Ingress, one per line. */
  String events(String key) {
    return plan().problems().getOrDefault(key, List.of()).stream()
        .map(problem -> problem.reason() + ": " + problem.message())
        .collect(Collectors.joining("\n"));
  }

  public RoutingDecision decide(String url, String client) {
    return decide(url, client, 0, Map.of());
  }

  /** Header names are in lower case. */
  RoutingDecision decide(String url, String client, int random, Map<String, String> headers) {
    String[] parts = url.split("://", 2);
    String target = parts[1].substring(parts[1].indexOf('/'));
    boolean https = parts[0].equals("https");
    RoutingRequestAttributes request =
        RoutingRequestAttributes.of(
                https,
                "GET",
                parts[1].substring(0, parts[1].indexOf('/')),
                target,
                name -> Optional.ofNullable(headers.get(name.toLowerCase(Locale.ROOT))))
            .withPeer(new OriginalClient(InetAddress.ofLiteral(client), https, 80));
    return RouteTable.of(plan().routes(), owners()).decide(request, target, random);
  }

  /** Returns the Service and the forwarded target, or the status and the location. */
  public String get(String url) {
    return get(url, "192.0.2.1");
  }

  String get(String url, String client) {
    String target = RoutingRequestAttributes.originForm(url);
    return switch (decide(url, client)) {
      case RoutingDecision.Forward to ->
          to.backend().name().replace(":80", " ")
              + to.changes().path().map(path -> path.applyToTarget(target)).orElse(target);
      case RoutingDecision.Redirect redirect -> redirect.status() + " " + redirect.location();
      case RoutingDecision.Reject refuse -> Integer.toString(refuse.status());
      case RoutingDecision.Authenticate first -> "authenticate";
      case RoutingDecision.Limit first -> "limit";
      case RoutingDecision.Preflight preflight -> "preflight";
    };
  }
}
