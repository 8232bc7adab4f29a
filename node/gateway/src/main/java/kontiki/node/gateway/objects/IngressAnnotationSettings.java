package kontiki.node.gateway.objects;

import static kontiki.node.gateway.objects.NginxAnnotationReader.list;
import static kontiki.node.gateway.objects.NginxAnnotationReader.oneOf;
import static kontiki.node.gateway.objects.NginxAnnotationReader.require;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kontiki.node.gateway.route.CookieAffinity;
import kontiki.node.gateway.route.CorsPolicy;
import kontiki.node.gateway.route.HeaderTemplate;
import kontiki.node.gateway.route.HttpModifiers;
import kontiki.node.gateway.route.HttpSyntax;
import kontiki.node.gateway.route.PathMatcher;
import kontiki.node.gateway.route.RateLimit;
import kontiki.node.gateway.route.RequestRewrite;
import kontiki.node.gateway.route.RouteAccessRestrictions;
import kontiki.node.gateway.route.RouteAction;
import kontiki.node.gateway.route.RouteBackend;
import kontiki.node.gateway.route.RouteMatch;
import kontiki.node.gateway.route.RoutePolicy;
import kontiki.node.gateway.route.RouteTimeouts;
import kontiki.node.gateway.route.UrlTemplate;
import kontiki.orchestrator.api.value.Cidr;

/** The route settings from the ingress-nginx annotations of one Ingress. Immutable. */
final class IngressAnnotationSettings {
  private static final int MAX_CORS_ENTRIES = 256;
  private static final long NGINX_BODY_BYTES = 1 << 20;
  private static final long NGINX_CORS_SECONDS = 1_728_000;
  private static final int NGINX_BURST_FACTOR = 5;
  private static final List<String> NGINX_CORS_METHODS =
      List.of("GET", "PUT", "POST", "DELETE", "PATCH", "OPTIONS");
  private static final List<String> NGINX_CORS_HEADERS =
      List.of(
          "DNT",
          "Keep-Alive",
          "User-Agent",
          "X-Requested-With",
          "If-Modified-Since",
          "Cache-Control",
          "Content-Type",
          "Range",
          "Authorization");

  /** An affinity cookie, whose path defaults to that of the rule. */
  private record Cookie(String name, Optional<String> path, String attributes, boolean isSecure) {}

  private final RouteAccessRestrictions access;
  private final boolean isNginx;
  private final boolean usesRegex;
  private final boolean redirectsWithTls;
  private final boolean alwaysRedirects;
  private final ListenerAnnotations listeners;
  private final long maxBodyBytes;
  private final String protocol;
  private final Optional<UrlTemplate> rewriteTarget;
  private final Optional<UrlTemplate> upstreamHost;
  private final Optional<UrlTemplate> forwardedPrefix;
  private final Optional<RouteAction> appRoot;
  private final Optional<RouteAction> redirect;
  private final Optional<CorsPolicy> cors;
  private final Optional<Cookie> cookie;
  private final RouteTimeouts timeouts;
  private final Optional<RateLimit> rateLimit;
  private final List<HeaderTemplate> requestHeaders = new ArrayList<>();
  private final List<HeaderTemplate> responseHeaders = new ArrayList<>();
  private final List<NginxSnippet.Location> locations;

