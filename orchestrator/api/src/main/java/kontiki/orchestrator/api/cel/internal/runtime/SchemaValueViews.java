package kontiki.orchestrator.api.cel.internal.runtime;

import com.google.common.collect.Lists;
import java.util.AbstractMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Presents the values of a schema as CEL sees them: sets and map lists are {@link KeyedList}s, and
 * null properties are absent. The views copy nothing. Immutable and thread-safe.
 */
public final class SchemaValueViews {
  private static final SchemaValueViews NONE = new SchemaValueViews(null, Map.of(), null, false);

  /** The key fields of a map list, empty for a set, and null for any other value. */
  private final @Nullable List<String> keys;

  private final Map<String, SchemaValueViews> properties;

  /** The views for list items or map values, or null if those need none. */
  private final @Nullable SchemaValueViews elements;

  private final boolean hasNullableProperty;

  private SchemaValueViews(
      @Nullable List<String> keys,
      Map<String, SchemaValueViews> properties,
      @Nullable SchemaValueViews elements,
      boolean hasNullableProperty) {
    this.hasNullableProperty = hasNullableProperty;
    this.keys = keys;
    this.properties = properties;
    this.elements = elements;
  }

  public static SchemaValueViews of(@Nullable JsonObject schema) {
    if (schema == null) {
      return NONE;
    }
    Map<String, SchemaValueViews> properties = new HashMap<>();
    JsonObject declared = schema.objectOrEmpty("properties");
    declared.keys().forEach(name -> properties.put(name, of(declared.object(name))));
    properties.values().removeIf(SchemaValueViews::isEmpty);
    SchemaValueViews elements =
        of(schema.object(schema.has("items") ? "items" : "additionalProperties"));
    boolean hasNullableProperty =
        declared.keys().stream().anyMatch(name -> declared.objectOrEmpty(name).bool("nullable"));
    return switch (schema.string("x-kubernetes-list-type", "")) {
      case "set" -> new SchemaValueViews(List.of(), Map.of(), null, false);
      case "map" ->
          new SchemaValueViews(
              schema.strings("x-kubernetes-list-map-keys"), Map.of(), elements, false);
      default ->
          new SchemaValueViews(
              null, properties, elements.isEmpty() ? null : elements, hasNullableProperty);
    };
  }

  private boolean isEmpty() {
    return keys == null && properties.isEmpty() && elements == null && !hasNullableProperty;
  }

  /** Returns the CEL value for a JSON value of this schema. */
  public Object view(@Nullable Object value) {
    if (!isEmpty() && value instanceof JsonArray list) {
      List<Object> items = Lists.transform(list, elementViews()::view);
      return keys == null ? items : new KeyedList(items, keys);
    }
    return !isEmpty() && value instanceof JsonObject object
        ? new ObjectView(object)
        : CelValues.of(value);
  }

  private SchemaValueViews elementViews() {
    return elements == null ? NONE : elements;
  }

  private final class ObjectView extends AbstractMap<String, Object> {
    private final JsonObject object;

    ObjectView(JsonObject object) {
      this.object = object;
    }

    @Override
    public @Nullable Object get(Object key) {
      return key instanceof String name && has(name)
          ? properties.getOrDefault(name, elementViews()).view(object.get(name))
          : null;
    }

    private boolean has(String name) {
      return hasNullableProperty ? object.get(name) != null : object.has(name);
    }

    @Override
    public int size() {
      return hasNullableProperty ? super.size() : object.size();
    }

    @Override
    public Set<Map.Entry<String, Object>> entrySet() {
      Map<String, Object> fields = new LinkedHashMap<>();
      object.keys().stream().filter(this::has).forEach(name -> fields.put(name, get(name)));
      return fields.entrySet();
    }
  }
}
