package kontiki.orchestrator.dashboard.cluster;

import kontiki.orchestrator.cli.client.ResourceDiscovery.Resource;

/**
 * An object that the page asks about. It need not exist. Its path is never that of a subresource.
 *
 * @param namespace empty for a cluster-scoped object
 */
public record Target(Resource resource, String namespace, String name) {
  public Target {
    namespace = resource.namespaced() ? requireSegment("namespace", namespace) : "";
    name = requireSegment("name", name);
  }

  /** Returns a namespace parameter, which may be empty, after checking it. */
  public static String checkNamespace(String namespace) {
    return namespace.isEmpty() ? namespace : requireSegment("namespace", namespace);
  }

  /** Returns whether a name or namespace can be part of an object's path. */
  public static boolean isSegment(String value) {
    return !value.isBlank()
        && !value.matches("\\.{1,2}")
        && !value.contains("/")
        && !value.contains("%");
  }

  private static String requireSegment(String what, String value) {
    if (!isSegment(value)) {
      throw new IllegalArgumentException("the " + what + " is missing or invalid");
    }
    return value;
  }

  public String path() {
    return resource.path(namespace, name);
  }

  public Ref ref() {
    return new Ref(ServedResources.id(resource), resource.kind(), namespace, name);
  }

  /** Returns whether the object belongs to a resource, such as {@code deployments.apps}. */
  public boolean is(String resourceId) {
    return ServedResources.id(resource).equals(resourceId);
  }
}
