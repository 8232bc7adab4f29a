package kontiki.orchestrator.client;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespaced;
import org.jspecify.annotations.Nullable;

/**
 * Identifies an API resource.
 *
 * @param group the API group; empty for the core group
 * @param plural the resource name in paths, such as {@code pods}
 */
public record ResourceRef(
    String group, String version, String plural, String kind, boolean namespaced) {
  private static final ClassValue<ResourceRef> BY_CLASS =
      new ClassValue<>() {
        @Override
        protected ResourceRef computeValue(Class<?> type) {
          return fromAnnotations(type);
        }
      };

  /** Returns the reference for a typed model, from its annotations. */
  public static ResourceRef of(Class<? extends HasMetadata> type) {
    return BY_CLASS.get(type);
  }

  private static ResourceRef fromAnnotations(Class<?> type) {
    String group = HasMetadata.getGroup(type);
    return new ResourceRef(
        group == null ? "" : group,
        HasMetadata.getVersion(type),
        HasMetadata.getPlural(type),
        HasMetadata.getKind(type),
        Namespaced.class.isAssignableFrom(type));
  }

  /** Returns the API version, such as {@code v1} or {@code apps/v1}. */
  public String apiVersion() {
    return group.isEmpty() ? version : group + "/" + version;
  }

  /** Returns the group-qualified name, such as {@code pods} or {@code deployments.apps}. */
  public String qualifiedName() {
    return group.isEmpty() ? plural : plural + "." + group;
  }

  /** Returns the path of a collection, an object or a subresource. */
  public String path(
      @Nullable String namespace, @Nullable String name, @Nullable String subresource) {
    StringBuilder out = new StringBuilder(group.isEmpty() ? "/api/" : "/apis/");
    out.append(apiVersion());
    if (namespaced && namespace != null) {
      out.append("/namespaces/").append(escape(namespace));
    }
    out.append('/').append(plural);
    if (name != null) {
      out.append('/').append(escape(name));
    }
    if (subresource != null) {
      out.append('/').append(subresource);
    }
    return out.toString();
  }

  private static String escape(String segment) {
    if (segment.isEmpty()) {
      throw new IllegalArgumentException("a name in an API path must not be empty");
    }
    return ApiRequest.escape(segment);
  }
}
