package kontiki.node.gateway.objects;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Reports the annotations of ingress controllers that the gateway does not implement. They are
 * recognized by words in their names, so that misspelt ones and those of unknown controllers fail
 * closed too.
 */
final class UnsupportedAnnotations {
  private static final Pattern CONTROLLER =
      Pattern.compile(
          "^[^/]*(ingress|nginx|traefik|haproxy|contour|konghq|apisix|ambassador|higress|zalando|skipper"
              + "|bunkerweb|ngrok|pomerium|appgw|networking\\.gke|route\\.openshift)[^/]*/"
              + "|^kubernetes\\.io/ingress\\.(?!class$)|^kubernetes\\.io/elb\\.");

  private static final Pattern RESTRICTS =
      Pattern.compile(
          "auth|snippet|allow|deny|white-?list|black-?list|block|source-?range|cidr|acl|restrict|satisfy"
              + "|middleware|plugin|polic(y|ies)|filter|predicate|conditions\\.|actions\\.|secur|modsec|owasp|waf|protect"
              + "|jwt|oidc|saml|api-?key|mtls|verify|client-(ca|crl|cert)|proxy-ssl-secret|server-ca|tls\\.options"
              + "|config-(backend|frontend)|http-rules|protocols$");

  /** These have one of the words above, but ignoring them grants no access. */
  private static final Pattern HARMLESS =
      Pattern.compile(
          "cors|auth-(cache|keepalive|always-set-cookie|realm|tls-verify-depth)|limit-(white|allow)list"
              + "|session-cookie|ssl-(policy|protocols)|proxy-ssl-verify-depth|retry-|lb-policy|secure-backends");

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
              + "|enable-(access-log|rewrite-log|global-auth|modsecurity|opentelemetry|owasp-core-rules)|fastcgi-.*"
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
      String name = key.substring(key.indexOf('/') + 1).toLowerCase(Locale.ROOT);
      String value = text.strip().toLowerCase(Locale.ROOT);
      if (!CONTROLLER.matcher(key).find()
          || (isOwn && TUNING.matcher(name + "=" + value).matches())) {
        return;
      }
      if (restricts(name, value)) {
        problems.block(
            "the annotation "
                + key
                + " may restrict access and is not supported here. Remove it, or replace it"
                + " with one that is supported");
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

  private static boolean restricts(String name, String value) {
    if (name.equals("scheme")) {
      return value.equals("internal");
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
