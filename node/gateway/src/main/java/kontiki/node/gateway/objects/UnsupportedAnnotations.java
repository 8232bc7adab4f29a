package kontiki.node.gateway.objects;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Reports the annotations of ingress controllers that the gateway does not implement. They are
 * recognized by words in their names, so that misspelt ones and those of unknown controllers fail
 * closed too.
 */
public final class UnsupportedAnnotations {
  private static final Pattern CONTROLLER =
      Pattern.compile(
          "^[^/]*(ingress|nginx|traefik|haproxy|contour|konghq|apisix|ambassador|higress|zalando|skipper"
              + "|bunkerweb|ngrok|pomerium|appgw|networking\\.gke|route\\.openshift)[^/]*/"
              + "|^kubernetes\\.io/ingress\\.(?!class$)|^kubernetes\\.io/elb\\.|^traefik\\.");

  private static final Pattern LOAD_BALANCER =
      Pattern.compile("^service\\.(beta\\.)?kubernetes\\.io/|load-?balancer");

  /** The controllers that read restrictions from the annotations of a backend's Service too. */
  private static final Pattern READS_SERVICES =
      Pattern.compile("^[^/]*(traefik|konghq|haproxy|alb\\.ingress)[^/]*/");

  private static final Pattern RESTRICTS =
      Pattern.compile(
          "auth|snippet|allow|deny|white-?list|black-?list|block|source-?range|cidr|acl|restrict|satisfy"
              + "|middleware|plugin|polic(y|ies)|filter|predicate|conditions\\.|actions\\.|secur|modsec|owasp|waf|protect"
              + "|jwt|oidc|saml|api-?key|mtls|verify|client-(ca|crl|cert)|proxy-ssl-secret|server-ca|tls\\.options"
              + "|config-(backend|frontend)|http-rules|protocols$");

  /** Rate limits, and what narrows the requests or the listeners of a route. */
  private static final Pattern RESTRICTS_IN_OTHERS =
      Pattern.compile(
          "entry-?point|listen-ports|internal|rate-?limit|^limit-(req|rp[sm]|connections)|pathmatcher|rule-type"
              + "|^(methods|snis|override|cr-backend)$|^headers\\.|serverstransport|-to-https");

  /** Restrictions of the TLS handshake or of the server, which all Ingresses of a host share. */
  private static final Pattern COVERS_HOST =
      Pattern.compile(
          "auth-tls-|mtls|mutual-auth|client-(ca|crl)|tls\\.options|server-snippet|config-frontend|proxy-ssl-secret");

  /** These have one of the words above, but ignoring them grants no access. */
  private static final Pattern HARMLESS =
      Pattern.compile(
          "cors|auth-(cache|keepalive|always-set-cookie|realm|tls-verify-depth)|limit-(white|allow)list"
              + "|session-cookie|ssl-(policy|protocols)|proxy-ssl-verify-depth|retry-|(lb|upstream)-policy|sticky|secure-backends");

  private static final Set<String> OFF = Set.of("off", "none");

  /**
   * Annotations of ingress-nginx, as {@code name=value}, that only tune nginx, or ask for what the
   * gateway does anyway.
   */
  private static final Pattern TUNING =
      Pattern.compile(
          "(proxy-(buffer|busy-buffers|max-temp-file)|client-body-buffer)-size=[0-9]+[bkmg]?"
              + "|(proxy-buffers-number|proxy-next-upstream-(timeout|tries)|auth-keepalive(-requests|-timeout)?)=[0-9]+"
              + "|proxy-(request-)?buffering=(on|off)|proxy-http-version=1\\.1|load-balance=(round_robin|ewma)|proxy-next-upstream=(error|timeout|error"
              + " timeout)|connection-proxy-header=(keep-alive|upgrade)"
              + "|(service-upstream|enable-(access|rewrite)-log|http2-push-preload|ssl-prefer-server-ciphers)=(true|false)"
              + "|(preserve-trailing-slash|auth-always-set-cookie)=true|affinity-canary-behavior=sticky"
              + "|(enable-(modsecurity|owasp-core-rules|opentelemetry)|use-port-in-redirects|from-to-www-redirect)=false"
              + "|proxy-ssl-verify=(off|false)|auth-tls-verify-client=off");

  /**
   * The annotations of ingress-nginx 1.15 that may be unread although they have an effect there.
   * Other unread ones are unknown to it too, or lack the annotation that enables them.
   */
  private static final Pattern EFFECTIVE_IN_NGINX =
      Pattern.compile(
          "affinity-canary-behavior|auth-(always-set-cookie|cache-.*|keepalive.*|tls-.*)|client-body-buffer-size"
              + "|connection-proxy-header|custom-(headers|http-errors)|default-backend|disable-proxy-intercept-errors"
              + "|enable-(access-log|rewrite-log|modsecurity|opentelemetry|owasp-core-rules)|fastcgi-.*"
              + "|from-to-www-redirect|http2-push-preload|limit-rate(-after)?|load-balance|mirror-.*|opentelemetry-.*"
              + "|preserve-trailing-slash|relative-redirects|server-alias|service-upstream|use-port-in-redirects"
              + "|proxy-(buffer-size|buffering|buffers-number|busy-buffers-size|cookie-(domain|path)|http-version"
              + "|max-temp-file-size|next-upstream.*|redirect-(from|to)|request-buffering|ssl-.*)"
              + "|session-cookie-conditional-samesite-none|ssl-(ciphers|prefer-server-ciphers)|upstream-hash-by.*");