  /**
   * Reads all remaining annotations, and reports those that are not supported.
   *
   * @param ingress {@code namespace/name}
   * @param isNginx whether the defaults of ingress-nginx apply
   */
  IngressAnnotationSettings(
      String ingress,
      boolean isNginx,
      NginxAnnotationReader annotations,
      RouteAccessRestrictions access,
      IngressProblemCollector problems) {
    this.access = access;
    this.isNginx = isNginx;
    // If the value is invalid, the paths are blocked as regular expressions, which they probably
    // are.
    usesRegex =
        annotations
            .strict("use-regex", NginxAnnotationReader::bool)
            .orElse(annotations.has("use-regex"));
    redirectsWithTls =
        annotations.strict("ssl-redirect", NginxAnnotationReader::bool).orElse(false);
    alwaysRedirects =
        annotations.strict("force-ssl-redirect", NginxAnnotationReader::bool).orElse(false);
    listeners =
        isNginx
            ? ListenerAnnotations.NONE
            : ListenerAnnotations.read(annotations.unread(), problems);
    maxBodyBytes =
        annotations
            .lenient("proxy-body-size", NginxAnnotationReader::bytes)
            .orElse(annotations.has("proxy-body-size") ? NGINX_BODY_BYTES : 0);
    protocol = protocol(annotations, problems);
    rewriteTarget =
        annotations
            .strict("rewrite-target", UrlTemplate::new)
            .filter(target -> !target.text().isEmpty());
    upstreamHost =
        annotations
            .strict("upstream-vhost", UrlTemplate::new)
            .filter(host -> !host.text().isEmpty());
    forwardedPrefix = annotations.lenient("x-forwarded-prefix", UrlTemplate::new);
    appRoot = annotations.lenient("app-root", IngressAnnotationSettings::appRoot);
    Optional<RouteAction> permanent = redirect(annotations, "permanent-redirect", 301);
    redirect = redirect(annotations, "temporal-redirect", 302).or(() -> permanent);
    cors = cors(annotations);
    cookie = cookie(annotations);
    timeouts =
        new RouteTimeouts(
            Optional.empty(),
            Optional.empty(),
            timeout(annotations, "connect"),
            timeout(annotations, "read"),
            timeout(annotations, "send"));
    rateLimit = rateLimit(annotations, ingress);
    if (isNginx && access.basic().isPresent()) {
      requestHeaders.add(HeaderTemplate.of(HttpModifiers.Operation.REMOVE, "authorization", ""));
    }
    NginxSnippet server = NginxSnippet.read(annotations, NginxSnippet.Scope.SERVER);
    NginxSnippet own = NginxSnippet.read(annotations, NginxSnippet.Scope.LOCATION);
    locations = server.locations();
    requestHeaders.addAll(own.request());
    responseHeaders.addAll(server.response());
    responseHeaders.addAll(own.response());
    UnsupportedAnnotations.report(annotations.unread(), isNginx, problems);
  }

  private static String protocol(
      NginxAnnotationReader annotations, IngressProblemCollector problems) {
    boolean passesThrough =
        annotations.lenient("ssl-passthrough", NginxAnnotationReader::bool).orElse(false);
    if (passesThrough) {
      problems.add(
          IngressProblem.Reason.ANNOTATION_IGNORED,
          "Despite ssl-passthrough, the gateway terminates TLS, like ingress-nginx without"
              + " --enable-ssl-passthrough. The host needs a certificate under tls, and pods see no"
              + " client certificates");
    }
    return annotations
        .strict("backend-protocol", text -> oneOf(text, "HTTP", "HTTPS", "GRPC", "GRPCS"))
        .orElse(passesThrough ? "HTTPS" : "HTTP");
  }

  private static Optional<Duration> timeout(NginxAnnotationReader annotations, String kind) {
    return annotations
        .lenient("proxy-" + kind + "-timeout", NginxAnnotationReader::seconds)
        .map(Duration::ofSeconds);
  }

  private static RouteAction appRoot(String path) {
    require(path.startsWith("/") && !path.equals("/"), "it must be a path other than /");
    return new RouteAction.TemplateRedirect(
        302, new UrlTemplate("$scheme://$http_host" + path), false);
  }

  private static Optional<RouteAction> redirect(
      NginxAnnotationReader annotations, String name, int defaultStatus) {
    int status =
        annotations
            .lenient(
                name + "-code",
                text -> Integer.parseInt(oneOf(text, "300", "301", "302", "303", "307", "308")))
            .orElse(defaultStatus);
    return annotations.strict(
        name,
        url -> {
          require(isUrl(url) || url.startsWith("/"), "it must be a URL or a path");
          return new RouteAction.TemplateRedirect(status, new UrlTemplate(url), false);
        });
  }

