package kontiki.node.gateway.objects;

import static kontiki.node.gateway.objects.NginxAnnotationReader.list;
import static kontiki.node.gateway.objects.NginxAnnotationReader.oneOf;
import static kontiki.node.gateway.objects.NginxAnnotationReader.require;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import kontiki.node.gateway.route.CookieAffinity;
import kontiki.node.gateway.route.CorsPolicy;
import kontiki.node.gateway.route.HttpModifiers;
import kontiki.node.gateway.route.HttpSyntax;
import kontiki.node.gateway.route.RequestRewrite;
import kontiki.node.gateway.route.RouteAccessRestrictions;
import kontiki.node.gateway.route.RouteAction;
import kontiki.node.gateway.route.RouteBackend;
import kontiki.node.gateway.route.RoutePolicy;
import kontiki.node.gateway.route.RouteTimeouts;
import kontiki.node.gateway.route.UrlTemplate;

/** The route settings from the ingress-nginx annotations of one Ingress. Immutable. */
final class IngressAnnotationSettings {
  private static final int MAX_CORS_ENTRIES = 256;
  private static final long NGINX_BODY_BYTES = 1 << 20;
  private static final long NGINX_CORS_SECONDS = 1_728_000;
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
  private final boolean usesRegex;
  private final boolean redirectsWithTls;
  private final boolean alwaysRedirects;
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

  IngressAnnotationSettings(NginxAnnotationReader annotations, RouteAccessRestrictions access) {
    this.access = access;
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
    maxBodyBytes =
        annotations
            .lenient("proxy-body-size", NginxAnnotationReader::bytes)
            .orElse(annotations.has("proxy-body-size") ? NGINX_BODY_BYTES : 0);
    protocol =
        annotations
            .strict("backend-protocol", text -> oneOf(text, "HTTP", "HTTPS", "GRPC", "GRPCS"))
            .orElse("HTTP");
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

  private static boolean isUrl(String text) {
    return text.matches("(https?|\\$scheme)://.+");
  }

  private static Optional<CorsPolicy> cors(NginxAnnotationReader annotations) {
    if (!annotations.lenient("enable-cors", NginxAnnotationReader::bool).orElse(false)) {
      annotations.skip("cors-");
      return Optional.empty();
    }
    return Optional.of(
        new CorsPolicy(
            CorsPolicy.Dialect.NGINX,
            annotations
                .strict(
                    "cors-allow-origin",
                    text -> list(text, MAX_CORS_ENTRIES, IngressAnnotationSettings::origin))
                .orElse(List.of("*")),
            annotations.strict("cors-allow-credentials", NginxAnnotationReader::bool).orElse(true),
            annotations
                .strict("cors-allow-methods", IngressAnnotationSettings::tokens)
                .orElse(NGINX_CORS_METHODS),
            annotations
                .strict("cors-allow-headers", IngressAnnotationSettings::tokens)
                .orElse(NGINX_CORS_HEADERS),
            annotations
                .lenient("cors-expose-headers", IngressAnnotationSettings::tokens)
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

  private static List<String> tokens(String text) {
    return list(text, MAX_CORS_ENTRIES, HttpSyntax::token);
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

  RoutePolicy policy(boolean hostHasTls) {
    return new RoutePolicy(
        cors, access, alwaysRedirects || (redirectsWithTls && hostHasTls), maxBodyBytes);
  }

  /** Returns the action of a redirect annotation. A redirected path needs no backend. */
  Optional<RouteAction> redirect(String path) {
    return redirect.or(() ->
        rewriteOf(path)
            .filter(target -> isUrl(target.text()))
            .map(url -> new RouteAction.TemplateRedirect(302, url, true)));
  }

  /** The path is as written in the rule, or empty for a default backend. */
  RouteAction forward(String path, boolean isRegex, RouteBackend backend) {
    RouteBackend secured = protocol.endsWith("S") ? BackendResolver.withTls(backend) : backend;
    String cookiePath = !isRegex && isAttribute(path) ? path : "/";
    return new RouteAction.Forward(
        List.of(
            new RouteAction.WeightedBackend(
                1,
                protocol.startsWith("GRPC") ? secured.withProtocol(true, secured.tls()) : secured)),
        HttpModifiers.NONE,
        timeouts,
        new RequestRewrite(rewriteOf(path), upstreamHost, forwardedPrefix),
        cookie.map(one ->
            new CookieAffinity(
                one.name, "; Path=" + one.path.orElse(cookiePath) + one.attributes, one.isSecure)));
  }
}
