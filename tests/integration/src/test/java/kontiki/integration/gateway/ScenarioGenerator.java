package kontiki.integration.gateway;

import static kontiki.integration.gateway.IngressScenario.NGINX;
import static kontiki.integration.gateway.IngressScenario.TRAEFIK;

import io.fabric8.kubernetes.api.model.networking.v1.HTTPIngressPath;
import io.fabric8.kubernetes.api.model.networking.v1.HTTPIngressPathBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.networking.v1.IngressBackend;
import io.fabric8.kubernetes.api.model.networking.v1.IngressBackendBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.IngressBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.IngressRuleBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.IngressSpec;
import io.fabric8.kubernetes.api.model.networking.v1.IngressTLS;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.integration.gateway.ProxyClient.Request;

/**
 * Generates scenarios in which the original's responses do not depend on chance.
 *
 * @param controller {@code nginx} or {@code traefik}
 */
record ScenarioGenerator(String controller, Random random) {
  private static final int REQUESTS = 16;
  private static final List<String> PATHS =
      List.of(
          "/",
          "/",
          "/a",
          "/a",
          "/a/",
          "/ab",
          "/a/b",
          "/A",
          "/b",
          "/a.b",
          "/b/secret",
          "/a/b/longer/than/a/host");
  private static final List<String> PATTERNS =
      List.of("/a(/|$)(.*)", "/(.*)", "/a/(.+)", "/[ab]", "/(a|b)/(.*)", "/a$", "/.*/b");
  private static final List<String> SEGMENTS = List.of("a", "a", "b", "ab", "A", "a.b", "secret");
  private static final List<String> ODD_SEGMENTS =
      List.of(
          "", "", ".", "..", "%2e%2E", "%61", "a%2Fb", "%2F", "a;x", "a%20b", "a%3Fb", "%2561",
          "%zz", "a%", "a%00", "%C3%A9", "%FF", "a+b", "a%5Cb", "a%23", "a%0A", "[a]");

  private static final String AUTH_URL =
      "auth-url=http://auth.NAMESPACE.svc.cluster.local/check?path=$escaped_request_uri&auth-response-headers=X-User";

  /** Two requests pass, and the next one a minute later. */
  private static final String RATE_LIMIT = "limit-rpm=1&limit-burst-multiplier=1";

  private static final List<String> CANARY_RULES =
      List.of(
          "canary-by-header=X-Canary",
          "canary-by-header=X-Canary&canary-by-header-value=yes",
          "canary-by-header=X-Canary&canary-by-header-pattern=^(ye|nev)",
          "canary-by-cookie=canary",
          "canary-by-cookie=canary",
          "canary-weight=0",
          "canary-weight=100",
          "canary-weight=100");
  private static final List<String> HEADERS =
      List.of(
          "authorization: Basic YW5uOnNlY3JldA==",
          "authorization: Basic YW5uOndyb25n",
          "origin: https://app.example.com",
          "origin: https://elsewhere.example",
          "access-control-request-method: PUT",
          "x-forwarded-for: 192.0.2.1",
          "x-forwarded-proto: https",
          "proxy: http://192.0.2.1",
          "x-extra: mine",
          "x-user: mine",
          "x-canary: always",
          "x-canary: never",
          "x-canary: yes",
          EchoPod.EARLY + ": yes");
  private static final List<String> COOKIES =
      List.of(
          "one=1",
          "list=a,b",
          "session=valid",
          "session=valid",
          "session=valid",
          "session=banned",
          "session=moved",
          "canary=always",
          "canary=never",
          "canary=other",
          "CANARY=always",
          "no-canary=always");

