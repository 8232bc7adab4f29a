package kontiki.node.gateway.route;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.value.IpAddresses;

/**
 * A URL or a part of one with nginx variables, such as {@code https://$host/$1}. The result of an
 * expansion is printable ASCII without spaces, whatever the client sent.
 */
public record UrlTemplate(String text) {
  public static final int MAX_LENGTH = 2_048;
  public static final int MAX_VARIABLES = 16;

  private static final Pattern VARIABLE =
      Pattern.compile("\\$(?:\\{(\\w+)}|([1-9]|[a-zA-Z_]\\w*))");

  private static final Map<String, Function<RoutingRequestAttributes, String>> VARIABLES =
      Map.ofEntries(
          Map.entry("scheme", request -> request.peer().scheme()),
          Map.entry("pass_access_scheme", request -> request.peer().scheme()),
          Map.entry("host", RoutingRequestAttributes::host),
          Map.entry("server_name", RoutingRequestAttributes::host),
          Map.entry("http_host", RoutingRequestAttributes::authority),
          Map.entry("best_http_host", RoutingRequestAttributes::authority),
          Map.entry("server_port", request -> Integer.toString(request.peer().port())),
          Map.entry("remote_addr", request -> IpAddresses.text(request.peer().address())),
          Map.entry(
              "request_method", request -> PercentEncoding.encodeQueryValue(request.method())),
          Map.entry("request_uri", RoutingRequestAttributes::target),
          Map.entry(
              "escaped_request_uri", request -> PercentEncoding.encodeQueryValue(request.target())),
          Map.entry(
              "uri", request -> PercentEncoding.encodePath(request.requestPath().normalized())),
          Map.entry("args", RoutingRequestAttributes::query),
          Map.entry("query_string", RoutingRequestAttributes::query),
          Map.entry("is_args", request -> request.query().isEmpty() ? "" : "?"));

  /**
   * @throws IllegalArgumentException if the text is too long, is not valid in a URL, or has an
   *     unsupported variable
   */
  public UrlTemplate {
    HttpSyntax.urlPart(text);
    if (text.length() > MAX_LENGTH || VARIABLE.matcher(text).results().count() > MAX_VARIABLES) {
      throw new IllegalArgumentException(
          "it may have at most %d characters and %d variables"
              .formatted(MAX_LENGTH, MAX_VARIABLES));
    }
    for (String name : VARIABLE.matcher(text).results().map(UrlTemplate::name).toList()) {
      if (!isGroup(name) && !VARIABLES.containsKey(name)) {
        throw new IllegalArgumentException("the variable $" + name + " is not supported");
      }
    }
  }

  private static String name(MatchResult variable) {
    return Objects.requireNonNullElse(variable.group(1), variable.group(2));
  }

  private static boolean isGroup(String name) {
    return name.length() == 1 && name.charAt(0) >= '1' && name.charAt(0) <= '9';
  }

  public String expand(RoutingRequestAttributes request) {
    return expand(request, List.of());
  }

  /**
   * @param groups the decoded values of {@code $1} and so on
   */
  String expand(RoutingRequestAttributes request, List<String> groups) {
    int query = text.indexOf('?');
    return VARIABLE
        .matcher(text)
        .replaceAll(variable ->
            Matcher.quoteReplacement(
                value(name(variable), request, groups, query >= 0 && variable.start() > query)));
  }

  private static String value(
      String name, RoutingRequestAttributes request, List<String> groups, boolean isInQuery) {
    if (!isGroup(name)) {
      return PercentEncoding.encodeRawBytes(
          Objects.requireNonNull(VARIABLES.get(name)).apply(request));
    }
    int index = name.charAt(0) - '1';
    String group = index < groups.size() ? groups.get(index) : "";
    return isInQuery ? PercentEncoding.encodeQueryValue(group) : PercentEncoding.encodePath(group);
  }

  /** Like {@link #expand}, but keeps the request's query unless this text ends with {@code ?}. */
  String expandWithQuery(RoutingRequestAttributes request, List<String> groups) {
    String url = expand(request, groups);
    if (text.endsWith("?")) {
      return url.substring(0, url.length() - 1);
    }
    return request.query().isEmpty()
        ? url
        : url + (url.contains("?") ? "&" : "?") + request.query();
  }
}
