package kontiki.orchestrator.apiserver.definitions;

import java.util.List;
import kontiki.orchestrator.api.custom.Definition;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.registry.DeleteOptions;
import kontiki.orchestrator.apiserver.registry.ObjectMetadataAccessor;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import org.jspecify.annotations.Nullable;

/**
 * Finalizes CRDs that are being deleted: deletes their custom resources, honoring their finalizers,
 * and then removes the CRD's cleanup finalizer. Safe to run in several API servers at once.
 */
record CrdFinalizer(ResourceRegistry registry, StoredResource crds) {

  /**
   * Continues finalizing a CRD.
   *
   * @param objects the custom resources; null if they are not served
   * @param stopServing run after the last object is gone and before the CRD is removed, so that a
   *     client that sees the deletion finds the resource no longer served
   * @return whether finalization is complete
   */
  boolean finish(JsonObject crd, @Nullable StoredResource objects, Runnable stopServing)
      throws InterruptedException {
    if (!ObjectMetadataAccessor.finalizers(crd).contains(Definition.CLEANUP_FINALIZER)) {
      return true;
    }
    if (!stillExists(crd)) {
      return true;
    }
    if (objects != null && !registry.reader().latest(objects, "").objects().isEmpty()) {
      deleteAll(objects);
      if (!registry.reader().latest(objects, "").objects().isEmpty()) {
        return false;
      }
    }
    stopServing.run();
    registry
        .writer()
        .guaranteedUpdate(
            ResourceCall.internal(crds, "", ObjectMetadataAccessor.name(crd)),
            old -> {
              List<String> remaining =
                  ObjectMetadataAccessor.finalizers(old).stream()
                      .filter(each -> !each.equals(Definition.CLEANUP_FINALIZER))
                      .toList();
              ObjectMetadataAccessor.of(old).put("finalizers", JsonArray.copyOf(remaining));
              return old;
            });
    return true;
  }

  /** Returns whether this CRD still exists. A recreated one's objects must not be deleted. */
  private boolean stillExists(JsonObject crd) throws InterruptedException {
    String uid = ObjectMetadataAccessor.uid(crd);
    return registry.reader().latest(crds, "").objects().stream()
        .filter(each -> each.name().equals(ObjectMetadataAccessor.name(crd)))
        .anyMatch(each -> ObjectMetadataAccessor.uid(each.tree()).equals(uid));
  }

  private void deleteAll(StoredResource objects) throws InterruptedException {
    for (CachedObject object : registry.reader().latest(objects, "").objects()) {
      ResourceCall call = ResourceCall.internal(objects, object.namespace(), object.name());
      registry.deleter().deleteIfPresent(call, DeleteOptions.DEFAULT);
    }
  }
}