  /** Each entry is a set of annotations that belong together. */
  private static final Map<String, List<String>> ANNOTATIONS =
      Map.of(
          "nginx",
          List.of(
              "use-regex=true",
              "rewrite-target=/",
              "rewrite-target=/$2",
              "rewrite-target=/new/$1&x-forwarded-prefix=/old",
              "rewrite-target=/find?q=$1",
              "rewrite-target=https://new.example/$1",
              "x-forwarded-prefix=/old",
              "upstream-vhost=inner.example",
              "app-root=/b",
              "permanent-redirect=https://new.example/",
              "permanent-redirect=https://new.example/x&permanent-redirect-code=308",
              "temporal-redirect=https://new.example/y",
              "ssl-redirect=false",
              "force-ssl-redirect=true",
              "allowlist-source-range=192.0.2.0/24",
              "whitelist-source-range=127.0.0.0/8",
              "denylist-source-range=127.0.0.1",
              "auth-type=basic&auth-secret=users&auth-realm=Staff",
              "auth-type=basic&auth-secret=users&auth-realm=Staff",
              "proxy-body-size=1k",
              "proxy-body-size=0",
              "enable-cors=true",
              "enable-cors=true&cors-allow-origin=https://*.example.com&cors-allow-credentials=false",
              "configuration-snippet=proxy_set_header X-Extra one; add_header X-Added two;",
              "server-snippet=location ~* /secret { deny all; }",
              AUTH_URL,
              AUTH_URL + "&auth-method=POST&auth-always-set-cookie=true",
              AUTH_URL + "&auth-signin=https://login.example/start",
              AUTH_URL + "&auth-signin=https://login.example/?to=$host&auth-request-redirect=/back",
              "affinity=cookie",
              "affinity=cookie",
              "affinity=cookie&session-cookie-name=route&session-cookie-path=/&session-cookie-max-age=60&session-cookie-samesite=Lax",
              RATE_LIMIT,
              RATE_LIMIT,
              RATE_LIMIT + "&limit-whitelist=127.0.0.0/8"),
          "traefik",
          List.of(
              "router.entrypoints=websecure",
              "router.tls=true",
              "router.middlewares=office@file",
              "router.middlewares=office@file",
              "router.middlewares=office@file&router.priority=1000",
              "router.priority=1",
              "router.priority=1000",
              "router.pathmatcher=Path",
              "service.passhostheader=true"));

  IngressScenario generate(String name) {
    List<String> namespaces = IngressScenario.NAMESPACES.subList(0, oneIn(4) ? 2 : 1);
    List<String> hosts =
        oneIn(5) ? List.of("") : List.of("www.test", "www.test", "www.test", "*.test", "");
    List<Ingress> ingresses = new ArrayList<>();
    for (int left = 1 + random.nextInt(3); left > 0; left--) {
      ingresses.add(ingress(pick(namespaces), pick(hosts)));
    }
    List<Ingress> mains = List.copyOf(ingresses);
    // Traefik chooses by chance among several Ingresses without rules.
    for (int left = isNginx() ? 2 : 1; left > 0; left--) {
      if (oneIn(12)) {
        Ingress withoutRules = ingress(pick(namespaces), "");
        withoutRules.getSpec().setRules(List.of());
        withoutRules.getSpec().setDefaultBackend(backend());
        ingresses.add(random.nextInt(ingresses.size() + 1), withoutRules);
      }
    }
    for (String service : List.of("canary", "second")) {
      if (!isNginx() || !oneIn(3)) {
        break;
      }
      int age = oneIn(4) ? random.nextInt(ingresses.size()) : ingresses.size();
      ingresses.add(age, canary(pick(mains), pick(namespaces), service));
    }
    for (int i = 0; i < ingresses.size(); i++) {
      ingresses.get(i).getMetadata().setName(name + "-" + i);
      ingresses.get(i).getMetadata().setCreationTimestamp(Instant.ofEpochSecond(i).toString());
    }
    return new IngressScenario(ingresses, requests(ingresses));
  }

  private boolean isNginx() {
    return controller.equals("nginx");
  }

  private Ingress ingress(String namespace, String host) {
    Map<String, String> annotations = new TreeMap<>();
    for (int left = isNginx() ? random.nextInt(4) : random.nextInt(5) / 3; left > 0; left--) {
      annotate(annotations, pick(ANNOTATIONS.get(controller)).replace("NAMESPACE", namespace));
    }
    boolean hasPatterns =
        annotations.containsKey(NGINX + "use-regex")
            || annotations.containsKey(NGINX + "rewrite-target");
    IngressSpec spec = new IngressSpec();
    spec.setRules(
        List.of(
            new IngressRuleBuilder()
                .withHost(host.isEmpty() ? null : host)
                .withNewHttp()
                .withPaths(
                    Stream.generate(() -> path(hasPatterns)).limit(1 + random.nextInt(2)).toList())
                .endHttp()
                .build()));
    if (oneIn(8)) {
      String name = oneIn(4) ? "other.example" : host;
      spec.setTls(List.of(new IngressTLS(name.isEmpty() ? List.of() : List.of(name), null)));
    }
    // Traefik ignores the default backend of an Ingress that has rules.
    if (oneIn(isNginx() ? 8 : 16)) {
      spec.setDefaultBackend(backend());
    }
    switch (random.nextInt(12)) {
      case 0 -> annotations.put("kubernetes.io/ingress.class", controller);
      case 1 -> spec.setIngressClassName("other");
      default -> spec.setIngressClassName(controller);
    }
    return new IngressBuilder()
        .withNewMetadata()
        .withNamespace(namespace)
        .withAnnotations(annotations)
        .endMetadata()
        .withSpec(spec)
        .build();
  }

  private void annotate(Map<String, String> annotations, String pairs) {
    for (String pair : pairs.split("&", -1)) {
      String[] parts = pair.split("=", 2);
      annotations.put((isNginx() ? NGINX : TRAEFIK) + parts[0], parts[1]);
    }
  }

