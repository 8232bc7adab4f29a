package kontiki.node.gateway.objects;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import kontiki.node.gateway.route.RouteMatch.Ports;

/**
 * What the annotations of controllers other than ingress-nginx say about HTTP and HTTPS.
 *
 * @param ports where the Ingress is served
 * @param redirectsToHttps whether requests over plain HTTP are redirected
 */
record ListenerAnnotations(Ports ports, boolean redirectsToHttps) {
  static final ListenerAnnotations NONE = new ListenerAnnotations(Ports.BOTH, false);

  private static final String ROUTER = "traefik.ingress.kubernetes.io/router.";
  private static final Pattern REDIRECT =
      Pattern.compile(".*/((force-)?ssl-redirect|(redirect|http)-to-https|force-https)");

  /** Reads the annotations, and removes those that it applies in full. */
  static ListenerAnnotations read(Map<String, String> unread, IngressProblemCollector problems) {
    boolean isPlain = true;
    boolean isSecure = true;
    boolean needsTls = false;
    boolean redirects = false;
    for (String key : List.copyOf(unread.keySet())) {
      String name = key.toLowerCase(Locale.ROOT);
      String value = unread.getOrDefault(key, "").strip();
      if (name.equals(ROUTER + "entrypoints")) {
        // Traefik's own configuration defines the names. These two are those of its Helm chart.
        List<String> entryPoints = Arrays.stream(value.split(",", -1)).map(String::strip).toList();
        isPlain &= entryPoints.contains("web");
        isSecure &= entryPoints.contains("websecure");
        unread.remove(key);
      } else if (name.equals(ROUTER + "tls")) {
        needsTls |= !value.equalsIgnoreCase("false");
        unread.remove(key);
      } else if (name.startsWith(ROUTER + "tls.")) {
        needsTls = true;
      } else if (REDIRECT.matcher(name).matches() && UnsupportedAnnotations.isForeign(key)) {
        redirects |= !value.equalsIgnoreCase("false");
        unread.remove(key);
      }
    }
    isPlain &= !needsTls;
    if (!isPlain && !isSecure) {
      problems.block(
          "the annotation %sentrypoints names no entry point that the gateway has: web for HTTP without router.tls, or websecure for HTTPS. Use one of them, or list the annotation in %s"
              .formatted(ROUTER, IgnoredRestrictions.ANNOTATION));
    }
    return new ListenerAnnotations(
        isPlain == isSecure ? Ports.BOTH : isPlain ? Ports.PLAIN : Ports.SECURE, redirects);
  }
}
