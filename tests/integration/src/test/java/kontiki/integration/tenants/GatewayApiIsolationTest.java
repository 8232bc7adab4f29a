package kontiki.integration.tenants;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.BackendTLSPolicy;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.GRPCRoute;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.Gateway;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.GatewayClass;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.HTTPRoute;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.ReferenceGrant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import kontiki.node.gateway.gatewayapi.GatewayApiSnapshot;
import kontiki.node.gateway.gatewayapi.GatewayApiTranslator;
import kontiki.node.gateway.gatewayapi.HostClaimHistory;
import kontiki.node.gateway.gatewayapi.ListenerGroup;
import kontiki.node.gateway.gatewayapi.TlsSecretState;
import kontiki.node.gateway.gatewayapi.TranslationContext;
import kontiki.node.gateway.gatewayapi.TranslationResult;
import kontiki.node.gateway.objects.BackendResolver;
import kontiki.node.gateway.objects.ClusterInternalDestinations;
import kontiki.node.gateway.route.IngressRequestRouter;
import kontiki.node.gateway.route.RoutingRequestAttributes;
import kontiki.node.gateway.route.TlsHandshakeInfo;
import kontiki.orchestrator.client.Json;
import org.junit.jupiter.api.Tag;

/**
 * The tenant has its own Gateway, and may attach routes to one of the bystander's listeners. The
 * CRDs validate only the lengths of the outermost lists, so they accept many objects that the
 * published CRDs reject.
 */
@Tag("long")
class GatewayApiIsolationTest extends NamespaceIsolationProperty {
  private static final String GROUP = "gateway.networking.k8s.io";
  private static final List<String> HOSTS =
      List.of("bystander.test", "secure.bystander.test", "a.apps.bystander.test");

  private static String crd(String kind, String plural, String scope, Map<String, Integer> lists) {
    return """
    {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition,
     metadata: {name: %s.%s, annotations: {api-approved.kubernetes.io: "unapproved, for a test"}},
     spec: {group: %2$s, scope: %s, names: {plural: %1$s, kind: %s},
      versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, properties: {
       spec: {type: object, x-kubernetes-preserve-unknown-fields: true, properties: {%s}}}}}}]}}
    ---
    """
        .formatted(
            plural,
            GROUP,
            scope,
            kind,
            lists.entrySet().stream()
                .map(list ->
                    "%s: {type: array, maxItems: %d, items: {x-kubernetes-preserve-unknown-fields: true}}"
                        .formatted(list.getKey(), list.getValue()))
                .collect(Collectors.joining(", ")));
  }

  @Override
  String clusterObjects() {
    Map<String, Integer> ofRoutes = Map.of("parentRefs", 32, "hostnames", 16, "rules", 16);
    return crd("GatewayClass", "gatewayclasses", "Cluster", Map.of())
        + crd("Gateway", "gateways", "Namespaced", Map.of("listeners", 64))
        + crd("HTTPRoute", "httproutes", "Namespaced", ofRoutes)
        + crd("GRPCRoute", "grpcroutes", "Namespaced", ofRoutes)
        + crd("ReferenceGrant", "referencegrants", "Namespaced", Map.of())
        + crd("BackendTLSPolicy", "backendtlspolicies", "Namespaced", Map.of())
        + "{apiVersion: %s/v1, kind: GatewayClass, metadata: {name: kontiki}, spec: {controllerName: kontiki.io/gateway}}"
            .formatted(GROUP);
  }

