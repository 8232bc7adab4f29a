package kontiki.orchestrator.apiserver.options;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import kontiki.orchestrator.api.cel.CompilationException;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.api.yaml.Yaml;
import org.jspecify.annotations.Nullable;

/** Parses apiserver.config.k8s.io files. Errors include the path of the invalid field. */
final class ApiServerConfigParser {
  static final String GROUP = "apiserver.config.k8s.io/";

  private ApiServerConfigParser() {}

  static JsonObject read(byte[] text, String kind, String... keys) {
    return checkKind(parse(text), GROUP, kind, keys);
  }

  static JsonObject parse(byte[] text) {
    List<String> duplicates = new ArrayList<>();
    try {
      JsonObject document = Yaml.parseObject(text, JsonLimits.REQUEST, duplicates::add);
      if (!duplicates.isEmpty()) {
        throw new IllegalArgumentException("invalid YAML: " + String.join("; ", duplicates));
      }
      return document;
    } catch (TreeSyntaxException e) {
      throw new IllegalArgumentException("invalid YAML: " + e.getMessage(), e);
    }
  }

  /** Checks and removes the type of a document. The group ends with a slash. */
  static JsonObject checkKind(JsonObject file, String group, String kind, String... keys) {
    if (!file.string("apiVersion", "").startsWith(group) || !file.string("kind", "").equals(kind)) {
      String version = kind.equals("EgressSelectorConfiguration") ? "v1beta1" : "v1";
      throw new IllegalArgumentException(
          "must have apiVersion: " + group + version + ", kind: " + kind);
    }
    file.remove("apiVersion");
    file.remove("kind");
    rejectUnknownFields(file, "", keys);
    return file;
  }

  /** Rejects any field other than {@code keys}, naming it in the error. */
  static void rejectUnknownFields(JsonObject object, String path, String... keys) {
    for (String key : object.keys()) {
      if (!List.of(keys).contains(key)) {
        throw invalidField(
            (path.isEmpty() ? "" : path + ".") + key, "unknown or unsupported field");
      }
    }
  }

  /** Returns an optional field. A value of another type is an error, not a missing value. */
  static <T> T field(JsonObject object, String key, Class<T> type, T fallback) {
    Object value = object.get(key);
    return value == null ? fallback : cast(key, value, type);
  }

  /** Returns an optional list whose items must have one type. */
  static <T> List<T> items(JsonObject object, String key, Class<T> type) {
    return field(object, key, JsonArray.class, new JsonArray()).stream()
        .map(item -> cast(key + "[]", item, type))
        .toList();
  }

  private static <T> T cast(String path, @Nullable Object value, Class<T> type) {
    if (value == null || !type.isInstance(value)) {
      Map<Class<?>, String> names =
          Map.of(JsonObject.class, "a map", JsonArray.class, "a list", Long.class, "an integer");
      throw invalidField(path, "must be " + names.getOrDefault(type, "a string"));
    }
    return type.cast(value);
  }

  static IllegalArgumentException invalidField(String path, String reason) {
    return new IllegalArgumentException(path + ": " + reason);
  }

  /** Compiles an expression, adding the field path to any error. */
  static <T> T compileAt(String path, Supplier<T> compile) {
    try {
      return compile.get();
    } catch (CompilationException e) {
      throw new IllegalArgumentException(path + ": " + e.getMessage(), e);
    }
  }
}
