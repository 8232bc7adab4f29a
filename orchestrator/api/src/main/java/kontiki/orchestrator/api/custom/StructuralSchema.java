package kontiki.orchestrator.api.custom;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.RegularExpressions;
import org.jspecify.annotations.Nullable;

/** A CRD's parsed {@code spec.versions[].schema.openAPIV3Schema}. Immutable and thread-safe. */
public final class StructuralSchema {
  /** The fields that every resource has, whether or not its schema declares them. */
  static final List<String> RESOURCE_FIELDS = List.of("apiVersion", "kind", "metadata");

  /** Receives a list or object with its schema and field path. */
  interface Visitor {
    void visit(StructuralSchema schema, Object value, String path);
  }

  private final JsonObject source;
  private final Map<String, StructuralSchema> properties;
  private final @Nullable StructuralSchema additional;
  private final @Nullable StructuralSchema items;
  private final @Nullable StructuralSchema not;
  private final @Nullable Pattern pattern;
  private final Map<String, List<StructuralSchema>> junctors = new LinkedHashMap<>();

  private StructuralSchema(JsonObject source) {
    this.source = source;
    Map<String, StructuralSchema> named = new LinkedHashMap<>();
    JsonObject declared = source.objectOrEmpty("properties");
    for (String name : declared.keys()) {
      named.put(name, new StructuralSchema(declared.objectOrEmpty(name)));
    }
    this.properties = Collections.unmodifiableMap(named);
    this.additional =
        Boolean.TRUE.equals(source.get("additionalProperties"))
            ? new StructuralSchema(new JsonObject())
            : child(source, "additionalProperties");
    this.items = child(source, "items");
    this.not = child(source, "not");
    for (String key : List.of("allOf", "anyOf", "oneOf")) {
      if (source.get(key) != null) {
        junctors.put(key, source.objects(key).stream().map(StructuralSchema::new).toList());
      }
    }
    String expression = source.string("pattern", "");
    this.pattern = expression.isEmpty() ? null : compile(expression);
  }

  /**
   * Compiles a pattern. An earlier release may have stored a pattern that exceeds the current
   * limits. Existing objects must stay readable, so it is replaced by a pattern that matches no new
   * value and whose text explains why.
   */
  private static Pattern compile(String expression) {
    try {
      return RegularExpressions.compile(expression);
    } catch (PatternSyntaxException invalid) {
      return RegularExpressions.compile(
          "$" + Pattern.quote("the pattern in the CRD must be fixed: " + invalid.getDescription()));
    }
  }

  /**
   * Parses a schema.
   *
   * @param source a JSONSchemaProps, which must not be modified afterwards
   */
  public static StructuralSchema of(JsonObject source) {
    return new StructuralSchema(source);
  }

  private static @Nullable StructuralSchema child(JsonObject source, String key) {
    JsonObject schema = source.object(key);
    return schema == null ? null : new StructuralSchema(schema);
  }

  /** Returns the schema as written in the CRD. */
  public JsonObject source() {
    return source;
  }

  /** Returns the value's type, or an empty string if the schema does not specify one. */
  public String type() {
    return source.string("type", "");
  }

  public Map<String, StructuralSchema> properties() {
    return properties;
  }

  /** Returns the {@code additionalProperties} schema, or null if there is none. */
  public @Nullable StructuralSchema additional() {
    return additional;
  }

  public @Nullable StructuralSchema items() {
    return items;
  }

  public @Nullable StructuralSchema not() {
    return not;
  }

  /** Returns the pattern that a string value must match, or null if there is none. */
  public @Nullable Pattern pattern() {
    return pattern;
  }

  /** Returns the schemas under {@code allOf}, {@code anyOf} or {@code oneOf}. */
  public List<StructuralSchema> all(String key) {
    return new ArrayList<>(junctors.getOrDefault(key, List.of()));
  }

  /** Returns whether unknown fields are errors, instead of being pruned. */
  boolean forbidsAdditional() {
    return properties.isEmpty() && Boolean.FALSE.equals(source.get("additionalProperties"));
  }

  boolean hasJunctors() {
    return not != null || !junctors.isEmpty();
  }

  /** Returns the schema of an object's field, or null if the field is unknown. */
  @Nullable StructuralSchema field(String key) {
    return properties.getOrDefault(key, additional);
  }

  /** Returns an item's identity in a set or map list, or null if the list allows duplicates. */
  @Nullable Object itemKey(@Nullable Object item) {
    return switch (listType()) {
      case "set" -> item;
      case "map" -> {
        JsonObject keys = new JsonObject();
        for (String key : listKeys()) {
          if (item instanceof JsonObject object && object.has(key)) {
            keys.put(key, object.get(key));
          }
        }
        yield keys;
      }
      default -> null;
    };
  }

  /** Visits the lists and objects in a value of this schema that the schema describes. */
  void visit(@Nullable Object value, String path, Visitor visitor) {
    if (value instanceof JsonObject object) {
      visitor.visit(this, object, path);
      object.forEach((key, child) -> {
        StructuralSchema field = isContainer(child) ? field(key) : null;
        if (field != null) {
          String property = path.isEmpty() ? key : path + "." + key;
          field.visit(
              child, properties.containsKey(key) ? property : path + "[" + key + "]", visitor);
        }
      });
    } else if (value instanceof JsonArray list) {
      visitor.visit(this, list, path);
      for (int i = 0; items != null && i < list.size(); i++) {
        if (isContainer(list.get(i))) {
          items.visit(list.get(i), path + "[" + i + "]", visitor);
        }
      }
    }
  }

  private static boolean isContainer(@Nullable Object value) {
    return value instanceof JsonObject || value instanceof JsonArray;
  }

  /** Returns the default value, or null if there is none. */
  public @Nullable Object defaultValue() {
    return source.get("default");
  }

  public boolean nullable() {
    return source.bool("nullable");
  }

  public boolean preservesUnknownFields() {
    return source.bool("x-kubernetes-preserve-unknown-fields");
  }

  public boolean embedsResource() {
    return source.bool("x-kubernetes-embedded-resource");
  }

  public boolean isIntOrString() {
    return source.bool("x-kubernetes-int-or-string");
  }

  /** Returns the list type for merging and validation: atomic, set or map. */
  public String listType() {
    return source.string("x-kubernetes-list-type", "atomic");
  }

  public List<String> listKeys() {
    return source.strings("x-kubernetes-list-map-keys");
  }

  public boolean isAtomicMap() {
    return source.string("x-kubernetes-map-type", "").equals("atomic");
  }

  @Override
  public String toString() {
    return source.toString();
  }
}