  @Override
  String examples(String namespace) {
    return """
    {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {clusterIP: None, ports: [{port: 80}]}}
    ---
    apiVersion: GROUP/v1
    kind: Gateway
    metadata: {name: main}
    spec:
      gatewayClassName: kontiki
      tls: {frontend: {default: {validation: {mode: AllowValidOnly, caCertificateRefs: [{kind: ConfigMap, name: ca, namespace: OWN}]}}}}
      listeners:
      - {name: http, protocol: HTTP, port: 80, hostname: OWN.test}
      - {name: apps, protocol: HTTP, port: 80, hostname: "*.apps.OWN.test"}
      - name: https
        protocol: HTTPS
        port: 443
        hostname: secure.OWN.test
        tls: {mode: Terminate, certificateRefs: [{name: tls, namespace: OWN}]}
        allowedRoutes:
          kinds: [{kind: HTTPRoute}]
          namespaces: {from: Same, selector: {matchExpressions: [{key: a, operator: In, values: [b]}]}}
    ---
    apiVersion: GROUP/v1
    kind: Gateway
    metadata: {name: open}
    spec:
      gatewayClassName: kontiki
      listeners: [{name: http, protocol: HTTP, port: 80, allowedRoutes: {namespaces: {from: All}}}]
    ---
    apiVersion: GROUP/v1
    kind: HTTPRoute
    metadata: {name: web}
    spec:
      parentRefs: [{name: main, namespace: OWN}, {name: open}, {name: open, namespace: bystander}]
      hostnames: [OWN.test, "*.OWN.test", a.apps.bystander.test]
      rules:
      - matches:
        - path: {type: RegularExpression, value: "/v[0-9]+/.*"}
          headers: [{type: RegularExpression, name: a, value: "b+"}]
        timeouts: {request: 2s}
        backendRefs: [{name: web, namespace: OWN, port: 80, weight: 1}]
      - matches: [{path: {type: PathPrefix, value: /OWN}}]
        filters:
        - {type: ResponseHeaderModifier, responseHeaderModifier: {set: [{name: a, value: b}]}}
        - {type: CORS, cors: {allowOrigins: ["https://*.test"], allowMethods: [GET]}}
        - {type: RequestRedirect, requestRedirect: {hostname: OWN.example, path: {type: ReplacePrefixMatch, replacePrefixMatch: /new}}}
      - backendRefs: [{name: web, port: 80}]
    ---
    apiVersion: GROUP/v1
    kind: GRPCRoute
    metadata: {name: calls}
    spec:
      parentRefs: [{name: main, sectionName: http}]
      rules: [{matches: [{method: {type: Exact, service: s, method: m}}], backendRefs: [{name: web, port: 80}]}]
    ---
    apiVersion: GROUP/v1
    kind: BackendTLSPolicy
    metadata: {name: web}
    spec:
      targetRefs: [{group: "", kind: Service, name: web}]
      validation: {hostname: OWN.test, caCertificateRefs: [{kind: ConfigMap, name: ca}]}
    ---
    apiVersion: GROUP/v1
    kind: ReferenceGrant
    metadata: {name: grant}
    spec: {from: [{group: GROUP, kind: HTTPRoute, namespace: nobody}], to: [{group: "", kind: Service}]}
    """
        .replace("GROUP", GROUP)
        .replace("OWN", namespace);
  }

  @Override
  List<String> words() {
    return List.of(
        "*.test",
        "a.apps.bystander.test",
        "Selector",
        "ExtensionRef",
        "URLRewrite",
        "Exact",
        "TCP",
        "/((a{1000}){1000}){100}");
  }

  @Override
  int attempts() {
    return 400;
  }

  /** An informer skips an object that does not fit its model. */
  private static <T> List<T> decodable(Snapshot objects, Class<T> model) {
    List<T> decoded = new ArrayList<>();
    for (var object : objects.ofKind(model.getSimpleName())) {
      try {
        decoded.addAll(new Snapshot(List.of(object)).of(model));
      } catch (IllegalArgumentException wrongType) {
        assertThat(object.stringAt("metadata", "namespace")).isEqualTo(TENANT);
      }
    }
    return decoded;
  }

  @Override
  Object plan(Snapshot objects) {
    GatewayApiTranslator translator =
        new GatewayApiTranslator(
            new GatewayApiSnapshot(
                objects.of(GatewayClass.class),
                decodable(objects, Gateway.class),
                decodable(objects, HTTPRoute.class),
                decodable(objects, GRPCRoute.class),
                decodable(objects, ReferenceGrant.class),
                List.of(),
                decodable(objects, BackendTLSPolicy.class)),
            new TranslationContext(
                new GatewayApiTranslator.AddressConfig(80, 443, List.of("10.200.0.11"), true),
                name -> new TlsSecretState(true, Optional.empty()),
                Map.of("bystander/ca", "bystander's CA", "tenant/ca", "tenant's CA"),
                Map.of(),
                "2026-01-03T00:00:00Z"));
    BackendResolver backends =
        new BackendResolver(
            objects.of(Service.class),
            List.of(),
            translator.tlsRules(),
            ClusterInternalDestinations.CLOSED);
    TranslationResult translation =
        translator.translate(backends, List.of(), HostClaimHistory.NONE);
    List<Object> result = new ArrayList<>();
    for (TranslationResult.Status status : translation.statuses()) {
      if (BYSTANDER.equals(status.object().getMetadata().getNamespace())) {
        // The tenant's routes are counted in the status of the open listener.
        result.add(Json.text(status.desired()).replaceAll("\"attachedRoutes\":\\d+", ""));
      }
    }
    ListenerGroup network = translation.shared();
    IngressRequestRouter router = network.router(List.of());
    for (String host : HOSTS) {
      result.add(network.tlsSettings(host, Map.of()).filter(settings -> host.startsWith("secure")));
      for (String path : List.of("/", "/tenant", "/bystander")) {
        result.add(
            router.decide(
                RoutingRequestAttributes.of(false, "GET", host, path, name -> Optional.empty()),
                path,
                0));
      }
    }
    for (String cas : List.of("", "tenant's CA", "bystander's CA")) {
      RoutingRequestAttributes request =
          RoutingRequestAttributes.of(
              true, "GET", "secure.bystander.test", "/tenant", name -> Optional.empty());
      result.add(router.forHandshake(new TlsHandshakeInfo("", cas)).decide(request, "/tenant", 0));
    }
    return result;
  }
}