  /** Returns a copy of an Ingress with another Service, and sometimes with other changes. */
  private Ingress canary(Ingress main, String namespace, String service) {
    Ingress canary = new IngressBuilder(main).build();
    Map<String, String> annotations = canary.getMetadata().getAnnotations();
    if (oneIn(2)) {
      annotations.keySet().removeIf(key -> key.startsWith(NGINX));
      canary.getMetadata().setNamespace(namespace);
    }
    if (oneIn(6)) {
      annotate(annotations, pick(List.of("use-regex=true", "allowlist-source-range=192.0.2.0/24")));
    }
    annotate(annotations, "canary=true&" + pick(CANARY_RULES) + "&" + pick(CANARY_RULES));
    if (!oneIn(4)) {
      canary.getSpec().setDefaultBackend(null);
    }
    for (HTTPIngressPath path : IngressScenario.paths(canary)) {
      if (!oneIn(6)) {
        path.setBackend(backend(oneIn(15) ? "down" : service));
      }
      if (oneIn(10)) {
        path.setPath(pick(PATHS));
      } else if (oneIn(6) && PATHS.contains(path.getPath())) {
        path.setPathType(pathType());
      }
    }
    return canary;
  }

  private HTTPIngressPath path(boolean hasPatterns) {
    boolean isPattern = hasPatterns && oneIn(2);
    return new HTTPIngressPathBuilder()
        .withPath(pick(isPattern ? PATTERNS : PATHS))
        .withPathType(isPattern ? "ImplementationSpecific" : pathType())
        .withBackend(backend())
        .build();
  }

  private String pathType() {
    return pick(List.of("Prefix", "Prefix", "Exact", "ImplementationSpecific"));
  }

  private IngressBackend backend() {
    List<String> services = IngressScenario.SERVICES;
    return backend(oneIn(15) ? "down" : pick(services.subList(0, services.indexOf("canary"))));
  }

  private static IngressBackend backend(String service) {
    return new IngressBackendBuilder()
        .withNewService()
        .withName(service)
        .withNewPort("http", null)
        .endService()
        .build();
  }

  /** Some requests are repeated with other headers, and with the affinity cookie that they got. */
  private List<Request> requests(List<Ingress> ingresses) {
    List<String> paths =
        ingresses.stream()
            .flatMap(ingress -> IngressScenario.paths(ingress).stream())
            .map(path -> PATHS.contains(path.getPath()) ? path.getPath() : "/a")
            .toList();
    List<Request> requests = new ArrayList<>();
    while (requests.size() < REQUESTS) {
      String host = pick(List.of("www.test", "www.test", "www.test", "api.test", "a.b.test"));
      String target = target(oneIn(2) ? pick(paths) : "");
      requests.add(request(host, target, false));
      if (oneIn(3)) {
        requests.add(request(host, target, true));
      }
    }
    return requests;
  }

  private String target(String start) {
    StringBuilder target = new StringBuilder(start.equals("/") ? "" : start);
    for (int left = random.nextInt(start.isEmpty() ? 4 : 2); left > 0; left--) {
      target.append('/').append(pick(oneIn(6) ? ODD_SEGMENTS : SEGMENTS));
    }
    target.append(target.isEmpty() || oneIn(5) ? "/" : "");
    return target + pick(List.of("", "", "", "", "?x=1", "?x=%2F&y=a+b"));
  }

  private Request request(String host, String target, boolean returnsCookie) {
    Map<String, String> headers = new TreeMap<>();
    headers.put("host", pick(List.of(host, host, host + ":8080", host.toUpperCase(Locale.ROOT))));
    for (int left = random.nextInt(5); left > 0; left--) {
      String[] header = pick(HEADERS).split(": ", 2);
      headers.put(header[0], header[1]);
    }
    if (!oneIn(3)) {
      headers.put(
          "cookie",
          Stream.generate(() -> pick(COOKIES))
              .limit(1 + random.nextInt(3))
              .collect(Collectors.joining("; ")));
    }
    String method =
        oneIn(40)
            ? "TRACE"
            : pick(List.of("GET", "GET", "GET", "HEAD", "POST", "POST", "PUT", "OPTIONS"));
    // Only ingress-nginx has a default limit on the size of a body.
    int bodyBytes =
        isNginx() && oneIn(60) ? (1 << 20) + 1 : pick(List.of(0, 10, 1024, 1025, 40_000));
    return new Request(
        oneIn(2), method, target, headers, method.startsWith("P") ? bodyBytes : 0, returnsCookie);
  }

  private boolean oneIn(int cases) {
    return random.nextInt(cases) == 0;
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
