package kontiki.node.gateway.objects;

import static kontiki.node.gateway.objects.NginxAnnotationReader.require;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.node.gateway.route.HeaderTemplate;
import kontiki.node.gateway.route.HttpModifiers.Operation;
import kontiki.node.gateway.route.RouteAction;
import kontiki.node.gateway.route.UrlTemplate;

/**
 * The translation of a snippet annotation: header changes, and locations that only refuse or
 * redirect. A snippet with any other directive is rejected whole, since that one could restrict
 * access.
 */
record NginxSnippet(
    List<HeaderTemplate> request, List<HeaderTemplate> response, List<Location> locations) {
  static final int MAX_HEADERS = 64;
  static final int MAX_VARIABLES = 32;

  private static final NginxSnippet NONE = new NginxSnippet(List.of(), List.of(), List.of());

  /** Directives that tune nginx, or ask for what the gateway always does. */
  private static final Pattern NO_EFFECT =
      Pattern.compile(
          "(?i)(proxy_(request_)?buffering|access_log|log_not_found|server_tokens)"
              + " (on|off)|proxy_http_version 1\\.1|proxy_redirect off|proxy_cache"
              + " off|proxy_cache_bypass .+|proxy_set_header (upgrade"
              + " (\\$http_upgrade|websocket)|connection"
              + " (\\$connection_upgrade|\\$http_connection|upgrade|)|x-forwarded-for"
              + " \\$proxy_add_x_forwarded_for)");

  /** ingress-nginx sets these in each location, which overrides the server's value. */
  private static final Pattern OVERRIDDEN_IN_SERVER =
      Pattern.compile("client_max_body_size|proxy_set_header|proxy_(connect|read|send)_timeout");

  private static final Pattern HEADER = Pattern.compile("(?s)([^:\\s]+)[:\\s]*(.*)");

  /** Where ingress-nginx would insert the snippet. */
  enum Scope {
    LOCATION("configuration-snippet"),
    SERVER("server-snippet"),
    AUTH("auth-snippet");

    private final String annotation;

    Scope(String annotation) {
      this.annotation = annotation;
    }
  }

  /** The modifier is empty, {@code =}, {@code ^~}, {@code ~} or {@code ~*}. */
  record Location(String modifier, String path, RouteAction action) {}

  static NginxSnippet read(NginxAnnotationReader annotations, Scope scope) {
    return scope == Scope.SERVER
        ? annotations.strictForHosts(scope.annotation, text -> parse(text, scope)).orElse(NONE)
        : annotations.strict(scope.annotation, text -> parse(text, scope)).orElse(NONE);
  }

  static NginxSnippet parse(String text, Scope scope) {
    require(
        text.chars().filter(c -> c == '$').count() <= MAX_VARIABLES,
        "it has more than " + MAX_VARIABLES + " variables");
    NginxSnippet snippet =
        new NginxSnippet(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    for (NginxDirective directive : NginxDirective.parse(text)) {
      if (scope == Scope.SERVER && directive.name().equals("location")) {
        snippet.locations.add(location(directive));
      } else if (!hasNoEffect(directive, scope)) {
        requireSupported(directive, directive.block().isEmpty() && snippet.add(directive, scope));
      }
    }
    require(
        snippet.request.size() + snippet.response.size() <= MAX_HEADERS,
        "it changes more than " + MAX_HEADERS + " headers");
    return snippet;
  }

  private static boolean hasNoEffect(NginxDirective directive, Scope scope) {
    return directive.block().isEmpty()
        && (NO_EFFECT.matcher(text(directive)).matches()
            || (scope == Scope.SERVER && OVERRIDDEN_IN_SERVER.matcher(directive.name()).matches()));
  }

  private static String text(NginxDirective directive) {
    return directive.name() + " " + String.join(" ", directive.arguments());
  }

  /** The message omits the arguments, which may hold credentials. */
  private static void requireSupported(NginxDirective directive, boolean isSupported) {
    require(
        isSupported,
        "its directive %s is not supported in this form or place. Remove it, or let the application do it"
            .formatted(directive.name().replaceFirst("(?s)(\\W).+", "$1...")));
  }

  /** Returns false if the directive is not supported. */
  private boolean add(NginxDirective directive, Scope scope) {
    List<String> words = directive.arguments();
    if (words.isEmpty() || (scope == Scope.AUTH && !directive.name().equals("proxy_set_header"))) {
      return false;
    }
    return switch (directive.name()) {
      case "proxy_set_header" ->
          words.size() == 2 && request.add(set(words.getFirst(), words.getLast()));
      case "add_header" -> {
        boolean isAlways = words.size() == 3 && words.getLast().equals("always");
        Operation operation = isAlways ? Operation.ADD : Operation.ADD_ON_SUCCESS;
        yield (isAlways || words.size() == 2)
            && (words.get(1).isEmpty()
                || response.add(header(operation, words.getFirst(), words.get(1))));
      }
      case "proxy_hide_header" -> {
        // It hides only the pod's header, not those that other directives add.
        response.addFirst(set(words.getFirst(), ""));
        yield words.size() == 1;
      }
      case "more_set_headers", "more_clear_headers" ->
          words.stream().allMatch(word -> addLine(word, directive.name().contains("clear")));
      default -> false;
    };
  }

  /** Options such as {@code -s 404}, and wildcards, are not supported. */
  private boolean addLine(String line, boolean clears) {
    Matcher header = HEADER.matcher(line);
    return header.matches()
        && !line.startsWith("-")
        && !header.group(1).contains("*")
        && response.add(set(header.group(1), clears ? "" : header.group(2)));
  }

  private static HeaderTemplate set(String name, String value) {
    return header(value.isBlank() ? Operation.REMOVE : Operation.SET, name, value);
  }

  private static HeaderTemplate header(Operation operation, String name, String value) {
    return HeaderTemplate.of(operation, name, withoutGroups(value.strip()));
  }

  private static String withoutGroups(String value) {
    require(!value.matches("(?s).*\\$\\{?[0-9].*"), "groups such as $1 are not supported in it");
    return value;
  }

  private static Location location(NginxDirective directive) {
    Matcher head =
        Pattern.compile("(=|~\\*?|\\^~|) ?(\\S+)").matcher(String.join(" ", directive.arguments()));
    List<NginxDirective> body =
        directive.block().orElse(List.of()).stream()
            .filter(one -> !hasNoEffect(one, Scope.LOCATION))
            .toList();
    requireSupported(
        directive,
        head.matches()
            && (head.group(1).startsWith("~") || head.group(2).startsWith("/"))
            && !body.isEmpty());
    // nginx runs the first return before it checks addresses.
    RouteAction action = new RouteAction.Reject(403, "access to this path is not allowed");
    for (NginxDirective one : body.reversed()) {
      String text = text(one);
      boolean isRedirect = text.matches("return 30[12378] \\S+");
      boolean isError = text.matches("(?s)return [45][0-9][0-9]( .*)?");
      requireSupported(
          one, one.block().isEmpty() && (isRedirect || isError || text.equals("deny all")));
      if (isRedirect || isError) {
        int status = Integer.parseInt(text.substring("return ".length(), "return 000".length()));
        action =
            isError
                ? new RouteAction.Reject(status, "this path is not served")
                : new RouteAction.TemplateRedirect(
                    status, new UrlTemplate(withoutGroups(one.arguments().getLast())), false);
      }
    }
    return new Location(head.group(1), head.group(2), action);
  }
}
