package kontiki.orchestrator.apiserver.connect;

import java.util.List;
import kontiki.orchestrator.apiserver.status.ApiErrors;

/**
 * The target of a proxy request: {@code name}, {@code name:port} or {@code scheme:name:port}.
 *
 * @param scheme http or https; empty if omitted
 * @param port a number or a name; empty if omitted
 */
record SchemeNamePort(String scheme, String name, String port) {
  private static final List<String> SCHEMES = List.of("", "http", "https");

  /**
   * @param kind pod, service or node, for the error message
   */
  static SchemeNamePort parse(String kind, String text) {
    String[] parts = text.split(":", -1);
    SchemeNamePort parsed =
        switch (parts.length) {
          case 1 -> new SchemeNamePort("", parts[0], "");
          case 2 -> new SchemeNamePort("", parts[0], parts[1]);
          case 3 -> new SchemeNamePort(parts[0], parts[1], parts[2]);
          default -> new SchemeNamePort("", "", "");
        };
    if (parsed.name.isEmpty() || !SCHEMES.contains(parsed.scheme)) {
      throw ApiErrors.badRequest("invalid " + kind + " request \"" + text + "\"");
    }
    return parsed;
  }

  /** Returns the scheme, which defaults to http. */
  String schemeOrDefault() {
    return scheme.isEmpty() ? "http" : scheme;
  }
}
