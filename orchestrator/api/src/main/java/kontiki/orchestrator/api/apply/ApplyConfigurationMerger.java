package kontiki.orchestrator.api.apply;

import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Merges an apply configuration into an object like server-side apply, but without tracking
 * ownership. Fields that the configuration omits are kept. Pure.
 */
public final class ApplyConfigurationMerger {
  private ApplyConfigurationMerger() {}

  /**
   * Returns the object merged with the configuration. Neither argument is modified.
   *
   * @throws IllegalArgumentException if the configuration sets an atomic list, map or struct,
   *     because the parts that it omits would be lost
   */
  public static JsonObject merge(StructType type, JsonObject object, JsonObject configuration) {
    MergeSchema shape = MergeSchema.of(type);
    List<String> atomic = new ArrayList<>();
    findAtomic(shape, configuration, "", atomic);
    if (!atomic.isEmpty()) {
      throw new IllegalArgumentException(
          "error applying patch: invalid ApplyConfiguration: may not mutate atomic arrays, maps or"
              + " structs: "
              + String.join(", ", atomic));
    }
    return StructuredMerge.merge(shape, object, configuration);
  }

  private static void findAtomic(
      MergeSchema shape, @Nullable Object value, String path, List<String> atomic) {
    boolean isContainer = value instanceof JsonObject || value instanceof JsonArray;
    if (isContainer && shape.granularity() == MergeSchema.Granularity.LEAF) {
      atomic.add(path);
    } else if (value instanceof JsonObject object) {
      object.forEach((key, child) -> findAtomic(shape.child(key), child, path + "." + key, atomic));
    } else if (value instanceof JsonArray items) {
      for (int i = 0; i < items.size(); i++) {
        findAtomic(shape.item(), items.get(i), path + "[" + i + "]", atomic);
      }
    }
  }
}
