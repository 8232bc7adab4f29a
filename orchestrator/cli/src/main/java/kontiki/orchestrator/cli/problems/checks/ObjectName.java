package kontiki.orchestrator.cli.problems.checks;

import java.util.Locale;

/**
 * Names an API object.
 *
 * @param namespace empty for a cluster-scoped object
 */
public record ObjectName(String kind, String namespace, String name) {
  /** Returns the form that commands take, such as {@code pod/web-0}. */
  public String typeAndName() {
    return kind.toLowerCase(Locale.ROOT) + "/" + name;
  }
}
