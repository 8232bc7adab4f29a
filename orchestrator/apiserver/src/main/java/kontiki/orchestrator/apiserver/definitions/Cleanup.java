package kontiki.orchestrator.apiserver.definitions;

import java.util.List;
import kontiki.orchestrator.api.custom.Definition;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.registry.Call;
import kontiki.orchestrator.apiserver.registry.DeleteOptions;
import kontiki.orchestrator.apiserver.registry.ObjectMeta;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import kontiki.orchestrator.apiserver.status.StatusException;
import org.jspecify.annotations.Nullable;

/**
 * Finalizes CRDs that are being deleted: deletes their custom resources, honoring their finalizers,
 * and then removes the CRD's cleanup finalizer. Safe to run in several API servers at once.
 */
final class Cleanup {
  private final ResourceRegistry registry;
  private final StoredResource definitions;

  Cleanup(ResourceRegistry registry, StoredResource definitions) {
    this.registry = registry;
    this.definitions = definitions;
  }

  /**
   * Continues finalizing a CRD.
   *
   * @param objects the custom resources; null if they are not served
   * @param stopServing run after the last object is gone and before the CRD is removed, so that a
   *     client that sees the deletion finds the resource no longer served
   * @return whether finalization is complete
   */
  boolean finish(JsonObject definition, @Nullable StoredResource objects, Runnable stopServing)
      throws InterruptedException {
    if (!ObjectMeta.finalizers(definition).contains(Definition.CLEANUP_FINALIZER)) {
      return true;
    }
    if (!isStillThere(definition)) {
      return true;
    }
    if (objects != null && !registry.reader().newest(objects, "").objects().isEmpty()) {
      deleteAll(objects);
      if (!registry.reader().newest(objects, "").objects().isEmpty()) {
        return false;
      }
    }
    stopServing.run();
    registry
        .writer()
        .change(
            Call.internal(definitions, "", ObjectMeta.name(definition)),
            null,
            old -> {
              List<String> left =
                  ObjectMeta.finalizers(old).stream()
                      .filter(each -> !each.equals(Definition.CLEANUP_FINALIZER))
                      .toList();
              ObjectMeta.of(old).put("finalizers", JsonArray.copyOf(left));
              return old;
            });
    return true;
  }

  /**
   * Returns whether this CRD still exists. The objects of a recreated CRD with the same name must
   * not be deleted.
   */
  private boolean isStillThere(JsonObject definition) throws InterruptedException {
    String uid = ObjectMeta.uid(definition);
    return registry.reader().newest(definitions, "").objects().stream()
        .filter(each -> each.name().equals(ObjectMeta.name(definition)))
        .anyMatch(each -> ObjectMeta.uid(each.tree()).equals(uid));
  }

  private void deleteAll(StoredResource objects) throws InterruptedException {
    for (CachedObject object : registry.reader().newest(objects, "").objects()) {
      try {
        registry
            .deleter()
            .delete(
                Call.internal(objects, object.namespace(), object.name()),
                DeleteOptions.of(new JsonObject()));
      } catch (StatusException e) {
        // The object is already deleted.
        if (e.code() != 404) {
          throw e;
        }
      }
    }
  }
}
