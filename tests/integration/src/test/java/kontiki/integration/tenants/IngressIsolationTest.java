package kontiki.integration.tenants;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.networking.v1.IngressClass;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.node.gateway.objects.AuthSecrets;
import kontiki.node.gateway.objects.BackendResolver;
import kontiki.node.gateway.objects.BackendTlsRules;
import kontiki.node.gateway.objects.ClusterInternalDestinations;
import kontiki.node.gateway.objects.IngressClasses;
import kontiki.node.gateway.objects.IngressHostReader;
import kontiki.node.gateway.objects.IngressPlan;
import kontiki.node.gateway.route.HostPattern;
import kontiki.node.gateway.route.HostnameNamespaceOwners;
import kontiki.node.gateway.route.RouteTable;
import kontiki.node.gateway.route.RoutingDecision;
import kontiki.node.gateway.route.RoutingRequestAttributes;
import kontiki.orchestrator.client.Store;

/** No Ingress, Service, EndpointSlice or Secret changes what another namespace's hosts serve. */
class IngressIsolationTest extends NamespaceIsolationProperty {
  private static final List<String> PATHS = List.of("/", "/app/x", "/admin", "/ADMIN", "/other");

  @Override
  String clusterObjects() {
    return """
    apiVersion: networking.k8s.io/v1
    kind: IngressClass
    metadata: {name: nginx, annotations: {ingressclass.kubernetes.io/is-default-class: "true"}}
    spec: {controller: kontiki.io/gateway}
    """;
  }

  @Override
  String examples(String namespace) {
    return """
    apiVersion: networking.k8s.io/v1
    kind: Ingress
    metadata:
      name: app
      annotations:
        @use-regex: "true"
        @rewrite-target: /$2
        @x-forwarded-prefix: /app
        @upstream-vhost: inner.example
        @proxy-body-size: 8m
        @proxy-read-timeout: "5"
        @backend-protocol: HTTPS
        @affinity: cookie
        @session-cookie-name: route
        @enable-cors: "true"
        @cors-allow-origin: https://*.example.com
        @cors-allow-headers: X-One
    spec:
      tls: [{hosts: [NS.example], secretName: tls}]
      rules:
      - host: NS.example
        http:
          paths:
          - {path: /app(/|$)(.*), pathType: ImplementationSpecific, backend: {service: {name: web, port: {number: 80}}}}
      - host: "*.NS.example"
        http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: alias, port: {number: 80}}}}]}
    ---
    apiVersion: networking.k8s.io/v1
    kind: Ingress
    metadata:
      name: admin
      annotations:
        @auth-type: basic
        @auth-secret: users
        @auth-realm: Admin
        @auth-url: http://web.NS.svc.cluster.local/auth
        @auth-signin: https://$host/start
        @auth-response-headers: X-User
        @denylist-source-range: 192.0.2.0/24
    spec:
      defaultBackend: {service: {name: web, port: {name: http}}}
      rules:
      - host: admin-NS.example
        http: {paths: [{path: /admin, pathType: Exact, backend: {service: {name: web, port: {name: http}}}}]}
    ---
    apiVersion: networking.k8s.io/v1
    kind: Ingress
    metadata: {name: rival}
    spec:
      tls: [{hosts: [bystander.example], secretName: rival}]
      rules:
      - host: bystander.example
        http: {paths: [{path: WIDE, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
      - http: {paths: [{path: WIDE, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
    ---
    apiVersion: v1
    kind: Service
    metadata: {name: web}
    spec: {clusterIP: None, ports: [{name: http, port: 80, appProtocol: http}]}
    ---
    apiVersion: v1
    kind: Service
    metadata: {name: alias}
    spec: {type: ExternalName, externalName: web.NS.svc.cluster.local, ports: [{port: 80}]}
    ---
    apiVersion: discovery.k8s.io/v1
    kind: EndpointSlice
    metadata: {name: web, labels: {kubernetes.io/service-name: web}}
    addressType: IPv4
    ports: [{name: http, port: 8080}]
    endpoints: [{addresses: [10.244.0.2], conditions: {ready: true}}]
    ---
    apiVersion: v1
    kind: Secret
    metadata: {name: users}
    stringData: {auth: "ann:$apr1$saltsalt$m.RA6XHqcGgsWvAX2Ry15/"}
    """
        .replace("WIDE", namespace.equals(TENANT) ? "/" : "/x")
        .replace("@", "nginx.ingress.kubernetes.io/")
        .replace("NS", namespace);
  }

  @Override
  int attempts() {
    return 120;
  }

  @Override
  List<String> words() {
    return Stream.concat(
            Stream.of(
                "*.example",
                "FQDN",
                "ExternalName",
                "kontiki.io/allowed-namespaces",
                "*",
                "bystander/users",
                "/(?!a)",
                "/a{1000}",
                "/\u1c80",
                "$9$uri"),
            Stream.of(
                    "app-root",
                    "permanent-redirect",
                    "server-snippet",
                    "canary",
                    "auth-secret-type",
                    "allowlist-source-range")
                .map(name -> "nginx.ingress.kubernetes.io/" + name))
        .toList();
  }

  @Override
  Object plan(Snapshot objects) {
    IngressClasses classes = IngressClasses.of(objects.of(IngressClass.class));
    List<Ingress> all = objects.of(Ingress.class);
    List<Ingress> served = IngressHostReader.served(all, classes);
    HostnameNamespaceOwners owners =
        HostnameNamespaceOwners.of(IngressHostReader.claims(served, classes));
    List<Secret> secrets = objects.of(Secret.class);
    IngressPlan plan =
        IngressPlan.of(
            all,
            new IngressPlan.Context(
                classes,
                owners,
                new BackendResolver(
                    objects.of(Service.class),
                    objects.of(EndpointSlice.class),
                    BackendTlsRules.NONE,
                    ClusterInternalDestinations.CLOSED),
                key ->
                    new AuthSecrets.State.Loaded(
                        secrets.stream().filter(one -> Store.key(one).equals(key)).findFirst())));
    assertThat(plan.problems().toString())
        .doesNotContain("failed to translate", BYSTANDER + "/app=", BYSTANDER + "/admin=");
    RouteTable table = RouteTable.of(plan.routes(), owners);
    decisions(table, TENANT);
    assertThat(decisions(table, BYSTANDER).toString()).doesNotContain(TENANT + "/");
    return List.of(
        decisions(table, BYSTANDER),
        IngressHostReader.certificates(served, owners)
            .get(new HostPattern(HostPattern.Kind.EXACT, BYSTANDER + ".example")));
  }

  private static List<Object> decisions(RouteTable table, String namespace) {
    List<Object> decisions = new ArrayList<>();
    for (String prefix : List.of("", "www.", "admin-")) {
      for (String path : PATHS) {
        RoutingDecision decision =
            table.decide(
                RoutingRequestAttributes.of(
                    true, "GET", prefix + namespace + ".example", path, name -> Optional.empty()),
                path,
                0);
        decisions.add(
            decision instanceof RoutingDecision.Authenticate first
                ? List.of(
                    first.access().basic().map(basic -> basic.users().keySet()),
                    first.access().external(),
                    first.next())
                : decision);
      }
    }
    return decisions;
  }
}
