package kontiki.orchestrator.apiserver.admission;

import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.registry.StorageCodec;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import kontiki.orchestrator.apiserver.storage.Storage;
import org.jspecify.annotations.Nullable;

/**
 * Looks up objects that admission depends on. Falls back to the datastore on a cache miss, because
 * the object may just have been created. Thread-safe.
 */
public record AdmissionObjectLookup(StoredResource resource, Storage storage) {

  /**
   * Returns a copy of the object, or null if it does not exist.
   *
   * @param namespace empty for a cluster-scoped resource
   */
  public @Nullable JsonObject find(String namespace, String name) {
    JsonObject cached = resource.cachedTree(namespace, name);
    if (cached != null) {
      return cached;
    }
    Storage.Entry entry = storage.get(resource.key(namespace, name)).entry();
    return entry == null ? null : StorageCodec.decode(entry);
  }
}
