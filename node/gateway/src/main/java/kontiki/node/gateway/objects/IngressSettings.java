package kontiki.node.gateway.objects;

import static kontiki.node.gateway.objects.Annotations.require;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import kontiki.node.gateway.route.Access;
import kontiki.node.gateway.route.Action;
import kontiki.node.gateway.route.Affinity;
import kontiki.node.gateway.route.Backend;
import kontiki.node.gateway.route.Changes;
import kontiki.node.gateway.route.Cors;
import kontiki.node.gateway.route.HttpSyntax;
import kontiki.node.gateway.route.Policy;
import kontiki.node.gateway.route.Rewrite;
import kontiki.node.gateway.route.Template;
import kontiki.node.gateway.route.Timeouts;

/** The route settings from the ingress-nginx annotations of one Ingress. Immutable. */
final class IngressSettings {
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

  private final Access access;
  private final boolean usesRegex;
  private final boolean redirectsWithTls;
  private final boolean alwaysRedirects;
  private final long maxBodyBytes;
  private final String protocol;
  private final Optional<Template> rewriteTarget;
  private final Optional<Template> upstreamHost;
  private final Optional<Template> forwardedPrefix;
  private final Optional<Action> appRoot;
  private final Optional<Action> redirect;
  private final Optional<Cors> cors;
  private final Optional<Cookie> cookie;
  private final Timeouts timeouts;

  IngressSettings(Annotations annotations, Access access) {
    this.access = access;
    // If the value is invalid, the paths are blocked as regular expressions, which they probably
    // are.
    usesRegex =
        annotations.strict("use-regex", Annotations::bool).orElse(annotations.has("use-regex"));
    redirectsWithTls = annotations.strict("ssl-redirect", Annotations::bool).orElse(false);
    alwaysRedirects = annotations.strict("force-ssl-redirect", Annotations::bool).orElse(false);
    maxBodyBytes =
        annotations
            .lenient("proxy-body-size", Annotations::bytes)
            .orElse(annotations.has("proxy-body-size") ? NGINX_BODY_BYTES : 0);
    protocol =
        annotations
            .strict(
                "backend-protocol",
                text -> Annotations.oneOf(text, "HTTP", "HTTPS", "GRPC", "GRPCS"))
            .orElse("HTTP");
    rewriteTarget =
        annotations
            .strict("rewrite-target", Template::new)
            .filter(target -> !target.text().isEmpty());
    upstreamHost =
        annotations.strict("upstream-vhost", Template::new).filter(host -> !host.text().isEmpty());
    forwardedPrefix = annotations.lenient("x-forwarded-prefix", Template::new);
    appRoot = annotations.lenient("app-root", IngressSettings::appRoot);
    Optional<Action> permanent = redirect(annotations, "permanent-redirect", 301);
    redirect = redirect(annotations, "temporal-redirect", 302).or(() -> permanent);
    cors = cors(annotations);
    cookie = cookie(annotations);
    timeouts =
        new Timeouts(
            Optional.empty(),
            Optional.empty(),
            timeout(annotations, "connect"),
            timeout(annotations, "read"),
            timeout(annotations, "send"));
  }

  private static Optional<Duration> timeout(Annotations annotations, String kind) {
    return annotations
        .lenient("proxy-" + kind + "-timeout", Annotations::seconds)
        .map(Duration::ofSeconds);
  }

  private static Action appRoot(String path) {
    require(path.startsWith("/") && !path.equals("/"), "it must be a path other than /");
    return new Action.RedirectTo(302, new Template("$scheme://$http_host" + path), false);
  }

  private static Optional<Action> redirect(Annotations annotations, String name, int usualStatus) {
    int status =
        annotations
            .lenient(
                name + "-code",
                text ->
                    Integer.parseInt(
                        Annotations.oneOf(text, "300", "301", "302", "303", "307", "308")))
            .orElse(usualStatus);
    return annotations.strict(
        name,
        url -> {
          require(isUrl(url) || url.startsWith("/"), "it must be a URL or a path");
          return new Action.RedirectTo(status, new Template(url), false);
        });
  }

  private static boolean isUrl(String text) {
    return text.matches("(https?|\\$scheme)://.+");
  }

