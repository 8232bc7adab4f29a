package kontiki.orchestrator.api.apply;

import org.jspecify.annotations.Nullable;

/**
 * Identifies the actor that changes an object.
 *
 * @param name the name given in the request, or derived from its User-Agent
 * @param apply whether the change is a server-side apply
 * @param apiVersion the API version in which the change is written
 * @param subresource the subresource of the request, or empty for the main resource
 */
public record FieldManager(String name, boolean apply, String apiVersion, String subresource) {
  public static FieldManager update(String name, String apiVersion, String subresource) {
    return new FieldManager(name, false, apiVersion, subresource);
  }

  public static FieldManager apply(String name, String apiVersion, String subresource) {
    return new FieldManager(name, true, apiVersion, subresource);
  }

  /** Returns the default manager name for a request: its User-Agent up to the first slash. */
  public static String nameOf(@Nullable String userAgent) {
    if (userAgent == null || userAgent.isEmpty()) {
      return "unknown";
    }
    int slash = userAgent.indexOf('/');
    String prefix = slash < 0 ? userAgent : userAgent.substring(0, slash);
    return prefix.length() > 128 ? prefix.substring(0, 128) : prefix;
  }

  /** Compares identities. The API version distinguishes updaters, but not appliers. */
  boolean isSameManager(FieldManager other) {
    return name.equals(other.name)
        && apply == other.apply
        && subresource.equals(other.subresource)
        && (apply || apiVersion.equals(other.apiVersion));
  }

  /** Formats the manager for conflict messages. */
  String displayName() {
    String text = "\"" + name + "\"";
    if (!subresource.isEmpty()) {
      text += " with subresource \"" + subresource + "\"";
    }
    return apply ? text : text + " using " + apiVersion;
  }
}
