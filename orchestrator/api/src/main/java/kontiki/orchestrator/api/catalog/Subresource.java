package kontiki.orchestrator.api.catalog;

import java.util.List;

/**
 * A subresource, such as {@code pods/log}.
 *
 * @param name the last segment of the path
 * @param group the API group of its kind, empty for the core group
 * @param version the API version of its kind
 * @param kind the kind of the request body
 * @param verbs the supported verbs
 */
public record Subresource(
    String name, String group, String version, String kind, List<String> verbs) {
  public Subresource {
    verbs = List.copyOf(verbs);
  }

  public boolean allows(String verb) {
    return verbs.contains(verb);
  }
}
