package kontiki.integration.gateway;

import static kontiki.integration.gateway.IngressScenario.annotation;

import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import kontiki.integration.gateway.NginxModel.Location;

/**
 * Writes the configuration that ingress-nginx 1.15 would give nginx with its default settings, for
 * the annotations of {@link ScenarioGenerator}. The resource balancer.lua stands in for its Lua
 * code, and add_header for more_set_headers.
 */
final class NginxConfiguration {
  static final String MODULES = "/usr/lib/nginx/modules/";

  private NginxConfiguration() {}

  /** Returns a whole nginx.conf, whose files are relative to its directory. */
  static String of(NginxModel model, Map<String, EchoPod> pods, int plainPort, int securePort) {
    String listen =
        "listen 127.0.0.1:%d; listen 127.0.0.1:%d ssl http2;\n".formatted(plainPort, securePort);
    StringBuilder text =
        new StringBuilder(
            """
            load_module %sndk_http_module.so; load_module %<sngx_http_lua_module.so;
            daemon off; master_process off; pid nginx.pid;
            events {}
            http {
            access_log off; client_body_temp_path body; proxy_temp_path proxy;
            fastcgi_temp_path fastcgi; uwsgi_temp_path uwsgi; scgi_temp_path scgi;
            ssl_certificate tls.crt; ssl_certificate_key tls.key;
            port_in_redirect off; proxy_http_version 1.1; proxy_redirect off;
            map $http_origin $listed_origin { "~*https://[a-z0-9-]+\\.example\\.com$" $http_origin; }
            map $request_method:$listed_origin $listed_preflight { ~^OPTIONS:. 1; }
            map $limit_req_status $limited { REJECTED yes; }
            map $upstream_http_got_service $session_cookie { ~. $affinity_cookie; }
            """
                .formatted(MODULES));
    text.append("upstream absent { server 127.0.0.1:%d; }\n".formatted(plainPort));
    pods.forEach((name, pod) ->
        text.append(
            "upstream %s { server 127.0.0.1:%d; }\n".formatted(name, pod.address().getPort())));
    text.append("init_by_lua_block { balancer = dofile('balancer.lua') {\n");
    model.upstreams.forEach(
        (name, upstream) -> text.append(pods.containsKey(name) ? upstream(name, upstream) : ""));
    text.append("} }\n");
    model.hosts().stream()
        .flatMap(host -> model.locations(host).stream())
        .map(Location::ingress)
        .filter(ingress -> annotation(ingress, "limit-rpm").isPresent())
        .map(NginxConfiguration::limitZone)
        .distinct()
        .forEach(text::append);
    // The first server is the default one.
    text.append("server { " + listen + server(model, "_") + "}\n");
    model.hosts().stream()
        .filter(host -> !host.equals("_"))
        .forEach(host -> text.append("server { " + listen + server(model, host) + "}\n"));
    return text
        + "server { "
        + listen
        + "server_name absent; client_max_body_size 0; return 404; }}";
  }

  /** Returns an entry of the table for balancer.lua. */
  private static String upstream(String name, NginxModel.Upstream upstream) {
    return "['%s'] = { %s policy = {%s}, %s },\n"
        .formatted(
            name,
            upstream.alternative.map(other -> "alternative = '" + other + "',").orElse(""),
            fields(upstream.creator, "canary-"),
            upstream
                .affinity
                .map(ingress ->
                    "cookie = {%s}, paths = {%s}"
                        .formatted(
                            fields(ingress, "session-cookie-"),
                            upstream.cookiePaths.stream()
                                .map(path -> "['" + path + "'] = true")
                                .collect(Collectors.joining(", "))))
                .orElse(""));
  }

  private static String fields(Ingress ingress, String start) {
    String prefix = IngressScenario.NGINX + start;
    return ingress.getMetadata().getAnnotations().entrySet().stream()
        .filter(entry -> entry.getKey().startsWith(prefix))
        .map(entry ->
            "%s = '%s'"
                .formatted(
                    entry.getKey().substring(prefix.length()).replace('-', '_'), entry.getValue()))
        .collect(Collectors.joining(", "));
  }

  private static String zone(Ingress ingress) {
    return ingress.getMetadata().getName().replace('-', '_');
  }

  private static String limitZone(Ingress ingress) {
    return """
    geo $exempt_%1$s { default 0; %2$s }
    map $exempt_%1$s $key_%1$s { 0 $binary_remote_addr; 1 ""; }
    limit_req_zone $key_%1$s zone=%1$s:32k rate=1r/m;
    """
        .formatted(zone(ingress), directive(ingress, "limit-whitelist", "%s 1;"));
  }

