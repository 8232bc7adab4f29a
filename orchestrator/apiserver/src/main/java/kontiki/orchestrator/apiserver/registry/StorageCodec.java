package kontiki.orchestrator.apiserver.registry;

import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.apiserver.storage.Storage;
import kontiki.orchestrator.apiserver.storage.UndecodableValueException;

/**
 * The storage encoding of objects: compact JSON that starts with kind, apiVersion and metadata, and
 * omits the resource version, which is the key's revision. JSON is used instead of protobuf so that
 * lists and watches for JSON clients can copy the stored bytes (docs/decisions). Pure.
 */
public final class StorageCodec {
  private StorageCodec() {}

  public static byte[] encode(JsonObject object) {
    JsonObject ordered = new JsonObject(object.size());
    ordered.append("kind", object.get("kind"));
    ordered.append("apiVersion", object.get("apiVersion"));
    JsonObject metadata = new JsonObject();
    object
        .ensureObject("metadata")
        .forEach((key, value) -> {
          if (!key.equals("resourceVersion") && !key.equals("selfLink")) {
            metadata.append(key, value);
          }
        });
    ordered.append("metadata", metadata);
    object.forEach((key, value) -> {
      if (!key.equals("kind") && !key.equals("apiVersion") && !key.equals("metadata")) {
        ordered.append(key, value);
      }
    });
    return Json.write(ordered);
  }

  /**
   * Decodes an entry into a new tree that includes its resource version, or throws {@link
   * UndecodableValueException}.
   */
  public static JsonObject decode(Storage.Entry entry) {
    try {
      return withRevision(Json.parseObject(entry.value(), JsonLimits.TRUSTED), entry.revision());
    } catch (TreeSyntaxException e) {
      throw UndecodableValueException.notAnObject(entry);
    }
  }

  public static JsonObject withRevision(JsonObject object, long revision) {
    object.ensureObject("metadata").put("resourceVersion", Long.toString(revision));
    return object;
  }
}
