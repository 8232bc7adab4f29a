package kontiki.node.setup.cli.migrate;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import org.jspecify.annotations.Nullable;

/**
 * A key in kube-apiserver's layout.
 *
 * @param name the object's name, preceded by its namespace and a slash if it has one
 * @param builtin the storage version of a built-in resource; null for a custom resource
 */
record RegistryKey(String group, String plural, String name, @Nullable ResourceType builtin) {
  private static final Pattern KEY =
      Pattern.compile(
          "/registry/(services/[^/]+|[^/.]+|([^/.]+\\.[^/]+)/([^/]+))/(.+)", Pattern.DOTALL);

  /** The built-in resources whose prefix is not their plural name. */
  private static final Map<String, String> PREFIXES =
      Map.of(
          "nodes", "minions",
          "replicationcontrollers", "controllers",
          "services", "services/specs",
          "endpoints", "services/endpoints",
          "ingresses", "ingress",
          "customresourcedefinitions", "apiextensions.k8s.io/customresourcedefinitions",
          "apiservices", "apiregistration.k8s.io/apiservices");

  private static final Map<String, ResourceType> BY_PREFIX =
      ResourceRegistry.stored(ResourceCatalog.builtin(), Map.of()).stream()
          .map(StoredResource::type)
          .collect(
              Collectors.toMap(
                  type -> PREFIXES.getOrDefault(type.plural(), type.plural()), type -> type));

  /** Throws IllegalArgumentException unless the key belongs to a resource that Kontiki stores. */
  static RegistryKey parse(String key) {
    Matcher parts = KEY.matcher(key);
    if (!parts.matches()) {
      throw new IllegalArgumentException("this is not the key of a Kubernetes object");
    }
    ResourceType type = BY_PREFIX.get(parts.group(1));
    if (type != null) {
      return new RegistryKey(type.group(), type.plural(), parts.group(4), type);
    }
    if (parts.group(2) == null) {
      throw new IllegalArgumentException("Kontiki does not serve " + parts.group(1));
    }
    return new RegistryKey(parts.group(2), parts.group(3), parts.group(4), null);
  }

  /** Returns the same object's key in Kontiki's layout. */
  String targetKey() {
    return StoredResource.prefixOf(group, plural) + name;
  }

  String resource() {
    return group.isEmpty() ? plural : plural + "." + group;
  }
}