  static boolean isUrl(String text) {
    return text.matches("(https?|\\$scheme)://.+");
  }

  private static Optional<CorsPolicy> cors(NginxAnnotationReader annotations) {
    if (!annotations.lenient("enable-cors", NginxAnnotationReader::bool).orElse(false)) {
      return Optional.empty();
    }
    return Optional.of(
        new CorsPolicy(
            CorsPolicy.Dialect.NGINX,
            annotations
                .allowed("cors-allow-origin", MAX_CORS_ENTRIES, IngressAnnotationSettings::origin)
                .orElse(List.of("*")),
            annotations.strict("cors-allow-credentials", NginxAnnotationReader::bool).orElse(true),
            annotations
                .allowed("cors-allow-methods", MAX_CORS_ENTRIES, HttpSyntax::token)
                .orElse(NGINX_CORS_METHODS),
            annotations
                .allowed("cors-allow-headers", MAX_CORS_ENTRIES, HttpSyntax::token)
                .orElse(NGINX_CORS_HEADERS),
            annotations
                .lenient(
                    "cors-expose-headers", text -> list(text, MAX_CORS_ENTRIES, HttpSyntax::token))
                .orElse(List.of()),
            annotations
                .lenient("cors-max-age", NginxAnnotationReader::seconds)
                .orElse(NGINX_CORS_SECONDS)));
  }

  private static String origin(String text) {
    String origin = text.endsWith("/") ? text.substring(0, text.length() - 1) : text;
    require(
        origin.matches("\\*|null|[a-zA-Z][a-zA-Z0-9+.-]*://(\\*\\.)?[\\w.-]+(:[0-9]{1,5})?"),
        "each entry must be * or an origin such as https://*.example.com:8443");
    return origin;
  }

  private static Optional<RateLimit> rateLimit(NginxAnnotationReader annotations, String ingress) {
    int perSecond = annotations.strict("limit-rps", NginxAnnotationReader::wholeNumber).orElse(0);
    int perMinute = annotations.strict("limit-rpm", NginxAnnotationReader::wholeNumber).orElse(0);
    int concurrent =
        annotations.strict("limit-connections", NginxAnnotationReader::wholeNumber).orElse(0);
    int burstFactor = annotations.count("limit-burst-multiplier").orElse(NGINX_BURST_FACTOR);
    List<Cidr> exempt =
        annotations
            .lenient("limit-allowlist", AccessAnnotations::ranges)
            .or(() -> annotations.lenient("limit-whitelist", AccessAnnotations::ranges))
            .orElse(List.of());
    return perSecond == 0 && perMinute == 0 && concurrent == 0
        ? Optional.empty()
        : Optional.of(
            new RateLimit(ingress, perSecond, perMinute, burstFactor, concurrent, exempt));
  }

  private static Optional<Cookie> cookie(NginxAnnotationReader annotations) {
    // The cookie identifies a pod, so a session always persists as long as its pod exists.
    annotations.lenient("affinity-mode", text -> oneOf(text, "balanced", "persistent"));
    annotations.lenient("session-cookie-change-on-failure", NginxAnnotationReader::bool);
    if (annotations.lenient("affinity", text -> oneOf(text, "cookie")).isEmpty()) {
      return Optional.empty();
    }
    Optional<Long> expires =
        annotations.lenient("session-cookie-expires", NginxAnnotationReader::seconds);
    Optional<String> sameSite =
        annotations.lenient(
            "session-cookie-samesite", text -> oneOf(text, "None", "Lax", "Strict"));
    String attributes =
        annotations
                .lenient("session-cookie-max-age", NginxAnnotationReader::seconds)
                .or(() -> expires)
                .map(age -> "; Max-Age=" + age)
                .orElse("")
            + annotations
                .lenient("session-cookie-domain", IngressAnnotationSettings::attribute)
                .map(domain -> "; Domain=" + domain)
                .orElse("")
            + sameSite.map(site -> "; SameSite=" + site).orElse("");
    return Optional.of(
        new Cookie(
            annotations
                .lenient("session-cookie-name", text -> HttpSyntax.token(attribute(text)))
                .orElse("INGRESSCOOKIE"),
            annotations.lenient("session-cookie-path", IngressAnnotationSettings::attribute),
            attributes,
            annotations
                .lenient("session-cookie-secure", NginxAnnotationReader::bool)
                .orElse(false)));
  }