  private static String server(NginxModel model, String host) {
    StringBuilder text = new StringBuilder("server_name \"");
    text.append(
        host.startsWith("*") ? "~^[\\w-]+" + host.substring(1).replace(".", "\\.") + "$" : host);
    text.append("\";\n");
    model
        .ingresses(host)
        .flatMap(ingress -> annotation(ingress, "server-snippet").stream())
        .findFirst()
        .ifPresent(text::append);
    List<Location> locations = model.locations(host);
    boolean isRegex = locations.stream().anyMatch(Location::wantsRegex);
    for (int i = 0; i < locations.size(); i++) {
      Location one = locations.get(i);
      Ingress ingress = one.ingress();
      boolean redirectsToHttps =
          annotation(ingress, "force-ssl-redirect").isPresent()
              || (model.hasCertificate(host) && annotation(ingress, "ssl-redirect").isEmpty());
      text.append(
              directive(
                  ingress, "app-root", "if ($uri = /) { return 302 $scheme://$http_host%s; }\n"))
          .append(authLocations(ingress, i))
          .append(
              "location %s%s\" {\n"
                  .formatted(isRegex ? "~* \"^" : one.isExact() ? "= \"" : "\"", one.path()))
          .append(
              "set $upstream %s; set $affinity_cookie ''; rewrite_by_lua_block { balancer('%s', %s) }\n"
                  .formatted(one.upstream(), one.written(), redirectsToHttps))
          .append(access(ingress))
          .append(cors(ingress))
          .append(externalAuth(ingress, i))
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
        + directive(
            ingress,
            "limit-rpm",
            "limit_req zone=%s burst=1 nodelay; add_header %s $limited always;\n"
                .formatted(zone(ingress), ProxyClient.LIMITED))
        + "client_max_body_size %s;\n"
            .formatted(annotation(ingress, "proxy-body-size").orElse("1m"));
  }

  private static String cors(Ingress ingress) {
    if (annotation(ingress, "cors-allow-origin").isPresent()) {
      return """
      add_header Access-Control-Allow-Origin $listed_origin always;
      if ($listed_preflight) { return 204; }
      """;
    }
    return directive(
        ingress,
        "enable-cors",
        """
        add_header Access-Control-Allow-Origin * always;
        add_header Access-Control-Allow-Credentials true always;
        if ($request_method = OPTIONS) { return 204; }
        """);
  }

  private static String authLocations(Ingress ingress, int index) {
    Optional<String> url = annotation(ingress, "auth-url");
    if (url.isEmpty()) {
      return "";
    }
    String[] hostAndTarget = url.get().substring("http://".length()).split("/", 2);
    String text =
        """
        location = /_auth-%d { internal; client_max_body_size 0; proxy_pass_request_body off;
        proxy_set_header Content-Length ''; proxy_set_header X-Forwarded-Proto ''; %s
        proxy_set_header Host %s; proxy_set_header X-Sent-From nginx-ingress-controller;
        proxy_set_header X-Original-URL $scheme://$http_host$request_uri;
        proxy_set_header X-Original-Method $request_method;
        proxy_set_header X-Real-IP $remote_addr; proxy_set_header X-Forwarded-For $remote_addr;
        proxy_set_header X-Auth-Request-Redirect %s;
        proxy_pass http://%s-auth/%s; }
        """
            .formatted(
                index,
                directive(
                    ingress,
                    "auth-method",
                    "proxy_method %s; proxy_set_header X-Original-URI $request_uri;"
                        + " proxy_set_header X-Scheme $scheme;"),
                hostAndTarget[0],
                annotation(ingress, "auth-request-redirect").orElse("$request_uri"),
                ingress.getMetadata().getNamespace(),
                hostAndTarget[1]);
    return text
        + annotation(ingress, "auth-signin")
            .map(target ->
                "location @signin%d { add_header Set-Cookie $auth_cookie; %s return 302 %s%srd=$scheme://$http_host$escaped_request_uri; }\n"
                    .formatted(index, cors(ingress), target, target.contains("?") ? "&" : "?"))
            .orElse("");
  }

  private static String externalAuth(Ingress ingress, int index) {
    return directive(
            ingress,
            "auth-url",
            """
            auth_request /_auth-%d; auth_request_set $auth_cookie $upstream_http_set_cookie;
            add_header Set-Cookie $auth_cookie %s;
            auth_request_set $auth_user $upstream_http_x_user; proxy_set_header X-User $auth_user;
            set_by_lua_block $escaped_request_uri { return ngx.escape_uri(ngx.var.request_uri) }
            """
                .formatted(index, directive(ingress, "auth-always-set-cookie", "always")))
        + directive(ingress, "auth-signin", "error_page 401 = @signin" + index + ";\n");
  }

  private static String proxy(Location one) {
    Ingress ingress = one.ingress();
    String status = annotation(ingress, "permanent-redirect-code").orElse("301");
    return """
    add_header Set-Cookie $session_cookie always;
    proxy_set_header Host %s; proxy_set_header Proxy '';
    proxy_set_header X-Real-IP $remote_addr; proxy_set_header X-Forwarded-For $remote_addr;
    proxy_set_header X-Forwarded-Host $http_host; proxy_set_header X-Forwarded-Proto $scheme;
    """
            .formatted(
                one.upstream().equals(NginxModel.ABSENT)
                    ? "absent"
                    : annotation(ingress, "upstream-vhost").orElse("$http_host"))
        + directive(ingress, "configuration-snippet", "%s\n")
        + directive(ingress, "temporal-redirect", "return 302 %s;\n")
        + directive(ingress, "permanent-redirect", "return " + status + " %s;\n")
        + one.rewrite()
            .map(target ->
                "rewrite \"(?i)%s\" %s break;\n".formatted(one.path(), target)
                    + directive(
                        ingress, "x-forwarded-prefix", "proxy_set_header X-Forwarded-Prefix %s;\n"))
            .orElse("")
        + "proxy_pass http://$upstream;\n";
  }
}
