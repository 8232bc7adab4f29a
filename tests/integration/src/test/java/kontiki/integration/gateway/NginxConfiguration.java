package kontiki.integration.gateway;

import io.fabric8.kubernetes.api.model.networking.v1.HTTPIngressPath;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.networking.v1.IngressBackend;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes the servers that ingress-nginx 1.15 would give nginx with its default settings, for the
 * annotations of {@link IngressScenario}. Plain directives stand in for its Lua code and for
 * more_set_headers, in the order in which those run.
 */
final class NginxConfiguration {
  /**
   * @param service {@code absent} for the controller's own default backend
   */
  private record Location(String path, boolean isExact, Ingress ingress, String service) {
    Optional<String> rewrite() {
      return annotation(ingress, "rewrite-target").filter(target -> !target.equals(path));
    }

    boolean wantsRegex() {
      return rewrite().isPresent() || annotation(ingress, "use-regex").isPresent();
    }

    Location with(String otherPath, boolean exact) {
      return new Location(otherPath, exact, ingress, service);
    }
  }

  private NginxConfiguration() {}

  /** Returns whether nginx would accept the servers. If not, the admission webhook refuses them. */
  static boolean isValid(IngressScenario scenario) {
    return byHost(scenario).values().stream()
        .map(NginxConfiguration::locations)
        .allMatch(all ->
            all.stream().anyMatch(Location::wantsRegex)
                || all.stream().map(one -> one.isExact + one.path).distinct().count()
                    == all.size());
  }

  /** Returns a whole nginx.conf, whose files are relative to its directory. */
  static String of(
      List<IngressScenario> scenarios, Map<String, EchoPod> pods, int plainPort, int securePort) {
    String listen =
        "listen 127.0.0.1:%d; listen 127.0.0.1:%d ssl http2;\n".formatted(plainPort, securePort);
    StringBuilder text =
        new StringBuilder(
            """
            daemon off; master_process off; pid nginx.pid;
            events {}
            http {
            access_log off; client_body_temp_path body; proxy_temp_path proxy;
            fastcgi_temp_path fastcgi; uwsgi_temp_path uwsgi; scgi_temp_path scgi;
            server_names_hash_max_size 16384; server_names_hash_bucket_size 128;
            ssl_certificate tls.crt; ssl_certificate_key tls.key;
            port_in_redirect off; proxy_http_version 1.1; proxy_redirect off;
            map $request_uri $no_last_slash { ~^(?<rest>.*)/$ $rest; default $request_uri; }
            map $http_origin $listed_origin { "~*https://[a-z0-9-]+\\.example\\.com$" $http_origin; }
            map $request_method:$listed_origin $listed_preflight { ~^OPTIONS:. 1; }
            """);
    text.append("upstream absent { server 127.0.0.1:%d; }\n".formatted(plainPort));
    text.append("server { %s client_max_body_size 0; return 404; }\n".formatted(listen));
    pods.forEach((name, pod) ->
        text.append(
            "upstream %s { server 127.0.0.1:%d; }\n".formatted(name, pod.address().getPort())));
    for (IngressScenario scenario : scenarios) {
      byHost(scenario)
          .forEach((host, ingresses) ->
              text.append(
                  "server { " + listen + server(host, ingresses, hasTls(scenario, host)) + "}\n"));
    }
    return text.append("}\n").toString();
  }

  private static Map<String, List<Ingress>> byHost(IngressScenario scenario) {
    return scenario.served().stream()
        .collect(Collectors.groupingBy(ingress -> IngressScenario.rule(ingress).getHost()));
  }

  /** A host without a certificate uses that of its wildcard. */
  private static boolean hasTls(IngressScenario scenario, String host) {
    return scenario.served().stream()
        .flatMap(ingress -> ingress.getSpec().getTls().stream())
        .map(tls -> tls.getHosts().getFirst())
        .anyMatch(name -> name.equals(host) || name.startsWith("*"));
  }

  private static Optional<String> annotation(Ingress ingress, String name) {
    return Optional.ofNullable(
        ingress.getMetadata().getAnnotations().get(IngressScenario.NGINX + name));
  }

  /** Follows getBackendServers and updateServerLocations. ImplementationSpecific means Prefix. */
  private static List<Location> locations(List<Ingress> ingresses) {
    IngressBackend fallback = ingresses.getFirst().getSpec().getDefaultBackend();
    Location root =
        new Location(
            "/",
            false,
            ingresses.getFirst(),
            fallback == null ? "absent" : fallback.getService().getName());
    List<Location> all = new ArrayList<>(List.of(root));
    boolean hasRootRule = false;
    for (Ingress ingress : ingresses) {
      for (HTTPIngressPath path : IngressScenario.rule(ingress).getHttp().getPaths()) {
        Location next =
            new Location(
                path.getPath(),
                path.getPathType().equals("Exact"),
                ingress,
                path.getBackend().getService().getName());
        Optional<Location> earlier =
            all.stream().filter(one -> one.path.equals(next.path)).findFirst();
        if (earlier.isEmpty() || earlier.get().isExact != next.isExact) {
          all.add(next);
        } else if (next.path.equals("/") && !hasRootRule) {
          hasRootRule = true;
          all.set(0, next);
        }
      }
    }
    all.sort(
        Comparator.comparingInt((Location one) -> one.path.length())
            .thenComparing(Location::path)
            .reversed());
    return all.stream().flatMap(one -> expandPrefix(one, all)).toList();
  }

