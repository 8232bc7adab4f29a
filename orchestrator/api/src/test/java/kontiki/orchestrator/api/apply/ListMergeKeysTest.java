package kontiki.orchestrator.api.apply;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.api.patch.StrategicMergePatch;
import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.schema.Field;
import kontiki.orchestrator.api.schema.Schema;
import kontiki.orchestrator.api.schema.Schema.Kind;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.Test;

/**
 * Checks that every list of objects in the built-in kinds uses the same merge keys as Kubernetes.
 */
class ListMergeKeysTest {
  /** Returns the types that the built-in kinds consist of. */
  private static Set<StructType> types() {
    Set<StructType> seen = new HashSet<>();
    Deque<StructType> next = new ArrayDeque<>();
    ResourceCatalog.builtin().types().forEach(type -> next.add(BuiltinSchemas.of(type)));
    while (!next.isEmpty()) {
      StructType type = next.remove();
      if (seen.add(type)) {
        for (int i = 0; i < type.size(); i++) {
          Schema schema = type.field(i).schema();
          while (schema.kind() == Kind.LIST || schema.kind() == Kind.MAP) {
            schema = schema.element();
          }
          if (schema.kind() == Kind.STRUCT || schema.kind().name().startsWith("SCHEMA_OR")) {
            next.add(schema.struct());
          }
        }
      }
    }
    return seen;
  }

  @Test
  void listsMergeByTheirKeys() throws IOException {
    Set<String> merged = new TreeSet<>();
    for (StructType type : types()) {
      for (int i = 0; i < type.size(); i++) {
        Field field = type.field(i);
        boolean objects =
            field.schema().kind() == Kind.LIST && field.schema().element().kind() == Kind.STRUCT;
        if (objects) {
          String keys = byApply(type, field) + " " + byPatch(type, field);
          if (!keys.equals("- -")) {
            merged.add(type + " " + field.name() + " " + keys);
          }
        }
      }
    }
    try (InputStream file = ListMergeKeysTest.class.getResourceAsStream("lists.txt")) {
      String known = new String(file.readAllBytes(), StandardCharsets.UTF_8);
      assertThat(merged)
          .containsExactlyElementsOf(
              known.lines().filter(line -> !line.startsWith("#")).sorted().toList());
    }
  }

  private static String byApply(StructType type, Field field) {
    List<String> keys = field.schema().merge().listKeys();
    MergeSchema shape = MergeSchema.of(type);
    JsonObject live = list(field, keys, 1);
    assertThat(StructuredMerge.merge(shape, live, list(field, keys, 1)).objects(field.name()))
        .as("one of %s %s applied again", type, field.name())
        .hasSize(1);
    assertThat(StructuredMerge.merge(shape, live, list(field, keys, 2)).objects(field.name()))
        .as("another of %s %s applied", type, field.name())
        .hasSize(keys.isEmpty() ? 1 : 2);
    return keys.isEmpty() ? "-" : String.join(",", keys);
  }

  private static String byPatch(StructType type, Field field) {
    String key = field.schema().merge().patchKey();
    List<String> keys = key == null ? List.of() : List.of(key);
    JsonObject live = list(field, keys, 1);
    assertThat(StrategicMergePatch.apply(type, live, list(field, keys, 1)).objects(field.name()))
        .as("one of %s %s patched", type, field.name())
        .hasSize(1);
    assertThat(StrategicMergePatch.apply(type, live, list(field, keys, 2)).objects(field.name()))
        .as("another of %s %s patched in", type, field.name())
        .hasSize(keys.isEmpty() ? 1 : 2);
    return key == null ? "-" : key;
  }

  /** Returns an object whose list has one item with a value for each key. */
  private static JsonObject list(Field field, List<String> keys, int value) {
    JsonObject item = new JsonObject();
    for (String key : keys) {
      Field known = field.schema().element().struct().find(key);
      assertThat(known).as("%s of %s", key, field.name()).isNotNull();
      item.put(key, known.schema().kind() == Kind.INT32 ? value : "item-" + value);
    }
    return JsonObject.of(field.name(), JsonArray.of(item));
  }
}
