package kontiki.orchestrator.cli.client;

import kontiki.orchestrator.api.patch.JsonPatch;
import kontiki.orchestrator.api.patch.MergePatch;
import kontiki.orchestrator.api.patch.PatchException;
import kontiki.orchestrator.api.patch.StrategicMergePatch;
import kontiki.orchestrator.api.patch.ThreeWayPatch;
import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.PatchType;
import org.jspecify.annotations.Nullable;

/**
 * A patch of one object.
 *
 * @param body a list for a JSON patch, and otherwise an object
 */
public record ObjectPatch(PatchType type, Object body) {

  /**
   * Returns the changes from the original to the modified object, to be applied to the current one.
   * This is a strategic merge patch, except for a custom resource.
   */
  public static ObjectPatch of(JsonObject original, JsonObject modified, JsonObject current) {
    StructType schema = schema(current);
    return new ObjectPatch(
        schema == null ? PatchType.MERGE : PatchType.STRATEGIC,
        ThreeWayPatch.create(schema, original, modified, current));
  }

  public boolean isEmpty() {
    return body instanceof JsonObject changes && changes.isEmpty();
  }

  /** Applies the patch without a server, or throws IllegalArgumentException. */
  public JsonObject applyTo(JsonObject object) {
    try {
      if (type == PatchType.JSON) {
        return JsonPatch.apply(object, body);
      }
      if (!(body instanceof JsonObject changes)) {
        throw new IllegalArgumentException(
            "the patch must be an object; for a list, add --type json");
      }
      if (type == PatchType.MERGE) {
        return MergePatch.apply(object, changes);
      }
      StructType schema = schema(object);
      if (schema == null) {
        throw new IllegalArgumentException("a custom resource needs --type merge or --type json");
      }
      return StrategicMergePatch.apply(schema, object, changes);
    } catch (PatchException e) {
      throw new IllegalArgumentException("cannot apply the patch: " + e.getMessage(), e);
    }
  }

  private static @Nullable StructType schema(JsonObject object) {
    return BuiltinSchemas.forKind(object.string("apiVersion", ""), object.string("kind", ""));
  }
}