  private static Stream<Location> expandPrefix(Location one, List<Location> all) {
    if (one.path.equals("/") || one.isExact || one.wantsRegex()) {
      return Stream.of(one);
    }
    Location below = one.with(one.path.endsWith("/") ? one.path : one.path + "/", false);
    return all.stream().anyMatch(other -> other.isExact && other.path.equals(one.path))
        ? Stream.of(below)
        : Stream.of(below, one.with(one.path, true));
  }

  private static String server(String host, List<Ingress> ingresses, boolean hasTls) {
    StringBuilder text = new StringBuilder("server_name \"");
    text.append(
        host.startsWith("*") ? "~^[\\w-]+" + host.substring(1).replace(".", "\\.") + "$" : host);
    text.append("\";\n");
    ingresses.stream()
        .flatMap(ingress -> annotation(ingress, "server-snippet").stream())
        .findFirst()
        .ifPresent(text::append);
    List<Location> locations = locations(ingresses);
    boolean isRegex = locations.stream().anyMatch(Location::wantsRegex);
    for (Location one : locations) {
      annotation(one.ingress, "app-root")
          .ifPresent(root ->
              text.append("if ($uri = /) { return 302 $scheme://$http_host" + root + "; }\n"));
      text.append(
              "location %s%s\" {\n"
                  .formatted(isRegex ? "~* \"^" : one.isExact ? "= \"" : "\"", one.path))
          .append(access(one.ingress))
          .append(responses(one, hasTls))
          .append(proxy(one))
          .append("}\n");
    }
    return text.toString();
  }

  private static String directive(Ingress ingress, String annotation, String format) {
    return annotation(ingress, annotation).map(value -> format.replace("%s", value)).orElse("");
  }

  private static String access(Ingress ingress) {
    return directive(ingress, "denylist-source-range", "deny %s;\n")
        + annotation(ingress, "allowlist-source-range")
            .or(() -> annotation(ingress, "whitelist-source-range"))
            .map(cidr -> "allow " + cidr + "; deny all;\n")
            .orElse("")
        + directive(
            ingress,
            "auth-realm",
            "auth_basic %s; auth_basic_user_file users; proxy_set_header Authorization '';\n")
        + "client_max_body_size %s;\n"
            .formatted(annotation(ingress, "proxy-body-size").orElse("1m"));
  }

  /** Returns the directives that make nginx respond itself, in their order of precedence. */
  private static String responses(Location one, boolean hasTls) {
    Ingress ingress = one.ingress;
    String text = "";
    if (annotation(ingress, "cors-allow-origin").isPresent()) {
      text +=
          """
          add_header Access-Control-Allow-Origin $listed_origin always;
          if ($listed_preflight) { return 204; }
          """;
    } else if (annotation(ingress, "enable-cors").isPresent()) {
      text +=
          """
          add_header Access-Control-Allow-Origin * always;
          add_header Access-Control-Allow-Credentials true always;
          if ($request_method = OPTIONS) { return 204; }
          """;
    }
    text += directive(ingress, "temporal-redirect", "return 302 %s;\n");
    text +=
        directive(
            ingress,
            "permanent-redirect",
            "return " + annotation(ingress, "permanent-redirect-code").orElse("301") + " %s;\n");
    Optional<String> rewrite =
        one.rewrite().map(target -> "rewrite \"(?i)%s\" %s break;\n".formatted(one.path, target));
    boolean isRedirect = one.rewrite().filter(target -> target.startsWith("https:")).isPresent();
    text += isRedirect ? rewrite.orElseThrow() : "";
    if (annotation(ingress, "force-ssl-redirect").isPresent()
        || (hasTls && annotation(ingress, "ssl-redirect").isEmpty())) {
      text += "if ($scheme = http) { return 308 https://$host$no_last_slash; }\n";
    }
    text += one.service.equals("down") ? "return 503;\n" : "";
    return text + (isRedirect ? "" : rewrite.orElse(""));
  }

  private static String proxy(Location one) {
    return """
    proxy_set_header Host %s; proxy_set_header Proxy '';
    proxy_set_header X-Real-IP $remote_addr; proxy_set_header X-Forwarded-For $remote_addr;
    proxy_set_header X-Forwarded-Host $http_host; proxy_set_header X-Forwarded-Proto $scheme;
    proxy_pass http://%s;
    """
            .formatted(
                one.service.equals("absent")
                    ? "absent"
                    : annotation(one.ingress, "upstream-vhost").orElse("$http_host"),
                one.service.equals("down") ? "absent" : one.service)
        + (one.rewrite().isEmpty()
            ? ""
            : directive(
                one.ingress, "x-forwarded-prefix", "proxy_set_header X-Forwarded-Prefix %s;\n"))
        + directive(one.ingress, "configuration-snippet", "%s\n");
  }
}