  private static Optional<Cors> cors(Annotations annotations) {
    if (!annotations.lenient("enable-cors", Annotations::bool).orElse(false)) {
      annotations.skip("cors-");
      return Optional.empty();
    }
    return Optional.of(
        new Cors(
            Cors.Dialect.NGINX,
            annotations
                .strict(
                    "cors-allow-origin",
                    text -> Annotations.list(text, MAX_CORS_ENTRIES, IngressSettings::origin))
                .orElse(List.of("*")),
            annotations.strict("cors-allow-credentials", Annotations::bool).orElse(true),
            annotations
                .strict("cors-allow-methods", IngressSettings::tokens)
                .orElse(NGINX_CORS_METHODS),
            annotations
                .strict("cors-allow-headers", IngressSettings::tokens)
                .orElse(NGINX_CORS_HEADERS),
            annotations.lenient("cors-expose-headers", IngressSettings::tokens).orElse(List.of()),
            annotations.lenient("cors-max-age", Annotations::seconds).orElse(NGINX_CORS_SECONDS)));
  }

  private static String origin(String text) {
    String origin = text.endsWith("/") ? text.substring(0, text.length() - 1) : text;
    require(
        origin.matches("\\*|null|[a-zA-Z][a-zA-Z0-9+.-]*://(\\*\\.)?[\\w.-]+(:[0-9]{1,5})?"),
        "each entry must be * or an origin such as https://*.example.com:8443");
    return origin;
  }

  private static List<String> tokens(String text) {
    return Annotations.list(text, MAX_CORS_ENTRIES, HttpSyntax::token);
  }

  private static Optional<Cookie> cookie(Annotations annotations) {
    // The cookie identifies a pod, so a session always persists as long as its pod exists.
    annotations.lenient("affinity-mode", text -> Annotations.oneOf(text, "balanced", "persistent"));
    annotations.lenient("session-cookie-change-on-failure", Annotations::bool);
    if (annotations.lenient("affinity", text -> Annotations.oneOf(text, "cookie")).isEmpty()) {
      return Optional.empty();
    }
    Optional<Long> expires = annotations.lenient("session-cookie-expires", Annotations::seconds);
    Optional<String> sameSite =
        annotations.lenient(
            "session-cookie-samesite", text -> Annotations.oneOf(text, "None", "Lax", "Strict"));
    String attributes =
        annotations
                .lenient("session-cookie-max-age", Annotations::seconds)
                .or(() -> expires)
                .map(age -> "; Max-Age=" + age)
                .orElse("")
            + annotations
                .lenient("session-cookie-domain", IngressSettings::attribute)
                .map(domain -> "; Domain=" + domain)
                .orElse("")
            + sameSite.map(site -> "; SameSite=" + site).orElse("");
    return Optional.of(
        new Cookie(
            annotations
                .lenient("session-cookie-name", text -> HttpSyntax.token(attribute(text)))
                .orElse("INGRESSCOOKIE"),
            annotations.lenient("session-cookie-path", IngressSettings::attribute),
            attributes,
            annotations.lenient("session-cookie-secure", Annotations::bool).orElse(false)));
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
  private Optional<Template> rewriteOf(String path) {
    return rewriteTarget.filter(target -> !path.isEmpty() && !target.text().equals(path));
  }

  /** Returns the action for the path {@code /}. */
  Optional<Action> appRoot() {
    return appRoot;
  }

  Policy policy(boolean hostHasTls) {
    return new Policy(
        cors, access, alwaysRedirects || (redirectsWithTls && hostHasTls), maxBodyBytes);
  }

  /** Returns the action of a redirect annotation. A redirected path needs no backend. */
  Optional<Action> redirect(String path) {
    return redirect.or(() ->
        rewriteOf(path)
            .filter(target -> isUrl(target.text()))
            .map(url -> new Action.RedirectTo(302, url, true)));
  }

  /**
   * @param path as it is written in the rule; empty for a default backend
   */
  Action forward(String path, boolean isRegex, Backend backend) {
    Backend secured = protocol.endsWith("S") ? Backends.withTls(backend) : backend;
    String cookiePath = !isRegex && isAttribute(path) ? path : "/";
    return new Action.Forward(
        List.of(
            new Action.Share(
                1, protocol.startsWith("GRPC") ? secured.speaking(true, secured.tls()) : secured)),
        Changes.NONE,
        timeouts,
        new Rewrite(rewriteOf(path), upstreamHost, forwardedPrefix),
        cookie.map(one ->
            new Affinity(
                one.name, "; Path=" + one.path.orElse(cookiePath) + one.attributes, one.isSecure)));
  }
}
