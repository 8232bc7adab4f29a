package kontiki.integration.gateway;

import io.fabric8.kubernetes.api.model.networking.v1.HTTPIngressPath;
import io.fabric8.kubernetes.api.model.networking.v1.HTTPIngressPathBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.networking.v1.IngressBackend;
import io.fabric8.kubernetes.api.model.networking.v1.IngressBackendBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.IngressBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.IngressRule;
import io.fabric8.kubernetes.api.model.networking.v1.IngressRuleBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.IngressSpec;
import io.fabric8.kubernetes.api.model.networking.v1.IngressTLS;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kontiki.node.gateway.objects.IngressClasses;

/**
 * Generated Ingresses, oldest first, and requests for them. Each scenario has its own DNS domain,
 * so one proxy can serve many.
 */
record IngressScenario(List<Ingress> ingresses, List<ProxyClient.Request> requests) {
  static final String NGINX = "nginx.ingress.kubernetes.io/";
  static final String TRAEFIK = "traefik.ingress.kubernetes.io/";

  /** The Services that have a pod. The Service {@code down} has none. */
  static final List<String> SERVICES = List.of("red", "green", "blue");

  static final String USERS = "ann:{PLAIN}secret\n";

  private static final int REQUESTS = 12;
  private static final List<String> PATHS =
      List.of("/", "/", "/a", "/a", "/a/", "/ab", "/a/b", "/A", "/b", "/a.b", "/b/secret");
  private static final List<String> PATTERNS =
      List.of("/a(/|$)(.*)", "/(.*)", "/a/(.+)", "/[ab]", "/(a|b)/(.*)", "/a$", "/.*/b");
  private static final List<String> SEGMENTS = List.of("a", "a", "b", "ab", "A", "a.b", "secret");
  private static final List<String> ODD_SEGMENTS =
      List.of(
          "", "", ".", "..", "%2e%2E", "%61", "a%2Fb", "%2F", "a;x", "a%20b", "a%3Fb", "%2561",
          "%zz", "a%", "a%00", "%C3%A9", "%FF", "a+b", "a%5Cb", "a%23", "a%0A", "[a]");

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
              "server-snippet=location ~* /secret { deny all; }"),
          "traefik",
          List.of(
              "router.entrypoints=websecure",
              "router.tls=true",
              "router.middlewares=office@file",
              "router.priority=1000",
              "router.pathmatcher=Path",
              "service.passhostheader=true"));

  /**
   * @param controller {@code nginx} or {@code traefik}
   */
  static IngressScenario generate(String controller, String name, Random random) {
    List<Ingress> ingresses =
        IntStream.range(0, 1 + random.nextInt(3))
            .mapToObj(index -> ingress(controller, name, index, random))
            .toList();
    return new IngressScenario(
        ingresses,
        Stream.generate(() -> request(controller, name, random)).limit(REQUESTS).toList());
  }

  private static Ingress ingress(String controller, String name, int index, Random random) {
    boolean isNginx = controller.equals("nginx");
    Map<String, String> annotations = new TreeMap<>();
    for (int left = isNginx ? random.nextInt(3) : random.nextInt(5) / 4; left > 0; left--) {
      for (String annotation : pick(random, ANNOTATIONS.get(controller)).split("&", -1)) {
        String[] parts = annotation.split("=", 2);
        annotations.put((isNginx ? NGINX : TRAEFIK) + parts[0], parts[1]);
      }
    }
    boolean hasPatterns =
        annotations.containsKey(NGINX + "use-regex")
            || annotations.containsKey(NGINX + "rewrite-target");
    String host = (random.nextInt(6) == 0 ? "*." : "www.") + name + ".test";
    IngressSpec spec = new IngressSpec();
    spec.setRules(
        List.of(
            new IngressRuleBuilder()
                .withHost(host)
                .withNewHttp()
                .withPaths(
                    Stream.generate(() -> path(hasPatterns, random))
                        .limit(1 + random.nextInt(2))
                        .toList())
                .endHttp()
                .build()));
    if (random.nextInt(8) == 0) {
      spec.setTls(List.of(new IngressTLS(List.of(host), null)));
    }
    // Traefik has one default backend for all hosts, which would join the scenarios.
    if (isNginx && random.nextInt(8) == 0) {
      spec.setDefaultBackend(backend(random));
    }
    switch (random.nextInt(12)) {
      case 0 -> annotations.put("kubernetes.io/ingress.class", controller);
      case 1 -> spec.setIngressClassName("other");
      default -> spec.setIngressClassName(controller);
    }
    return new IngressBuilder()
        .withNewMetadata()
        .withNamespace(isNginx ? name : "default")
        .withName(name + "-" + index)
        .withCreationTimestamp(Instant.ofEpochSecond(index).toString())
        .withAnnotations(annotations)
        .endMetadata()
        .withSpec(spec)
        .build();
  }

  private static HTTPIngressPath path(boolean hasPatterns, Random random) {
    boolean isPattern = hasPatterns && random.nextBoolean();
    return new HTTPIngressPathBuilder()
        .withPath(pick(random, isPattern ? PATTERNS : PATHS))
        .withPathType(
            isPattern
                ? "ImplementationSpecific"
                : pick(random, List.of("Prefix", "Prefix", "Exact", "ImplementationSpecific")))
        .withBackend(backend(random))
        .build();
  }

  private static IngressBackend backend(Random random) {
    return new IngressBackendBuilder()
        .withNewService()
        .withName(random.nextInt(15) == 0 ? "down" : pick(random, SERVICES))
        .withNewPort("http", null)
        .endService()
        .build();
  }

  private static ProxyClient.Request request(String controller, String name, Random random) {
    StringBuilder target = new StringBuilder();
    for (int left = random.nextInt(4); left > 0; left--) {
      target.append('/').append(pick(random, random.nextInt(6) == 0 ? ODD_SEGMENTS : SEGMENTS));
    }
    target.append(target.isEmpty() || random.nextInt(5) == 0 ? "/" : "");
    target.append(pick(random, List.of("", "", "", "", "?x=1", "?x=%2F&y=a+b")));
    String host = pick(random, List.of("www", "www", "www", "www", "www", "api", "a.b"));
    host += "." + name + ".test";
    Map<String, String> headers = new TreeMap<>();
    headers.put(
        "host", pick(random, List.of(host, host, host + ":8080", host.toUpperCase(Locale.ROOT))));
    for (int left = random.nextInt(4); left > 0; left--) {
      String[] header =
          pick(
                  random,
                  List.of(
                      "authorization: Basic YW5uOnNlY3JldA==",
                      "authorization: Basic YW5uOndyb25n",
                      "cookie: one=1; two=2",
                      "origin: https://app.example.com",
                      "origin: https://elsewhere.example",
                      "access-control-request-method: PUT",
                      "x-forwarded-for: 192.0.2.1",
                      "x-forwarded-proto: https",
                      "proxy: http://192.0.2.1",
                      "x-extra: mine",
                      EchoPod.EARLY + ": yes"))
              .split(": ", 2);
      headers.put(header[0], header[1]);
    }
    String method =
        random.nextInt(40) == 0
            ? "TRACE"
            : pick(random, List.of("GET", "GET", "GET", "HEAD", "POST", "POST", "PUT", "OPTIONS"));
    // Only ingress-nginx has a default limit on the size of a body.
    int bodyBytes =
        controller.equals("nginx") && random.nextInt(60) == 0
            ? (1 << 20) + 1
            : pick(random, List.of(0, 10, 1024, 1025, 40_000));
    return new ProxyClient.Request(
        random.nextBoolean(),
        method,
        target.toString(),
        headers,
        method.startsWith("P") ? bodyBytes : 0);
  }

  private static <T> T pick(Random random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Returns the Ingresses that are not of a third controller's class. */
  List<Ingress> served() {
    return ingresses.stream()
        .filter(ingress -> !IngressClasses.className(ingress).orElseThrow().equals("other"))
        .toList();
  }

  static IngressRule rule(Ingress ingress) {
    return ingress.getSpec().getRules().getFirst();
  }

  String describe() {
    StringBuilder text = new StringBuilder();
    for (Ingress ingress : served()) {
      text.append("  ").append(rule(ingress).getHost());
      for (HTTPIngressPath path : rule(ingress).getHttp().getPaths()) {
        text.append(
            " [%s %s %s]"
                .formatted(
                    path.getPathType(), path.getPath(), path.getBackend().getService().getName()));
      }
      IngressBackend fallback = ingress.getSpec().getDefaultBackend();
      text.append(fallback == null ? "" : " default " + fallback.getService().getName())
          .append(ingress.getSpec().getTls().isEmpty() ? " " : " tls ")
          .append(ingress.getMetadata().getAnnotations())
          .append('\n');
    }
    return text.toString().replace(NGINX, "").replace(TRAEFIK, "");
  }
}
