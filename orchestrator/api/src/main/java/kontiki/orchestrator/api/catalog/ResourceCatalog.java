package kontiki.orchestrator.api.catalog;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The served resources, indexed by path and by kind. Immutable: {@link #with} and {@link #without}
 * return a new catalog, so readers on any thread have a consistent view.
 */
public final class ResourceCatalog {
  private record Key(String group, String version, String name) {}

  private final List<ResourceType> types;
  private final Map<Key, ResourceType> byPlural = new LinkedHashMap<>();
  private final Map<Key, ResourceType> byKind = new LinkedHashMap<>();
  private final Map<String, List<String>> versions = new TreeMap<>();

  private final Map<GroupVersion, List<ResourceType>> byVersion = new HashMap<>();

  private ResourceCatalog(List<ResourceType> types) {
    this.types = List.copyOf(types);
    for (ResourceType type : types) {
      byPlural.put(new Key(type.group(), type.version(), type.plural()), type);
      byKind.put(new Key(type.group(), type.version(), type.kind()), type);
      byVersion.computeIfAbsent(type.groupVersion(), _ -> new ArrayList<>()).add(type);
      List<String> known = versions.computeIfAbsent(type.group(), group -> new ArrayList<>());
      if (!known.contains(type.version())) {
        known.add(type.version());
      }
    }
    versions.values().forEach(list -> list.sort(VersionOrder.NEWEST_FIRST));
  }

  /** Returns the catalog of built-in Kubernetes resources. */
  public static ResourceCatalog builtin() {
    return Builtin.CATALOG;
  }

  public static ResourceCatalog of(Collection<ResourceType> types) {
    return new ResourceCatalog(List.copyOf(types));
  }

  /** Returns a copy with these resources added, replacing any with the same path. */
  public ResourceCatalog with(Collection<ResourceType> added) {
    Map<Key, ResourceType> all = new LinkedHashMap<>(byPlural);
    for (ResourceType type : added) {
      all.put(new Key(type.group(), type.version(), type.plural()), type);
    }
    return new ResourceCatalog(List.copyOf(all.values()));
  }

  /** Returns a copy without the given resource, in all versions of its group. */
  public ResourceCatalog without(String group, String plural) {
    return new ResourceCatalog(
        types.stream()
            .filter(type -> !(type.group().equals(group) && type.plural().equals(plural)))
            .toList());
  }

  public List<ResourceType> types() {
    return types;
  }

  public @Nullable ResourceType byPlural(String group, String version, String plural) {
    return byPlural.get(new Key(group, version, plural));
  }

  public @Nullable ResourceType byKind(String group, String version, String kind) {
    return byKind.get(new Key(group, version, kind));
  }

  /** Looks up a resource by apiVersion and kind, such as {@code apps/v1} and {@code Deployment}. */
  public @Nullable ResourceType byKind(String apiVersion, String kind) {
    GroupVersion version = GroupVersion.parse(apiVersion);
    return byKind(version.group(), version.version(), kind);
  }

  /** Returns the groups in alphabetical order. The core group, whose name is empty, comes first. */
  public List<String> groups() {
    return List.copyOf(versions.keySet());
  }

  /** Returns a group's versions, preferred first, or an empty list if it is not served. */
  public List<String> versions(String group) {
    return List.copyOf(versions.getOrDefault(group, List.of()));
  }

  public @Nullable String preferredVersion(String group) {
    List<String> known = versions.get(group);
    return known == null ? null : known.getFirst();
  }

  /** Returns the resources of a group version, sorted by plural name. */
  public List<ResourceType> resources(String group, String version) {
    return byVersion.getOrDefault(new GroupVersion(group, version), List.of()).stream()
        .sorted(Comparator.comparing(ResourceType::plural))
        .toList();
  }

  private static final class Builtin {
    static final ResourceCatalog CATALOG = new ResourceCatalog(BuiltinResourceLoader.read());
  }
}
