package kontiki.orchestrator.apiserver.registry;

import kontiki.orchestrator.api.apply.ManagedFields;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * The rules for a write that restores an object from a backup. It keeps the managedFields that it
 * sends, and a create also keeps the status and the generation. A controller therefore never sees
 * the object without its status, and does not repeat work that is finished. Pure.
 */
public final class RestoredObjects {
  /** The annotation that marks such a write. It is never stored. */
  public static final String MARK = "backup.kontiki.io/restored-object";

  private RestoredObjects() {}

  public static boolean isMarked(JsonObject object) {
    return object.at("metadata", "annotations", MARK) != null;
  }

  /** Returns whether a write is a restore. Other writes are recorded under their field manager. */
  static boolean isRestore(ResourceCall call, JsonObject object) {
    return isMarked(object) && call.subresource().isEmpty() && ManagedFields.isWellFormed(object);
  }

  /** Removes the mark, after admission has checked the permission for it. */
  static void unmark(JsonObject object) {
    if (isMarked(object)) {
      JsonObject metadata = ObjectMetadataAccessor.of(object);
      JsonObject annotations = metadata.ensureObject("annotations");
      annotations.remove(MARK);
      if (annotations.isEmpty()) {
        metadata.remove("annotations");
      }
    }
  }

  /** Gives a new object the status and the generation of the saved one, if that has them. */
  static void keepSavedFields(JsonObject created, JsonObject saved) {
    created.putUnlessNull("status", saved.get("status"));
    ObjectMetadataAccessor.of(created)
        .putUnlessNull("generation", saved.at("metadata", "generation"));
  }
}
