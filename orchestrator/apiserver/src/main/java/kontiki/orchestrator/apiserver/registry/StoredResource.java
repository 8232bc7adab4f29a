package kontiki.orchestrator.apiserver.registry;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.custom.Definition;
import kontiki.orchestrator.api.selector.FieldSelector;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import kontiki.orchestrator.apiserver.cache.WatchCacheUpdater;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.orchestrator.apiserver.status.StatusException;
import kontiki.orchestrator.apiserver.storage.UnreadableValue;
import org.jspecify.annotations.Nullable;

/**
 * A resource in the datastore, shared by all of its served versions.
 *
 * @param type the storage version
 * @param versions all served versions
 * @param prefix the prefix of its keys, ending in '/'
 */
public record StoredResource(
    ResourceType type,
    List<ResourceType> versions,
    String prefix,
    WatchCache cache,
    ResourceStrategy strategy) {

  /** The strategy shared by all custom resources, which differ only in their schemas. */
  private static final ResourceStrategy CUSTOM =
      new ResourceStrategy() {
        @Override
        public boolean hasGeneration() {
          return true;
        }

        @Override
        public boolean requiresResourceVersion() {
          return true;
        }
      };

  /** Creates a single-version resource with an empty cache. */
  public static StoredResource of(ResourceType type, ResourceStrategy strategy) {
    return of(type, List.of(type), strategy);
  }

  /** Creates a resource with an empty cache. */
  public static StoredResource of(
      ResourceType type, List<ResourceType> versions, ResourceStrategy strategy) {
    String prefix = prefixOf(type.group(), type.plural());
    return new StoredResource(
        type, versions, prefix, new WatchCache(prefix, SelectableFields.of(type)), strategy);
  }

  /** Creates a custom resource with an empty cache. */
  public static StoredResource of(Definition definition) {
    ResourceType type = definition.stored();
    String prefix = prefixOf(type.group(), type.plural());
    return new StoredResource(
        type,
        definition.served(),
        prefix,
        new WatchCache(prefix, SelectableFields.of(definition)),
        CUSTOM);
  }

  /** Returns the prefix of the keys of a resource. The core group is empty. */
  public static String prefixOf(String group, String plural) {
    return WatchCacheUpdater.ROOT + (group.isEmpty() ? "core" : group) + "/" + plural + "/";
  }

  /** Returns the version with this apiVersion, such as {@code apps/v1}, if there is one. */
  Optional<ResourceType> version(String apiVersion) {
    return Stream.concat(Stream.of(type), versions.stream())
        .filter(version -> version.apiVersion().equals(apiVersion))
        .findFirst();
  }

  /** Returns an object's storage key. The namespace is empty for cluster-scoped resources. */
  public String key(String namespace, String name) {
    return namespace.isEmpty() ? prefix + name : prefix + namespace + "/" + name;
  }

  /** Returns an object from the cache, or null if it is not there. */
  public @Nullable CachedObject cached(String namespace, String name) {
    return cache.get(key(namespace, name));
  }

  /** Returns a copy of an object from the cache, or null if it is not there. */
  public @Nullable JsonObject cachedTree(String namespace, String name) {
    CachedObject cached = cached(namespace, name);
    return cached == null ? null : cached.tree();
  }

  /** Returns whether a version supports a field in field selectors. */
  public static boolean allowsField(ResourceType version, String field) {
    return SelectableFields.allows(version, field);
  }

  /** Translates a selector to the field names of the storage version. */
  public static FieldSelector storedFields(ResourceType version, FieldSelector selector) {
    return new FieldSelector(
        selector.terms().stream()
            .map(term ->
                new FieldSelector.Term(
                    SelectableFields.storedName(version, term.field()), term.equal(), term.value()))
            .toList());
  }

  /**
   * Fails a list or watch that includes an unreadable value.
   *
   * @param name the only name that the request selects; empty for any
   */
  public void requireReadable(List<UnreadableValue> unreadable, String name) {
    if (unreadable.isEmpty()) {
      return;
    }
    List<UnreadableValue> included =
        unreadable.stream()
            .filter(one -> name.isEmpty() || one.key().endsWith("/" + name))
            .toList();
    if (!included.isEmpty()) {
      throw ApiErrors.storeReadError(type.group(), type.plural(), included);
    }
  }

  public StatusException notFound(String name) {
    return ApiErrors.notFound(type.group(), type.plural(), name);
  }

  public StatusException forbidden(String name, String message) {
    return ApiErrors.forbidden(type.group(), type.plural(), name, message);
  }
}
