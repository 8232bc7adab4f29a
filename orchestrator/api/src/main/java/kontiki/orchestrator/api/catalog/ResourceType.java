package kontiki.orchestrator.api.catalog;

import java.util.List;
import kontiki.orchestrator.api.custom.CustomVersion;
import org.jspecify.annotations.Nullable;

/**
 * A resource in one API version, as served at a path like {@code
 * /apis/apps/v1/namespaces/x/deployments}. Describes both built-in and custom resources.
 *
 * @param group the API group, empty for the core group
 * @param plural the lower-case name used in the path
 * @param singular the lower-case singular name
 * @param namespaced whether the resource is namespaced
 * @param verbs the supported verbs, in alphabetical order
 * @param categories the categories it belongs to, such as {@code all}
 * @param custom the CRD version that defines it, or null for a built-in resource
 */
public record ResourceType(
    String group,
    String version,
    String kind,
    String plural,
    String singular,
    List<String> shortNames,
    boolean namespaced,
    List<String> verbs,
    List<String> categories,
    List<Subresource> subresources,
    @Nullable CustomVersion custom) {
  public ResourceType {
    shortNames = List.copyOf(shortNames);
    verbs = List.copyOf(verbs);
    categories = List.copyOf(categories);
    subresources = List.copyOf(subresources);
  }

  /** Returns whether this is a built-in resource rather than a custom resource. */
  public boolean builtin() {
    return custom == null;
  }

  public GroupVersion groupVersion() {
    return new GroupVersion(group, version);
  }

  public String apiVersion() {
    return group.isEmpty() ? version : group + "/" + version;
  }

  public String listKind() {
    return kind + "List";
  }

  public boolean allows(String verb) {
    return verbs.contains(verb);
  }

  public boolean hasSubresource(String name) {
    return subresource(name) != null;
  }

  public @Nullable Subresource subresource(String name) {
    for (Subresource subresource : subresources) {
      if (subresource.name().equals(name)) {
        return subresource;
      }
    }
    return null;
  }

  /** Returns the name for messages: {@code deployments.apps}, or {@code pods} in the core group. */
  public String groupResource() {
    return group.isEmpty() ? plural : plural + "." + group;
  }

  /** Returns the collection path, with the namespace, if any, for a namespaced resource. */
  public String path(@Nullable String namespace) {
    String prefix = groupVersion().path();
    return namespaced && namespace != null
        ? prefix + "/namespaces/" + namespace + "/" + plural
        : prefix + "/" + plural;
  }
}
