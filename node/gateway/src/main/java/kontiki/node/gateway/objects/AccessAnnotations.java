package kontiki.node.gateway.objects;

import static kontiki.node.gateway.objects.NginxAnnotationReader.list;
import static kontiki.node.gateway.objects.NginxAnnotationReader.oneOf;
import static kontiki.node.gateway.objects.NginxAnnotationReader.require;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.node.gateway.route.CidrLists;
import kontiki.node.gateway.route.HeaderTemplate;
import kontiki.node.gateway.route.HostPattern;
import kontiki.node.gateway.route.HttpModifiers.Operation;
import kontiki.node.gateway.route.HttpSyntax;
import kontiki.node.gateway.route.RouteAccessRestrictions;
import kontiki.node.gateway.route.RouteAccessRestrictions.ExternalAuth.Dialect;
import kontiki.node.gateway.route.RouteBackend;
import kontiki.node.gateway.route.UrlTemplate;
import kontiki.orchestrator.api.value.Cidr;
import kontiki.orchestrator.api.value.Names;

/**
 * Reads the source range and authentication annotations of an Ingress that serves these hosts.
 *
 * @param isNginx whether the defaults of ingress-nginx apply
 */
record AccessAnnotations(
    String namespace,
    Set<HostPattern> hosts,
    boolean isNginx,
    NginxAnnotationReader annotations,
    IngressProblemCollector problems) {
  static final int MAX_RANGES = 1_000;
  static final int MAX_HEADERS = 64;
  static final int MAX_REALM_LENGTH = 256;

  private static final Pattern URL =
      Pattern.compile(
          "(?i)(https?|\\$scheme|\\$pass_access_scheme)://(\\[[0-9a-f:.]+]|[^/?:]+)(?::([0-9]{1,5}))?([/?][^#]*)?");
  private static final Pattern OWN_HOST =
      Pattern.compile("\\$\\{?(host|http_host|best_http_host|server_name)}?");

  /**
   * @param isUrlFromClass whether the auth-url comes from the IngressClass
   */
  RouteAccessRestrictions read(
      BasicAuthUserReader files, BackendResolver backends, boolean isUrlFromClass) {
    annotations.strict("satisfy", text -> oneOf(text, "all"));
    Optional<List<Cidr>> allowlist = allowed("allowlist-source-range");
    Optional<List<Cidr>> whitelist = allowed("whitelist-source-range");
    if (allowlist.isPresent() && whitelist.isPresent() && !allowlist.equals(whitelist)) {
      problems.block("allowlist-source-range and whitelist-source-range differ. Keep one of them");
    }
    return new RouteAccessRestrictions(
        allowlist.or(() -> whitelist).orElse(List.of()),
        annotations.strict("denylist-source-range", AccessAnnotations::ranges).orElse(List.of()),
        basic(files),
        external(backends, isUrlFromClass));
  }

  static List<Cidr> ranges(String text) {
    return list(text, MAX_RANGES, CidrLists::parseEntry);
  }

  private Optional<List<Cidr>> allowed(String name) {
    Optional<List<Cidr>> ranges = annotations.allowed(name, MAX_RANGES, CidrLists::parseEntry);
    if (ranges.filter(List::isEmpty).isPresent()) {
      problems.block(
          "the annotation %s names no address; write 0.0.0.0/0,::/0 to allow all".formatted(name));
    }
    return ranges;
  }

  private Optional<RouteAccessRestrictions.BasicAuth> basic(BasicAuthUserReader files) {
    if (annotations.has("auth-type") != annotations.has("auth-secret")) {
      problems.block(
          "basic authentication needs both of the annotations auth-type and auth-secret");
    }
    annotations.strict("auth-type", text -> oneOf(text, "basic"));
    boolean isMap =
        annotations
            .strict("auth-secret-type", text -> oneOf(text, "auth-file", "auth-map"))
            .equals(Optional.of("auth-map"));
    String realm =
        annotations
            .lenient("auth-realm", AccessAnnotations::realm)
            .orElse("Authentication required");
    Optional<Optional<BasicAuthUserReader.Users>> users =
        annotations.strict("auth-secret", text -> files.users(secretName(text), isMap));
    if (users.isPresent() && users.get().isEmpty()) {
      problems.blockSilently();
    }
    return users.flatMap(loaded -> loaded).map(loaded -> basic(realm, loaded));
  }

  private RouteAccessRestrictions.BasicAuth basic(String realm, BasicAuthUserReader.Users users) {
    users
        .problem()
        .ifPresent(message -> problems.add(IngressProblem.Reason.USERS_IGNORED, message));
    return new RouteAccessRestrictions.BasicAuth(realm, users.hashes());
  }

  private static String realm(String text) {
    require(
        text.length() <= MAX_REALM_LENGTH, "it is longer than " + MAX_REALM_LENGTH + " characters");
    return HttpSyntax.headerValue(text).replace("\\", "\\\\").replace("\"", "\\\"");
  }

  private String secretName(String text) {
    String name = text.startsWith(namespace + "/") ? text.substring(namespace.length() + 1) : text;
    require(
        Names.dnsSubdomain(name).isEmpty(),
        "it must name a Secret in the namespace of the Ingress");
    return name;
  }

  private Optional<RouteAccessRestrictions.ExternalAuth> external(
      BackendResolver backends, boolean isUrlFromClass) {
    if (annotations.strict("enable-global-auth", NginxAnnotationReader::bool).orElse(false)
        && !annotations.has("auth-url")) {
      problems.block(
          "the annotation enable-global-auth asks for authentication, but the IngressClass has no"
              + " auth-url. Add one to the class, or remove the annotation");
    }
    // Without auth-url the others stay unread, which blocks the Ingress.
    return annotations
        .strict("auth-url", text -> server(text, backends, isUrlFromClass))
        .map(server -> {
          String parameter =
              annotations
                  .strict("auth-signin-redirect-param", AccessAnnotations::parameterName)
                  .orElse("rd");
          return new RouteAccessRestrictions.ExternalAuth(
              server,
              annotations
                  .strict(
                      "auth-method",
                      text ->
                          oneOf(text, "GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"))
                  .orElse("GET"),
              annotations
                  .strict(
                      "auth-response-headers",
                      text -> list(text, MAX_HEADERS, AccessAnnotations::headerName))
                  .orElse(List.of()),
              annotations.strict("auth-signin", text -> signIn(text, parameter)),
              requestHeaders(),
              dialect());
        });
  }

  private Dialect dialect() {
    boolean alwaysSetsCookie =
        annotations.lenient("auth-always-set-cookie", NginxAnnotationReader::bool).orElse(false);
    return !isNginx
        ? Dialect.DEFAULT
        : alwaysSetsCookie ? Dialect.NGINX_ALWAYS_SET_COOKIE : Dialect.NGINX;
  }

  private List<HeaderTemplate> requestHeaders() {
    String redirect =
        annotations
            .strict("auth-request-redirect", text -> new UrlTemplate(text).text())
            .orElse("$request_uri");
    List<HeaderTemplate> headers = new ArrayList<>();
    headers.add(HeaderTemplate.of(Operation.SET, "x-auth-request-redirect", redirect));
    if (isNginx) {
      headers.add(HeaderTemplate.of(Operation.SET, "x-sent-from", "nginx-ingress-controller"));
    }
    if (annotations.has("auth-method")) {
      headers.add(HeaderTemplate.of(Operation.SET, "x-original-uri", "$request_uri"));
      headers.add(HeaderTemplate.of(Operation.SET, "x-scheme", "$scheme"));
    }
    headers.addAll(NginxSnippet.read(annotations, NginxSnippet.Scope.AUTH).request());
    return List.copyOf(headers);
  }

  private static String parameterName(String text) {
    require(text.matches("[\\w.-]{1,64}"), "it must be the name of a query parameter");
    return text;
  }

  private static String headerName(String text) {
    require(
        !HttpSyntax.isReservedHeader(text) && !text.matches("(?i)host|connection|upgrade"),
        "it names a header that only the gateway may set");
    return HttpSyntax.token(text);
  }

  private static UrlTemplate signIn(String url, String parameter) {
    return new UrlTemplate(
        url.contains("?" + parameter + "=") || url.contains("&" + parameter + "=")
            ? url
            : url
                + (url.contains("?") ? "&" : "?")
                + parameter
                + "=$scheme://$http_host$escaped_request_uri");
  }

  private RouteAccessRestrictions.Server server(
      String text, BackendResolver backends, boolean isUrlFromClass) {
    Matcher url = URL.matcher(HttpSyntax.urlPart(text));
    require(url.matches(), "it must be an http or https URL");
    String host = url.group(2).toLowerCase(Locale.ROOT);
    String rest = Objects.requireNonNullElse(url.group(4), "");
    UrlTemplate target = new UrlTemplate(rest.startsWith("/") ? rest : "/" + rest);
    if (url.group(3) == null
        && (OWN_HOST.matcher(host).matches()
            || hosts.equals(Set.of(new HostPattern(HostPattern.Kind.EXACT, host))))) {
      require(
          !hosts.contains(HostPattern.EVERY),
          "with $host every rule needs a host, or clients could choose the server");
      return new RouteAccessRestrictions.Server.SameHost(target);
    }
    require(
        !url.group(1).startsWith("$") && !host.contains("$"),
        "its host must be a name, an address, or $host without a port");
    boolean isTls = url.group(1).equalsIgnoreCase("https");
    int port = url.group(3) == null ? (isTls ? 443 : 80) : Integer.parseInt(url.group(3));
    RouteBackend backend =
        backends.authServer(
            namespace, host.replaceAll("[\\[\\]]", ""), port, isTls, isUrlFromClass);
    if (BackendResolver.isMisconfigured(backend)) {
      problems.add(
          BackendResolver.reason(backend),
          "All requests to this Ingress get 500 because of its auth-url: "
              + backend.unavailableReason());
    }
    return new RouteAccessRestrictions.Server.Fixed(
        backend, url.group(3) == null ? host : host + ":" + port, target);
  }
}
