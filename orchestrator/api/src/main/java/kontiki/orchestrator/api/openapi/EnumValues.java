package kontiki.orchestrator.api.openapi;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import kontiki.base.files.ClassPathText;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.tree.JsonObject;

/** The values of the enumerated fields of built-in types, from {@code enums.txt}. */
final class EnumValues {
  /** The values by a key such as {@code core/v1 PodSpec.restartPolicy}. */
  static final Map<String, List<String>> BY_FIELD = read();

  private EnumValues() {}

  private static Map<String, List<String>> read() {
    Map<String, List<String>> values = new HashMap<>();
    for (String line : ClassPathText.lines(EnumValues.class, "enums.txt")) {
      if (!line.startsWith("#")) {
        String[] words = line.split(" ", 3);
        values.put(words[0] + " " + words[1], List.of(words[2].split(",", -1)));
      }
    }
    return Map.copyOf(values);
  }

  /** Adds the values of a field, if it has any, to the schema of the field or of its elements. */
  static void addTo(JsonObject property, StructType type, String field) {
    List<String> values = BY_FIELD.get(type.home() + " " + type.name() + "." + field);
    if (values != null) {
      JsonObject elements =
          property.object(property.has("items") ? "items" : "additionalProperties");
      (elements == null ? property : elements).put("enum", values);
    }
  }
}
