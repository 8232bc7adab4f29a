package kontiki.orchestrator.api.defaults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.GoldenApiObjects;
import kontiki.orchestrator.api.GoldenApiObjects.Golden;
import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.schema.TypedReader;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Checks that objects get the same defaults as in Kubernetes. */
class DefaultsTest {
  private static final Path TABLE =
      Path.of("src/test/resources/kontiki/orchestrator/api/defaults/defaults.txt");

  @Test
  void defaultsMatchKubernetes() throws IOException {
    String table = Files.readString(TABLE);
    List<String> found = new ArrayList<>();
    for (String line : table.lines().filter(line -> !line.startsWith("  ")).toList()) {
      found.add(line);
      if (line.startsWith("{")) {
        JsonObject object = Json.parseObject(line.replace('\'', '"'));
        StructType type =
            BuiltinSchemas.forKind(object.string("apiVersion", ""), object.string("kind", ""));
        JsonObject read = TypedReader.read(type, object);
        added("", read.deepCopy(), Defaults.apply(type, read), found);
      }
    }
    String made = String.join("\n", found) + "\n";
    if (Boolean.getBoolean("golden.rewrite")) {
      Files.writeString(TABLE, made);
    }
    assertThat(made).isEqualTo(table);
  }

  /** Collects the path of each value that defaulting added or changed. */
  private static void added(
      String path, @Nullable Object before, @Nullable Object after, List<String> found) {
    switch (after) {
      case JsonObject object when !object.isEmpty() -> {
        JsonObject old = before instanceof JsonObject known ? known : new JsonObject();
        object.forEach((key, value) -> {
          String name =
              key.indexOf('.') < 0 ? (path.isEmpty() ? "" : ".") + key : "['" + key + "']";
          added(path + name, old.get(key), value, found);
        });
      }
      case JsonArray list when !list.isEmpty() -> {
        JsonArray old = before instanceof JsonArray known ? known : new JsonArray();
        for (int i = 0; i < list.size(); i++) {
          added(path + "[" + i + "]", i < old.size() ? old.get(i) : null, list.get(i), found);
        }
      }
      case null -> {
        // Ignore fields that are serialized even when empty.
      }
      default -> {
        if (!after.equals(before)) {
          found.add("  " + path + "=" + Json.writeText(after).replace('"', '\''));
        }
      }
    }
  }

  @Test
  void defaultingIsIdempotent() {
    for (Golden golden : GoldenApiObjects.all()) {
      JsonObject object = Json.parseObject(golden.json());
      StructType type =
          BuiltinSchemas.forKind(object.string("apiVersion", ""), object.string("kind", ""));
      if (type != null) {
        JsonObject once = Defaults.apply(type, object);
        String text = once.toString();
        assertThat(Defaults.apply(type, once)).hasToString(text);
      }
    }
  }
}
