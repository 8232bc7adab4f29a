package kontiki.integration.gateway;

import io.fabric8.kubernetes.api.model.networking.v1.HTTPIngressPath;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.integration.gateway.ProxyClient.Request;
import kontiki.integration.gateway.ProxyClient.Response;

/** The differences that the manual lists, because they depend on the request, not the Ingress. */
enum KnownDifference {
  DOT_SEGMENT,
  VARIANT_OF_RESTRICTED_PATH,
  ORDER_OF_OWN_RESPONSES,
  TRAILING_SLASH,
  ENCODING_AFTER_REWRITE,
  LINE_FEED,
  MALFORMED_PATH,
  TRACE,
  PROXY_HEADER,
  CLEANED_PATH,
  PARTIAL_SEGMENT,
  RULE_LENGTH;

  private static final List<String> NGINX_ORDER =
      List.of("app-root", "413", "204", "redirect", "https", "503", "403", "401", "404");
  private static final List<String> GATEWAY_ORDER =
      List.of("app-root", "https", "403", "204", "401", "redirect", "404", "503", "413");

  /** A request and its two responses. */
  record Pair(IngressScenario scenario, Request request, Response original, Response ours) {
    @Override
    public String toString() {
      return "%s  %s%n  original: %s%n  gateway: %s%n"
          .formatted(scenario.describe(), request, original, ours);
    }
  }

  static Optional<KnownDifference> of(String controller, Pair pair) {
    return Stream.of(values())
        .filter(known -> known.explains(controller.equals("nginx"), pair))
        .findFirst();
  }

  private boolean explains(boolean isNginx, Pair pair) {
    String path = pair.request.path();
    Response original = pair.original;
    Response ours = pair.ours;
    return switch (this) {
      case DOT_SEGMENT -> ours.status() == 400 && path.matches("(?i).*(/|%2F)(\\.|%2e){1,2}(/.*)?");
      case VARIANT_OF_RESTRICTED_PATH -> ours.status() == 400 && isVariant(pair);
      case ORDER_OF_OWN_RESPONSES ->
          isNginx
              && ((precedes(NGINX_ORDER, original, ours) && precedes(GATEWAY_ORDER, ours, original))
                  || hasOnlyAuthCookie(pair));
      case TRAILING_SLASH ->
          isNginx
              && ((original.status() == 301
                      && location(original).matches("[^?]*\\.test/.*/(\\?.*)?"))
                  || location(ours).equals(location(original) + "/"));
      case ENCODING_AFTER_REWRITE -> isNginx && decoded(original).equals(decoded(ours));
      case LINE_FEED -> isNginx && ours.status() == 400 && path.contains("%0A");
      case MALFORMED_PATH ->
          ours.status() == 400 && (original.status() == 0 || (!isNginx && path.contains("%00")));
      case TRACE -> ours.status() == 405 && pair.request.method().equals("TRACE") && !isNginx;
      case PROXY_HEADER -> !isNginx && isEqualWithout("got-proxy", original, ours);
      case CLEANED_PATH -> !isNginx && path.matches(".*(//|%61|\\[).*");
      case PARTIAL_SEGMENT ->
          !isNginx && matching(pair).anyMatch(rule -> !(path + "/").startsWith(withSlash(rule)));
      case RULE_LENGTH ->
          !isNginx
              && original.status() != 404
              && ours.status() != 404
              && matching(pair).count() > 1;
    };
  }

  /** Returns whether a path of an annotated Ingress matches if case and punctuation are ignored. */
  private static boolean isVariant(Pair pair) {
    String path = letters(pair.request.path());
    return pair.scenario.served().stream()
        .filter(ingress -> !ingress.getMetadata().getAnnotations().isEmpty())
        .flatMap(ingress -> IngressScenario.paths(ingress).stream())
        .anyMatch(rule ->
            rule.getPath().matches(".*[*($\\[].*") || path.startsWith(letters(rule.getPath())));
  }

  private static String letters(String path) {
    return path.replace("%61", "a").replaceAll("%..|;x|\\W", "").toLowerCase(Locale.ROOT);
  }

  /** Decodes the characters that nginx leaves unencoded in a rewritten URL. */
  private static String decoded(Response response) {
    return response
        .toString()
        .replaceAll("(?<=\\?q=[^&]{0,99})%2F", "/")
        .replaceAll("(?<=\\?q=[^&]{0,99})%3B", ";")
        .replaceAll("(?<=new\\.example/[^?]{0,99})%3F", "?")
        .replaceAll("(?<=new\\.example/[^?]{0,99})%23", "#")
        .replace("%5B", "[")
        .replace("%5C", "\\")
        .replace("%5D", "]");
  }

  private static String location(Response response) {
    return response.headers().getOrDefault("location", "");
  }

  private static boolean precedes(List<String> order, Response first, Response second) {
    return order.contains(kind(first)) && order.indexOf(kind(first)) < order.indexOf(kind(second));
  }

  private static String kind(Response response) {
    if (response.isFromPod()) {
      return "pod";
    }
    if (response.isLimited()) {
      return "limited";
    }
    // A failure of the authentication server and a sign-in redirect take the place of a 401.
    if (response.status() == 500 || location(response).contains("login.example")) {
      return "401";
    }
    if (location(response).isEmpty()) {
      return Integer.toString(response.status());
    }
    return location(response).contains("new.example")
        ? "redirect"
        : response.status() == 308 ? "https" : "app-root";
  }

  /** The gateway has authenticated a request to which nginx responds before that. */
  private static boolean hasOnlyAuthCookie(Pair pair) {
    return List.of("413", "redirect", "503").contains(kind(pair.original))
        && isEqualWithout("set-cookie", pair.ours, pair.original);
  }

  private static boolean isEqualWithout(String header, Response with, Response without) {
    Map<String, String> headers = new HashMap<>(with.headers());
    headers.remove(header);
    return with.status() == without.status() && headers.equals(without.headers());
  }

  /** Returns the paths of the rules that match in Traefik, where a prefix is only text. */
  private static Stream<String> matching(Pair pair) {
    String path = pair.request.path();
    return pair.scenario
        .paths()
        .filter(rule ->
            rule.getPathType().equals("Exact")
                ? path.equals(rule.getPath())
                : path.startsWith(rule.getPath()))
        .map(HTTPIngressPath::getPath);
  }

  private static String withSlash(String path) {
    return path.endsWith("/") ? path : path + "/";
  }
}
