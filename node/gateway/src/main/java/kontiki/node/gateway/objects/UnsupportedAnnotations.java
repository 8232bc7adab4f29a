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

  private UnsupportedAnnotations() {}

  static void report(Map<String, String> unread, IngressProblemCollector problems) {
    List<String> ignored = new ArrayList<>();
    unread.forEach((key, value) -> {
      if (!CONTROLLER.matcher(key).find()) {
        return;
      }
      String name = key.substring(key.indexOf('/') + 1).toLowerCase(Locale.ROOT);
      if (restricts(name, value.strip().toLowerCase(Locale.ROOT))) {
        problems.block(
            "the annotation "
                + key
                + " may restrict access and is not supported here. Remove it, or replace it"
                + " with one that is supported");
      } else {
        ignored.add(key);
      }
    });
    if (!ignored.isEmpty()) {
      problems.add(
          IngressProblem.Reason.ANNOTATION_IGNORED,
          "These annotations are not supported and have no effect: " + String.join(", ", ignored));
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
