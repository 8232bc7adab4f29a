package kontiki.orchestrator.apiserver.connect;

import java.util.List;
import kontiki.orchestrator.apiserver.status.Failures;

/**
 * The target of a proxy request: {@code name}, {@code name:port} or {@code scheme:name:port}.
 *
 * @param scheme http or https; empty if omitted
 * @param port a number or a name; empty if omitted
 */
record ProxiedName(String scheme, String name, String port) {
  private static final List<String> SCHEMES = List.of("", "http", "https");

  /**
   * @param what pod, service or node, for the error message
   */
  static ProxiedName parse(String what, String text) {
    String[] parts = text.split(":", -1);
    ProxiedName parsed =
        switch (parts.length) {
          case 1 -> new ProxiedName("", parts[0], "");
          case 2 -> new ProxiedName("", parts[0], parts[1]);
          case 3 -> new ProxiedName(parts[0], parts[1], parts[2]);
          default -> new ProxiedName("", "", "");
        };
    if (parsed.name.isEmpty() || !SCHEMES.contains(parsed.scheme)) {
      throw Failures.badRequest("invalid " + what + " request \"" + text + "\"");
    }
    return parsed;
  }

  /** Returns the scheme, which defaults to http. */
  String spoken() {
    return scheme.isEmpty() ? "http" : scheme;
  }
}
