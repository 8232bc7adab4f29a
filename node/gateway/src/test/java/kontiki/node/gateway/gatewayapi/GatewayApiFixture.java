package kontiki.node.gateway.gatewayapi;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.BackendTLSPolicy;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.GRPCRoute;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.Gateway;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.GatewayClass;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.GatewayStatus;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.HTTPRoute;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.HTTPRouteStatus;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.PolicyStatus;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.ReferenceGrant;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import kontiki.node.gateway.objects.AuthSecrets;
import kontiki.node.gateway.objects.BackendResolver;
import kontiki.node.gateway.objects.ClusterInternalDestinations;
import kontiki.node.gateway.objects.IngressClasses;
import kontiki.node.gateway.objects.IngressFixture;
import kontiki.node.gateway.objects.IngressHostReader;
import kontiki.node.gateway.objects.IngressPlan;
import kontiki.node.gateway.route.HostPattern;
import kontiki.node.gateway.route.IngressRequestRouter;
import kontiki.node.gateway.route.RoutingDecision;
import kontiki.node.gateway.route.RoutingRequestAttributes;
import kontiki.node.gateway.route.TlsHandshakeInfo;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.Store;

/** Holds Gateway API objects in creation order and translates them. JSON uses ' for ". */
final class GatewayApiFixture {
  static final String HTTP = "{'name': 'http', 'port': 80, 'protocol': 'HTTP'}";
  static final String TO_WEB = "'backendRefs': [{'name': 'web', 'port': 80}]";

  final Map<String, String> caCertificates = new HashMap<>();
  final Map<String, List<String>> dedicatedAddresses = new HashMap<>();
  boolean assignsAddresses;
  HostClaimHistory history = HostClaimHistory.NONE;

  private final List<HasMetadata> objects = new ArrayList<>();

  GatewayApiFixture() {
    add(GatewayClass.class, "/kontiki", "'controllerName': 'kontiki.io/gateway'");
    add(Namespace.class, "/shop", "").getMetadata().setLabels(Map.of("open", "yes"));
    for (String name : List.of("default/web", "default/next", "shop/web")) {
      add(Service.class, name, "'ports': [{'port': 80}]");
      objects.add(
          read(
              EndpointSlice.class,
              """
              {'metadata': {'namespace': '%s', 'name': 's', 'labels': {'kubernetes.io/service-name': '%s'}},
                'addressType': 'IPv4', 'ports': [{'port': 8080}], 'endpoints': [{'addresses': ['10.244.0.2']}]}
              """
                  .formatted(Store.namespaceOf(name), Store.nameOf(name))));
    }
  }

