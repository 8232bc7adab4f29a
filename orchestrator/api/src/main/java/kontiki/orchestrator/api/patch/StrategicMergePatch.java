package kontiki.orchestrator.api.patch;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import kontiki.orchestrator.api.schema.Field;
import kontiki.orchestrator.api.schema.Merge;
import kontiki.orchestrator.api.schema.Schema;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Applies strategic merge patches (apimachinery, pkg/util/strategicpatch). They work like JSON
 * merge patches, except that lists with the merge strategy are merged item by item, using the
 * field's merge key. Directives in the patch override this: {@code $patch: replace|delete|merge},
 * {@code $retainKeys}, {@code $deleteFromPrimitiveList/FIELD}, {@code $setElementOrder/FIELD}.
 * Pure: neither argument is modified.
 */
public final class StrategicMergePatch {
  static final String DIRECTIVE = "$patch";
  static final String RETAIN_KEYS = "$retainKeys";
  static final String DELETE_PREFIX = "$deleteFromPrimitiveList/";
  static final String ORDER_PREFIX = "$setElementOrder/";
  private static final Set<String> DIRECTIVES = Set.of("replace", "delete", "merge");

  private StrategicMergePatch() {}

  /** Returns an object of the given type with the patch applied. */
  public static JsonObject apply(StructType type, JsonObject object, JsonObject patch) {
    return mergeObject(PatchSchema.of(type), object.deepCopy(), patch.deepCopy());
  }

  /** The schema of an object's fields: a struct type, or the schema of all values of a map. */
  record PatchSchema(@Nullable StructType struct, @Nullable Schema values) {
    static final PatchSchema UNKNOWN = new PatchSchema(null, null);

    static PatchSchema of(StructType struct) {
      return new PatchSchema(struct, null);
    }

    static PatchSchema of(@Nullable Schema schema) {
      if (schema == null) {
        return UNKNOWN;
      }
      return switch (schema.kind()) {
        case STRUCT, SCHEMA_OR_BOOL, SCHEMA_OR_ARRAY, SCHEMA_OR_STRINGS -> of(schema.struct());
        case MAP -> new PatchSchema(null, schema.element());
        default -> UNKNOWN;
      };
    }

    @Nullable Schema field(String key) {
      if (struct == null) {
        return values;
      }
      Field field = struct.find(key);
      return field == null ? null : field.schema();
    }
  }

  /** Merges the patch into the original. Both may be modified. */
  static JsonObject mergeObject(PatchSchema patchSchema, JsonObject original, JsonObject patch) {
    Object directive = patch.remove(DIRECTIVE);
    if (directive != null) {
      checkDirective(directive);
      if (directive.equals("replace")) {
        return patch;
      }
      if (directive.equals("delete")) {
        return new JsonObject();
      }
    }
    retainKeys(original, patch);
    orderLists(patchSchema, original, patch);
    for (int i = 0; i < patch.size(); i++) {
      mergeField(patchSchema, original, patch.keyAt(i), patch.valueAt(i));
    }
    return original;
  }

  static void checkDirective(Object directive) {
    if (!(directive instanceof String text) || !DIRECTIVES.contains(text)) {
      throw PatchException.failedMerge("unknown patch type: " + directive);
    }
  }

  private static void retainKeys(JsonObject original, JsonObject patch) {
    Object directive = patch.remove(RETAIN_KEYS);
    if (directive == null) {
      return;
    }
    if (!(directive instanceof JsonArray keys)) {
      throw PatchException.malformed("invalid patch format of retainKeys: a list is expected");
    }
    for (int i = 0; i < patch.size(); i++) {
      String key = patch.keyAt(i);
      if (patch.valueAt(i) != null && !key.startsWith("$") && !keys.contains(key)) {
        throw PatchException.malformed(
            "there are items in the patch but not in the retainKeys list: " + key);
      }
    }
    for (String key : original.keys()) {
      if (!keys.contains(key)) {
        original.remove(key);
      }
    }
  }

  /** Merges the lists that have a $setElementOrder directive, and removes them from the patch. */
  private static void orderLists(PatchSchema patchSchema, JsonObject original, JsonObject patch) {
    for (String key : patch.keys()) {
      if (key.startsWith(ORDER_PREFIX)) {
        String name = key.substring(ORDER_PREFIX.length());
        if (!(patch.remove(key) instanceof JsonArray order)) {
          throw PatchException.malformed(
              "invalid patch format of setElementOrder: a list is expected");
        }
        Schema schema = patchSchema.field(name);
        String mergeKey = schema == null ? null : schema.merge().patchKey();
        if (patch.get(name) instanceof JsonArray items) {
          StrategicListMerger.checkOrder(items, order, mergeKey);
        }
        JsonArray before =
            original.get(name) instanceof JsonArray list ? list.deepCopy() : new JsonArray();
        Object deletions = patch.remove(DELETE_PREFIX + name);
        if (deletions != null) {
          mergeField(patchSchema, original, DELETE_PREFIX + name, deletions);
        }
        if (patch.has(name)) {
          Object value = patch.remove(name);
          mergeField(patchSchema, original, name, value);
        }
        if (original.get(name) instanceof JsonArray merged) {

          original.put(name, StrategicListMerger.reorder(merged, before, order, mergeKey));
        }
      }
    }
  }

  private static void mergeField(
      PatchSchema patchSchema, JsonObject original, String key, @Nullable Object value) {
    if (key.startsWith(DELETE_PREFIX)) {
      String name = key.substring(DELETE_PREFIX.length());
      if (!(value instanceof JsonArray deleted)) {
        throw PatchException.malformed(
            "invalid patch format of deleteFromPrimitiveList: a list is expected");
      }
      if (original.get(name) instanceof JsonArray list) {
        list.removeAll(new HashSet<>(deleted));
      }
      return;
    }
    if (value == null) {
      original.remove(key);
      return;
    }
    Schema schema = patchSchema.field(key);
    Merge merge = schema == null ? Merge.PLAIN : schema.merge();
    Object present = original.get(key);
    switch (value) {
      case JsonObject patch -> {
        boolean replaces = merge.patchStrategies().contains("replace");
        JsonObject target =
            present instanceof JsonObject existing && !replaces ? existing : new JsonObject();
        original.put(key, mergeObject(PatchSchema.of(schema), target, patch));
      }
      case JsonArray patch -> original.put(key, mergeList(schema, merge, present, patch));
      default -> original.put(key, value);
    }
  }

  private static List<Object> mergeList(
      @Nullable Schema schema, Merge merge, @Nullable Object present, JsonArray patch) {
    if (schema == null || schema.kind() != Schema.Kind.LIST || !merge.patchMerges()) {
      return StrategicListMerger.stripDirectives(patch);
    }
    PatchSchema items = PatchSchema.of(schema.element());
    return present instanceof JsonArray existing
        ? StrategicListMerger.merge(items, merge.patchKey(), existing, patch)
        : StrategicListMerger.create(items, patch);
  }
}
