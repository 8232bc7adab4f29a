package kontiki.orchestrator.apiserver.registry;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import kontiki.orchestrator.apiserver.status.StatusException;
import org.jspecify.annotations.Nullable;

/**
 * The registry of all resources, with their reader, writer, deleter and patcher. Thread-safe: only
 * the custom resources change at runtime.
 */
public final class ResourceRegistry {
  private final ResourceCatalog builtin;
  private final Map<String, StoredResource> resources;
  private volatile ServedResources served;
  private final ObjectReader reader;
  private final ObjectWriter writer;
  private final ObjectDeleter deleter;
  private final ObjectPatcher patcher;

  /** A snapshot of the served resources. */
  private record ServedResources(ResourceCatalog catalog, Map<String, StoredResource> custom) {}

  public ResourceRegistry(
      ResourceCatalog catalog,
      Collection<StoredResource> resources,
      ObjectReader reader,
      ObjectWriter writer,
      ObjectDeleter deleter) {
    this.builtin = catalog;
    this.served = new ServedResources(catalog, Map.of());
    this.resources = new HashMap<>();
    for (StoredResource each : resources) {
      this.resources.put(each.type().groupResource(), each);
    }
    this.reader = reader;
    this.writer = writer;
    this.deleter = deleter;
    this.patcher = new ObjectPatcher(writer);
  }

  /** Returns each stored resource of a catalog once, in its storage version. */
  public static List<StoredResource> stored(
      ResourceCatalog catalog, Map<String, ResourceStrategy> strategies) {
    Map<String, StoredResource> stored = new LinkedHashMap<>();
    for (String group : catalog.groups()) {
      for (String version : catalog.versions(group)) {
        for (ResourceType type : catalog.resources(group, version)) {
          boolean isStored = type.allows("get") && type.allows("create");
          if (isStored && !isEventAlias(type)) {
            stored.putIfAbsent(
                type.groupResource(),
                StoredResource.of(
                    type,
                    versions(catalog, type),
                    strategies.getOrDefault(type.groupResource(), ResourceStrategy.DEFAULT)));
          }
        }
      }
    }
    return new ArrayList<>(stored.values());
  }

  private static List<ResourceType> versions(ResourceCatalog catalog, ResourceType type) {
    return catalog.types().stream()
        .filter(each -> storedName(each).equals(type.groupResource()))
        .toList();
  }

  /** Events of both groups are the same objects, stored under the core group. */
  private static boolean isEventAlias(ResourceType type) {
    return type.plural().equals("events") && !type.group().isEmpty();
  }

  /** Returns the currently served resources. */
  public ResourceCatalog catalog() {
    return served.catalog();
  }

  /** Replaces the served custom resource versions and their storage, by group and resource. */
  public void setCustomResources(
      Collection<ResourceType> types, Map<String, StoredResource> stored) {
    served = new ServedResources(builtin.with(types), Map.copyOf(stored));
  }

  /** Returns whether a resource is built in, and so cannot be replaced by a CRD. */
  public boolean isBuiltin(ResourceType type) {
    return ResourceCatalog.builtin().types().stream()
        .anyMatch(each -> each.groupResource().equals(type.groupResource()));
  }

  public boolean isStored(ResourceType type) {
    return stored(type) != null;
  }

  private @Nullable StoredResource stored(ResourceType type) {
    return type.builtin()
        ? resources.get(storedName(type))
        : served.custom().get(type.groupResource());
  }

  private static String storedName(ResourceType type) {
    return isEventAlias(type) ? "events" : type.groupResource();
  }

  /** Returns the storage of a type, or a placeholder that is never read for a virtual resource. */
  public StoredResource resource(ResourceType type) {
    StoredResource stored = stored(type);
    return stored != null ? stored : StoredResource.of(type, ResourceStrategy.DEFAULT);
  }

  /**
   * Returns a built-in resource, such as {@code pods} or {@code roles.rbac.authorization.k8s.io}.
   */
  public StoredResource resource(String groupResource) {
    StoredResource stored = resources.get(groupResource);
    if (stored == null) {
      throw new IllegalArgumentException("unknown resource " + groupResource);
    }
    return stored;
  }

  public WatchCache cache(String groupResource) {
    return resource(groupResource).cache();
  }

  /**
   * Returns the cached objects of a resource, or none if its CRD does not exist.
   *
   * @param namespace empty for all
   */
  public List<CachedObject> cachedObjects(String groupResource, String namespace) {
    StoredResource stored =
        resources.getOrDefault(groupResource, served.custom().get(groupResource));
    return stored == null
        ? List.of()
        : stored.cache().snapshot(namespace.isEmpty() ? "" : namespace + "/").objects();
  }

  public ObjectReader reader() {
    return reader;
  }

  public ObjectWriter writer() {
    return writer;
  }

  /** Returns the admission adapter for request objects that are not stored. */
  public AdmissionAdapter admissionAdapter() {
    return writer.admissionAdapter();
  }

  public ObjectDeleter deleter() {
    return deleter;
  }

  public ObjectPatcher patcher() {
    return patcher;
  }

  /** Normalizes and creates an object. Returns false if another API server created it first. */
  public boolean createIfAbsent(ResourceCall call, JsonObject object) {
    try {
      writer.create(call, ObjectPruningAndDefaulting.normalizeInput(call, object, List.of()));
      return true;
    } catch (StatusException e) {
      if (e.code() == 409) {
        return false;
      }
      throw e;
    }
  }
}
