package kontiki.orchestrator.client.internal.json;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JsonDeserialize;

/** Describes how to build a value of one Java type from its decoded parts. Thread-safe. */
final class ModelType {
  private static final String UNKNOWN_FIELDS = "additionalProperties";

  enum Kind {
    /** A generated fabric8 class. Its parts are pairs of a {@link Property} or key, and a value. */
    MODEL,
    LIST,
    /** Its parts are pairs of a key and a value. */
    MAP,
    /** A scalar, or a class that only Jackson can decode. */
    OTHER
  }

  /** A field of a model. */
  static final class Property {
    final Field field;
    final boolean isSkipped;
    private final byte[] name;

    /** Resolved on first use, because most of a model's types never occur. */
    @Nullable ModelType type;

    private Property(String name, Field field, boolean isSkipped) {
      this.name = name.getBytes(StandardCharsets.UTF_8);
      this.field = field;
      this.isSkipped = isSkipped;
    }
  }

  final Type javaType;
  final Kind kind;
  final int hash;

  /** The type of a list's items or a map's values. Resolved on first use. */
  @Nullable ModelType element;

  /** A hash table with linear probing, so that a lookup needs no string. */
  private final @Nullable Property[] properties;

  private final List<Field> collections = new ArrayList<>();
  private final @Nullable Constructor<?> constructor;
  private final @Nullable Field unknownFields;

  ModelType(Type javaType, Predicate<Field> isSkipped) {
    this.javaType = javaType;
    this.kind = kindOf(javaType);
    this.hash = javaType.getTypeName().hashCode();
    if (!(javaType instanceof Class<?> model) || kind != Kind.MODEL) {
      properties = new Property[1];
      constructor = null;
      unknownFields = null;
      return;
    }
    Field[] fields = model.getDeclaredFields();
    properties = new Property[4 * Integer.highestOneBit(fields.length)];
    Field unknown = null;
    try {
      constructor = model.getConstructor();
      Object defaults = constructor.newInstance();
      for (Field field : fields) {
        field.setAccessible(true);
        JsonProperty json = field.getAnnotation(JsonProperty.class);
        if (json != null) {
          add(json.value(), new Property(json.value(), field, isSkipped.test(field)));
        } else {
          unknown = field;
        }
        boolean isCollection = field.getType() == List.class || field.getType() == Map.class;
        if (isCollection && field.get(defaults) != null) {
          collections.add(field);
        }
      }
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot inspect " + model, e);
    }
    unknownFields = unknown;
  }

  private static Kind kindOf(Type type) {
    if (type instanceof ParameterizedType generic) {
      boolean hasStringKeys = generic.getActualTypeArguments()[0] == String.class;
      Type raw = generic.getRawType();
      return raw == List.class
          ? Kind.LIST
          : raw == Map.class && hasStringKeys ? Kind.MAP : Kind.OTHER;
    }
    return type instanceof Class<?> model && isGeneratedModel(model) ? Kind.MODEL : Kind.OTHER;
  }

  private static boolean isGeneratedModel(Class<?> type) {
    if (!type.getName().startsWith("io.fabric8.") || type.getSuperclass() != Object.class) {
      return false;
    }
    JsonDeserialize custom = type.getAnnotation(JsonDeserialize.class);
    Field[] fields = type.getDeclaredFields();
    return custom != null
        && custom.using() == ValueDeserializer.None.class
        && fields.length > 0
        && Arrays.stream(fields).allMatch(ModelType::isPlainField);
  }

  private static boolean isPlainField(Field field) {
    return !Modifier.isStatic(field.getModifiers())
        && !field.isAnnotationPresent(JsonDeserialize.class)
        && (field.isAnnotationPresent(JsonProperty.class)
            || field.getName().equals(UNKNOWN_FIELDS));
  }

  private void add(String name, Property property) {
    int slot = name.hashCode();
    while (properties[slot & (properties.length - 1)] != null) {
      slot++;
    }
    properties[slot & (properties.length - 1)] = property;
  }

  /** Returns the property whose name is in this range and has this string hash, or null. */
  @Nullable Property property(int nameHash, byte[] json, int from, int to) {
    for (int slot = nameHash; ; slot++) {
      Property found = properties[slot & (properties.length - 1)];
      if (found == null || Arrays.equals(found.name, 0, found.name.length, json, from, to)) {
        return found;
      }
    }
  }

  boolean keepsUnknownFields() {
    return unknownFields != null;
  }

  Type elementJavaType() {
    return ((ParameterizedType) javaType).getActualTypeArguments()[kind == Kind.MAP ? 1 : 0];
  }

  /**
   * Builds a model, list or map from a range of parts.
   *
   * @param isShared whether the value is never modified, so that its unset collections can be the
   *     immutable empty ones; a pod has about fifty
   */
  Object build(@Nullable Object[] parts, int from, int to, boolean isShared) {
    if (kind == Kind.LIST) {
      return new ArrayList<>(Arrays.asList(Arrays.copyOfRange(parts, from, to)));
    }
    if (kind == Kind.MAP) {
      return entries(parts, from, to);
    }
    try {
      Object model = Objects.requireNonNull(constructor).newInstance();
      for (int i = 0; isShared && i < collections.size(); i++) {
        Field field = collections.get(i);
        field.set(
            model,
            field.getType() == List.class ? Collections.emptyList() : Collections.emptyMap());
      }
      boolean hasUnknownFields = false;
      for (int i = from; i < to; i += 2) {
        if (parts[i] instanceof Property property) {
          property.field.set(model, parts[i + 1]);
        } else {
          hasUnknownFields = true;
        }
      }
      if (hasUnknownFields) {
        Objects.requireNonNull(unknownFields).set(model, entries(parts, from, to));
      }
      return model;
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot create a " + javaType, e);
    }
  }

  private static Map<String, @Nullable Object> entries(@Nullable Object[] parts, int from, int to) {
    Map<String, @Nullable Object> map = LinkedHashMap.newLinkedHashMap((to - from) / 2);
    for (int i = from; i < to; i += 2) {
      if (parts[i] instanceof String key) {
        map.put(key, parts[i + 1]);
      }
    }
    return map;
  }
}