  private UnsupportedAnnotations() {}

  /**
   * @param isNginx whether the Ingress was written for ingress-nginx, which ignores the annotations
   *     of other controllers
   */
  static void report(
      Map<String, String> unread, boolean isNginx, IngressProblemCollector problems) {
    List<String> ignored = new ArrayList<>();
    List<String> unused = new ArrayList<>();
    unread.forEach((key, text) -> {
      boolean isOwn = key.startsWith(NginxAnnotationReader.PREFIX);
      String name = name(key);
      String value = text.strip().toLowerCase(Locale.ROOT);
      if (!CONTROLLER.matcher(key).find()
          || (isOwn && TUNING.matcher(name + "=" + value).matches())) {
        return;
      }
      // The controller of nginx.org names its class nginx too.
      if (restricts(name, value, isNginx ? key.startsWith("nginx.org/") : !isOwn)) {
        if (coversHost(name, unread)) {
          problems.blockHosts(refusal(key));
        } else {
          problems.block(refusal(key));
        }
      } else {
        boolean hasEffect = isOwn ? EFFECTIVE_IN_NGINX.matcher(name).matches() : !isNginx;
        (hasEffect ? ignored : unused).add(key);
      }
    });
    if (!ignored.isEmpty()) {
      problems.add(
          IngressProblem.Reason.ANNOTATION_IGNORED,
          "These annotations, or their values, are not supported and have no effect: "
              + String.join(", ", ignored));
    }
    if (!unused.isEmpty()) {
      problems.add(
          IngressProblem.Reason.ANNOTATION_UNUSED,
          "These annotations have no effect, as in ingress-nginx. They are unknown, or need another"
              + " one that enables them: "
              + String.join(", ", unused));
    }
  }

  /** Blocks the hosts of a canary. ingress-nginx ignores its restrictions, except for this one. */
  static void reportOfCanary(Map<String, String> annotations, IngressProblemCollector problems) {
    String key = NginxAnnotationReader.PREFIX + "auth-tls-secret";
    if (annotations.containsKey(key)) {
      problems.blockHosts(refusal(key));
    }
  }

  /** Returns whether a key belongs to a controller other than ingress-nginx. */
  public static boolean isForeign(String key) {
    return !key.startsWith(NginxAnnotationReader.PREFIX) && CONTROLLER.matcher(key).find();
  }

  /** Returns whether an annotation belongs to a controller, and may restrict access. */
  static boolean isRestriction(String key, String value) {
    return CONTROLLER.matcher(key).find() && restricts(name(key), value, true);
  }

  /** Returns why a Gateway or route must not be served. None of these annotations work there. */
  public static Optional<String> refusal(HasMetadata object) {
    return firstRefusal(
        object, IgnoredRestrictions.allAnnotations(object), key -> CONTROLLER.matcher(key).find());
  }

  /** Returns why a Gateway with these annotations for its load balancer must not be served. */
  public static Optional<String> loadBalancerRefusal(
      HasMetadata gateway, Map<String, String> annotations) {
    return firstRefusal(
        gateway, annotations, LOAD_BALANCER.asPredicate().or(CONTROLLER.asPredicate()));
  }

  /** Returns why a Service must get no requests. */
  static Optional<String> backendRefusal(Service service) {
    return firstRefusal(
        service,
        IgnoredRestrictions.allAnnotations(service),
        key -> READS_SERVICES.matcher(key).find());
  }

  private static Optional<String> firstRefusal(
      HasMetadata owner, Map<String, String> annotations, Predicate<String> isRead) {
    Set<String> ignored = IgnoredRestrictions.names(owner);
    return annotations.entrySet().stream()
        .filter(one -> isRead.test(one.getKey()) && !ignored.contains(one.getKey()))
        .filter(one -> restricts(name(one.getKey()), one.getValue(), true))
        .map(one -> refusal(one.getKey()))
        .min(Comparator.naturalOrder());
  }

  private static String refusal(String key) {
    return "the annotation %s may restrict access and is not supported here. Replace it with one that is, or list it in the annotation %s"
        .formatted(key, IgnoredRestrictions.ANNOTATION);
  }

  private static String name(String key) {
    return key.substring(key.indexOf('/') + 1).toLowerCase(Locale.ROOT);
  }

  /** A router with a priority, or a master Ingress, takes precedence over others on its host. */
  private static boolean coversHost(String name, Map<String, String> all) {
    return COVERS_HOST.matcher(name).find()
        || all.containsKey("traefik.ingress.kubernetes.io/router.priority")
        || "master".equals(all.get("nginx.org/mergeable-ingress-type"));
  }

  /**
   * @param isForOthers whether a controller other than ingress-nginx may have applied it
   */
  private static boolean restricts(String name, String text, boolean isForOthers) {
    String value = text.strip().toLowerCase(Locale.ROOT);
    if (name.matches("(.*-)?(scheme|load-balancer-type)")) {
      return value.equals("internal");
    }
    if (isForOthers && RESTRICTS_IN_OTHERS.matcher(name).find()) {
      return !Set.of("false", "pathprefix").contains(value);
    }
    if (name.endsWith("allow-http")) {
      return !value.equals("true");
    }
    boolean isOff =
        name.contains("enable")
            ? value.equals("false")
            : OFF.contains(value) && name.matches(".*(verify|verify-client|auth-type)");
    return !isOff && RESTRICTS.matcher(name).find() && !HARMLESS.matcher(name).find();
  }
}
