package kontiki.orchestrator.apiserver.options;

import java.util.List;
import java.util.function.Supplier;
import kontiki.orchestrator.api.cel.CompilationException;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.api.yaml.Yaml;

/** Parses apiserver.config.k8s.io files. Errors include the path of the invalid field. */
final class ApiServerConfigParser {
  private static final String GROUP = "apiserver.config.k8s.io/";

  private ApiServerConfigParser() {}

  static JsonObject read(byte[] text, String kind, String... keys) {
    JsonObject file;
    try {
      file = Yaml.parseObject(text, JsonLimits.REQUEST, field -> {});
    } catch (TreeSyntaxException e) {
      throw new IllegalArgumentException("invalid YAML: " + e.getMessage(), e);
    }
    if (!file.string("apiVersion", "").startsWith(GROUP) || !file.string("kind", "").equals(kind)) {
      throw new IllegalArgumentException("must have apiVersion: " + GROUP + "v1, kind: " + kind);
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