  private static boolean isAttribute(String text) {
    return text.matches("[!-:<-~]{1,256}");
  }

  private static String attribute(String text) {
    require(
        isAttribute(text),
        "it must be 1 to 256 printable ASCII characters without spaces or semicolons");
    return text;
  }

  /** Returns whether this path turns all paths of its host into regular expressions. */
  boolean needsRegex(String path) {
    return usesRegex || rewriteOf(path).isPresent();
  }

  /** ingress-nginx does not rewrite a path that equals the target. */
  private Optional<UrlTemplate> rewriteOf(String path) {
    return rewriteTarget.filter(target -> !path.isEmpty() && !target.text().equals(path));
  }

  /** Returns the action for the path {@code /}. */
  Optional<RouteAction> appRoot() {
    return appRoot;
  }

  RouteMatch.Ports ports() {
    return listeners.ports();
  }

  RoutePolicy policy(boolean hostHasTls, boolean authenticates) {
    return new RoutePolicy(
        cors,
        authenticates
            ? access
            : new RouteAccessRestrictions(
                access.allowed(), access.denied(), Optional.empty(), Optional.empty()),
        alwaysRedirects || listeners.redirectsToHttps() || (redirectsWithTls && hostHasTls),
        maxBodyBytes,
        rateLimit,
        responseHeaders);
  }

  /** Returns the locations of the server-snippet. */
  List<NginxSnippet.Location> locations() {
    return locations;
  }

  /** Returns the action of a redirect annotation. A redirected path needs no backend. */
  Optional<RouteAction> redirect(String path) {
    return redirect.or(() ->
        rewriteOf(path)
            .filter(target -> isUrl(target.text()))
            .map(url -> new RouteAction.TemplateRedirect(302, url, true)));
  }

  /** Applies the backend-protocol. */
  RouteBackend withProtocol(RouteBackend backend) {
    RouteBackend secured = protocol.endsWith("S") ? BackendResolver.withTls(backend) : backend;
    return protocol.startsWith("GRPC") ? secured.withProtocol(true, secured.tls()) : secured;
  }

  /** Returns whether a path has a character of regular expressions other than the dot. */
  static boolean isPattern(String path) {
    return path.chars().anyMatch(c -> c != '.' && PathMatcher.METACHARACTERS.indexOf(c) >= 0);
  }

  /** The path is as written in the rule, or empty for a default backend. */
  RouteAction forward(String path, boolean isRegex, List<RouteAction.WeightedBackend> backends) {
    boolean isPattern = isNginx ? isPattern(path) : isRegex;
    String cookiePath = !isPattern && isAttribute(path) ? path : "/";
    return new RouteAction.Forward(
        backends,
        HttpModifiers.NONE,
        timeouts,
        new RequestRewrite(
            rewriteOf(path),
            upstreamHost,
            forwardedPrefix.filter(_ -> !isNginx || rewriteOf(path).isPresent()),
            requestHeaders),
        cookie.map(one ->
            new CookieAffinity(
                one.name, "; Path=" + one.path.orElse(cookiePath) + one.attributes, one.isSecure)));
  }
}
