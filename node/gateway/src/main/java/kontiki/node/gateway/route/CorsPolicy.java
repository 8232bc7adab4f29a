package kontiki.node.gateway.route;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import kontiki.node.gateway.route.HttpModifiers.HeaderChange;
import kontiki.node.gateway.route.HttpModifiers.Operation;

/**
 * The CORS settings of a route. The gateway responds to preflight requests itself, and replaces the
 * CORS headers of all other responses.
 *
 * @param origins each is {@code *} or {@code scheme://host[:port]}; the host may be or begin with
 *     {@code *}
 * @param methods may be {@code *}, as may {@code headers} and {@code exposedHeaders}
 */
public record CorsPolicy(
    Dialect dialect,
    List<String> origins,
    boolean allowsCredentials,
    List<String> methods,
    List<String> headers,
    List<String> exposedHeaders,
    long maxAgeSeconds) {

  private static final String ANY = "*";
  private static final String ORIGIN = "origin";
  private static final String REQUEST_METHOD = "access-control-request-method";
  private static final String ALLOW_ORIGIN = "access-control-allow-origin";
  private static final String ALLOW_CREDENTIALS = "access-control-allow-credentials";

  /** The two APIs give wildcards different meanings. */
  public enum Dialect {
    /** A wildcard host covers many labels, and {@code *} is replaced by what the client sent. */
    GATEWAY_API,
    /**
     * A wildcard host covers one label, and {@code *} is sent as it is, so browsers send no
     * credentials. Every OPTIONS request from an allowed origin is a preflight request, and no
     * other is.
     */
    NGINX
  }

  /**
   * @throws IllegalArgumentException if a value cannot be sent in a header
   */
  public CorsPolicy {
    origins = List.copyOf(origins);
    methods = List.copyOf(methods);
    headers = List.copyOf(headers);
    exposedHeaders = List.copyOf(exposedHeaders);
    List.of(methods, headers, exposedHeaders).forEach(all -> all.forEach(HttpSyntax::token));
  }

  boolean isPreflight(RoutingRequestAttributes request) {
    return request.method().equals("OPTIONS")
        && (dialect == Dialect.NGINX
            ? allowedOrigin(request).isPresent()
            : request.headers().apply(ORIGIN).isPresent()
                && request.headers().apply(REQUEST_METHOD).isPresent());
  }

  /** Returns the header changes for the response to a request. */
  List<HeaderChange> responseHeaders(RoutingRequestAttributes request) {
    List<HeaderChange> changes = new ArrayList<>();
    changes.add(new HeaderChange(Operation.REMOVE, ALLOW_ORIGIN, ""));
    changes.add(new HeaderChange(Operation.REMOVE, ALLOW_CREDENTIALS, ""));
    Optional<String> origin = allowedOrigin(request);
    if (!origin.equals(Optional.of(ANY))) {
      changes.add(new HeaderChange(Operation.ADD, "vary", "Origin"));
    }
    if (origin.isEmpty()) {
      return changes;
    }
    set(changes, ALLOW_ORIGIN, origin.get());
    set(changes, ALLOW_CREDENTIALS, allowsCredentials ? "true" : "");
    set(changes, "access-control-expose-headers", String.join(", ", exposedHeaders));
    if (isPreflight(request)) {
      set(changes, "access-control-allow-methods", allowed(methods, request, REQUEST_METHOD));
      set(
          changes,
          "access-control-allow-headers",
          allowed(headers, request, "access-control-request-headers"));
      set(changes, "access-control-max-age", Long.toString(maxAgeSeconds));
    }
    return changes;
  }

  private static void set(List<HeaderChange> changes, String name, String value) {
    if (!value.isEmpty()) {
      changes.add(new HeaderChange(Operation.SET, name, value));
    }
  }

  private String allowed(
      List<String> values, RoutingRequestAttributes request, String requestHeader) {
    return dialect == Dialect.GATEWAY_API && values.contains(ANY)
        ? request.headers().apply(requestHeader).orElse("")
        : String.join(", ", values);
  }

  private Optional<String> allowedOrigin(RoutingRequestAttributes request) {
    if (dialect == Dialect.NGINX && origins.contains(ANY)) {
      return Optional.of(ANY);
    }
    return request
        .headers()
        .apply(ORIGIN)
        .filter(sent -> origins.stream().anyMatch(allowed -> matches(allowed, sent)));
  }

  private boolean matches(String allowed, String sent) {
    String pattern = withoutDefaultPort(allowed.toLowerCase(Locale.ROOT));
    String origin = withoutDefaultPort(sent.toLowerCase(Locale.ROOT));
    int star = pattern.indexOf('*');
    if (pattern.equals(ANY) || star < 0) {
      return pattern.equals(ANY) || pattern.equals(origin);
    }
    String suffix = pattern.substring(star + 1);
    int end = origin.length() - suffix.length();
    return end > star
        && origin.startsWith(pattern.substring(0, star))
        && origin.endsWith(suffix)
        && origin.substring(star, end).chars().allMatch(this::isCoveredByWildcard);
  }

  private boolean isCoveredByWildcard(int c) {
    return Character.isLetterOrDigit(c) || c == '-' || (c == '.' && dialect == Dialect.GATEWAY_API);
  }

  private static String withoutDefaultPort(String origin) {
    String port = origin.startsWith("https://") ? ":443" : ":80";
    return origin.endsWith(port) ? origin.substring(0, origin.length() - port.length()) : origin;
  }
}
