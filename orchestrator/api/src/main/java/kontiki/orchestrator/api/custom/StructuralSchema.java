package kontiki.orchestrator.api.custom;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.internal.JsonFields;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.RegularExpressions;
import org.jspecify.annotations.Nullable;

/** A CRD's parsed {@code spec.versions[].schema.openAPIV3Schema}. Immutable and thread-safe. */
public final class StructuralSchema {
  private final JsonObject source;
  private final Map<String, StructuralSchema> properties;
  private final @Nullable StructuralSchema additional;
  private final @Nullable StructuralSchema items;
  private final @Nullable StructuralSchema not;
  private final @Nullable Pattern pattern;

  private StructuralSchema(JsonObject source) {
    this.source = source;
    Map<String, StructuralSchema> named = new LinkedHashMap<>();
    JsonObject declared = JsonFields.objectOrEmpty(source, "properties");
    for (String name : declared.keys()) {
      named.put(name, new StructuralSchema(JsonFields.objectOrEmpty(declared, name)));
    }
    this.properties = Collections.unmodifiableMap(named);
    this.additional =
        Boolean.TRUE.equals(source.get("additionalProperties"))
            ? new StructuralSchema(new JsonObject())
            : child(source, "additionalProperties");
    this.items = child(source, "items");
    this.not = child(source, "not");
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
    return source.objects(key).stream()
        .map(StructuralSchema::new)
        .collect(Collectors.toCollection(ArrayList::new));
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