  private static <T> T read(Class<T> type, String json) {
    return Json.read(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8), type);
  }

  /** Adds an object, whose key is also its UID. */
  <T extends HasMetadata> T add(Class<T> type, String key, String spec) {
    String[] parts = key.split("/", 2);
    T object =
        read(
            type,
            "{'metadata': {'namespace': '%s', 'name': '%s', 'uid': '%s', 'creationTimestamp': '%s'}, 'spec': {%s}}"
                .formatted(
                    parts[0], parts[1], key, Instant.EPOCH.plusSeconds(objects.size()), spec));
    objects.add(object);
    return object;
  }

  Gateway gateway(String key, String listeners) {
    return gateway(key, listeners, "");
  }

  Gateway gateway(String key, String listeners, String more) {
    return add(
        Gateway.class,
        key,
        "%s 'gatewayClassName': 'kontiki', 'listeners': [%s]"
            .formatted(more.isEmpty() ? "" : more + ",", listeners));
  }

  HTTPRoute route(String key, String gateway, String spec) {
    return add(
        HTTPRoute.class,
        key,
        "'parentRefs': [{'namespace': '%s', 'name': '%s'}], %s"
            .formatted(Store.namespaceOf(gateway), Store.nameOf(gateway), spec));
  }

  /** Adds an Ingress for the Service {@code web}, with the Secret {@code ingress}. */
  Ingress ingress(String key, String host, String path) {
    return add(
        Ingress.class,
        key,
        """
        'tls': [{'hosts': ['%s'], 'secretName': 'ingress'}], 'rules': [{'host': '%1$s', 'http': {'paths': [
          {'path': '%s', 'pathType': 'Prefix', 'backend': {'service': {'name': 'web', 'port': {'number': 80}}}}]}}]
        """
            .formatted(host, path));
  }

  static String https(String name, String hostname) {
    return "{'name': '%s', 'port': 443, 'protocol': 'HTTPS', %s 'tls': {'certificateRefs': [{'name': 'tls'}]}}"
        .formatted(name, hostname.isEmpty() ? "" : "'hostname': '" + hostname + "',");
  }

  private <T> List<T> all(Class<T> type) {
    return objects.stream().filter(type::isInstance).map(type::cast).toList();
  }

  Result translate() {
    GatewayApiTranslator translator =
        new GatewayApiTranslator(
            new GatewayApiSnapshot(
                all(GatewayClass.class),
                all(Gateway.class),
                all(HTTPRoute.class),
                all(GRPCRoute.class),
                all(ReferenceGrant.class),
                all(Namespace.class),
                all(BackendTLSPolicy.class)),
            new TranslationContext(
                new GatewayApiTranslator.AddressConfig(
                    80, 443, List.of("10.200.0.11"), assignsAddresses),
                name ->
                    name.endsWith("/tls")
                        ? new TlsSecretState(true, Optional.empty())
                        : new TlsSecretState(false, Optional.of("no " + name)),
                caCertificates,
                dedicatedAddresses,
                "2026-01-01T00:00:00Z"));
    BackendResolver backends =
        new BackendResolver(
            all(Service.class),
            all(EndpointSlice.class),
            translator.tlsRules(),
            ClusterInternalDestinations.CLOSED);
    List<Ingress> ingresses = all(Ingress.class);
    IngressClasses classes = new IngressFixture().classes();
    TranslationResult translation =
        translator.translate(backends, IngressHostReader.claims(ingresses, classes), history);
    history = translation.history();
    IngressPlan.Context context =
        new IngressPlan.Context(
            classes, translation.owners(), backends, key -> new AuthSecrets.State.Loading());
    return new Result(
        translation,
        translation.shared().router(IngressPlan.of(ingresses, context).routes()),
        IngressHostReader.certificates(ingresses, translation.owners()));
  }

  static RoutingDecision decide(
      IngressRequestRouter router, boolean secure, String method, String host, String target) {
    return router.decide(
        RoutingRequestAttributes.of(secure, method, host, target, name -> Optional.empty()),
        target,
        0);
  }

  /** Returns the backend, the location or the status. */
  static String outcome(RoutingDecision decision) {
    return switch (decision) {
      case RoutingDecision.Forward forward -> forward.backend().name();
      case RoutingDecision.Redirect redirect -> redirect.location();
      case RoutingDecision.Reject refuse -> String.valueOf(refuse.status());
      default -> decision.getClass().getSimpleName();
    };
  }

  /** Formats each condition as {@code Accepted=True/Accepted}, with its message if it has one. */
  private static String text(List<Condition> conditions) {
    return conditions.stream()
        .map(one ->
            "%s=%s/%s %s"
                .formatted(one.getType(), one.getStatus(), one.getReason(), one.getMessage()))
        .collect(Collectors.joining("\n"));
  }

  record Result(
      TranslationResult translation,
      IngressRequestRouter router,
      Map<HostPattern, String> ingressSecrets) {
    RoutingDecision decide(String host, String target) {
      return GatewayApiFixture.decide(router, false, "GET", host, target);
    }

    String get(String host, String target) {
      return outcome(decide(host, target));
    }

    /** Returns the outcome for a client that completed the handshake for {@code serverName}. */
    String getSecure(String serverName, String host, String target) {
      String cas =
          translation
              .shared()
              .tlsSettings(serverName, ingressSecrets)
              .map(settings -> settings.clients().requiredCas())
              .orElse("");
      return outcome(
          GatewayApiFixture.decide(
              router.forHandshake(new TlsHandshakeInfo(serverName, cas)),
              true,
              "GET",
              host,
              target));
    }

    String ingressSecret(String serverName) {
      return translation.shared().ingressSecret(serverName, ingressSecrets).orElse("none");
    }

    /**
     * Returns the Secret and the client CAs of the listener that controls the handshake, or "none".
     */
    String handshake(String serverName) {
      return translation
          .shared()
          .tlsSettings(serverName, ingressSecrets)
          .map(settings -> (settings.secret() + " " + settings.clients().requiredCas()).strip())
          .orElse("none");
    }

    <T> T status(String key, Class<T> type) {
      return translation.statuses().stream()
          .filter(one ->
              key.equals(one.object().getMetadata().getUid()) && type.isInstance(one.desired()))
          .map(one -> type.cast(one.desired()))
          .findFirst()
          .orElseThrow();
    }

    String gateway(String key) {
      return text(status(key, GatewayStatus.class).getConditions());
    }

    String listener(String key, int index) {
      return text(status(key, GatewayStatus.class).getListeners().get(index).getConditions());
    }

    String route(String key) {
      return text(status(key, HTTPRouteStatus.class).getParents().getFirst().getConditions());
    }

    String policy(String key) {
      return text(status(key, PolicyStatus.class).getAncestors().getFirst().getConditions());
    }

    List<String> addresses(String key) {
      return status(key, GatewayStatus.class).getAddresses().stream()
          .map(one -> one.getValue())
          .toList();
    }
  }
}
