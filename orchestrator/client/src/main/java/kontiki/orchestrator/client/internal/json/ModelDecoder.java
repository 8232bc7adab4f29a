package kontiki.orchestrator.client.internal.json;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.lang.reflect.Field;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import kontiki.orchestrator.client.internal.json.ModelType.Kind;
import kontiki.orchestrator.client.internal.json.ModelType.Property;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Decodes JSON into fabric8 models, with the same result as Jackson. It builds the generated
 * classes, lists, maps and simple scalars itself, and passes every other value to Jackson. Errors
 * are {@link JacksonException}s. Thread-safe.
 *
 * <p>A {@link #sharing} decoder returns the same instance for a value that it has recently decoded:
 * a string, a container, or a whole pod if two informers watch it. Such values must never be
 * modified.
 */
public final class ModelDecoder {
  /** Larger values are not shared, which bounds the memory that the decoder retains. */
  private static final int MAX_SHARED_BYTES = 16 << 10;

  private static final int MAX_INT_DIGITS = 9;
  private static final StreamReadConstraints LIMITS = StreamReadConstraints.defaults();

  private final Supplier<JsonMapper> jackson;
  private final Predicate<Field> isSkipped;
  private final UnaryOperator<Object> replacement;
  private final @Nullable SharedValues shared;
  private final Map<Type, ModelType> types = new ConcurrentHashMap<>();
  private final ModelType stringType;

  /**
   * @param isSkipped selects the fields that are left unset
   */
  public ModelDecoder(Supplier<JsonMapper> jackson, Predicate<Field> isSkipped) {
    this(jackson, isSkipped, UnaryOperator.identity(), null);
  }

  private ModelDecoder(
      Supplier<JsonMapper> jackson,
      Predicate<Field> isSkipped,
      UnaryOperator<Object> replacement,
      @Nullable SharedValues shared) {
    this.jackson = jackson;
    this.isSkipped = isSkipped;
    this.replacement = replacement;
    this.shared = shared;
    this.stringType = new ModelType(String.class, isSkipped);
    types.put(String.class, stringType);
  }

  /**
   * Returns a decoder that shares equal values.
   *
   * @param replaceItem returns a list item itself, or a constant to keep in its place
   */
  public ModelDecoder sharing(Predicate<Field> isAlsoSkipped, UnaryOperator<Object> replaceItem) {
    return new ModelDecoder(jackson, isSkipped.or(isAlsoSkipped), replaceItem, new SharedValues());
  }

  /** Decodes a whole document. */
  public <T> T read(byte[] json, Class<T> type) {
    JsonScanner in = new JsonScanner(json);
    T value = read(in, type);
    in.expectEnd();
    return value;
  }

  /** Decodes the next value, which must not be null. */
  public <T> T read(JsonScanner in, Class<T> type) {
    Object value = new Reading(in).value(typeOf(type), 1);
    if (value == null) {
      throw new StreamReadException("expected a " + type.getSimpleName() + ", got null");
    }
    return type.cast(value);
  }

  private ModelType typeOf(Type type) {
    return types.computeIfAbsent(type, _ -> new ModelType(type, isSkipped));
  }

  /** The state of decoding one value. */
  private final class Reading {
    private final JsonScanner in;

    /** A stack with the parts of the unfinished values. */
    private @Nullable Object[] parts = new Object[64];

    private int size;

    /** The hash of the last value. */
    private int hash;

    Reading(JsonScanner in) {
      this.in = in;
    }

    @Nullable Object value(ModelType type, int depth) {
      if (type.kind == Kind.OTHER || in.peek() != (type.kind == Kind.LIST ? '[' : '{')) {
        in.skipValue();
        return scalar(type);
      }
      LIMITS.validateNestingDepth(depth);
      int start = in.position;
      int from = size;
      int partsHash = type.kind == Kind.LIST ? items(type, depth) : fields(type, depth);
      int to = size;
      size = from;
      hash = partsHash + type.hash;
      if (shared == null || in.position - start > MAX_SHARED_BYTES) {
        return type.build(parts, from, to, shared != null);
      }
      Object value = shared.find(hash, type, parts, from, to);
      if (value == null) {
        value = type.build(parts, from, to, true);
        shared.add(hash, type, Arrays.copyOfRange(parts, from, to), value);
      }
      return value;
    }

    private int items(ModelType list, int depth) {
      int sum = 1;
      for (boolean more = in.enter('[', ']'); more; more = in.hasNext(']')) {
        Object item = value(elementOf(list), depth + 1);
        Object kept = item == null ? null : replacement.apply(item);
        push(kept);
        sum = 31 * sum + (kept == item ? hash : 0);
      }
      return sum;
    }

    private int fields(ModelType type, int depth) {
      int sum = 1;
      for (boolean more = in.enter('{', '}'); more; more = in.hasNext('}')) {
        Object key = key(type);
        int keyHash = in.hash;
        in.expect(':');
        ModelType valueType = valueType(type, key);
        if (valueType == null) {
          in.skipValue();
        } else {
          push(key);
          push(value(valueType, depth + 1));
          sum = (31 * sum + keyHash) * 0x01000193 + hash;
        }
      }
      return sum;
    }

    /** Returns the next key as a {@link Property} if the type has one, or else as a string. */
    private Object key(ModelType type) {
      in.skipString();
      Property property = type.property(in.hash, in.bytes, in.start + 1, in.position - 1);
      if (property != null) {
        return property;
      }
      LIMITS.validateNameLength(in.position - in.start - 2);
      String key = (String) Objects.requireNonNull(scalar(stringType));
      if (!in.isPlainString) {
        byte[] unescaped = key.getBytes(StandardCharsets.UTF_8);
        property = type.property(key.hashCode(), unescaped, 0, unescaped.length);
      }
      return property == null ? key : property;
    }

    /** Returns the type of the value that follows a key, or null to skip the value. */
    private @Nullable ModelType valueType(ModelType owner, Object key) {
      if (key instanceof Property property) {
        // Go writes an empty list as null.
        if (property.isSkipped || in.peek() == 'n') {
          return null;
        }
        ModelType type = property.type;
        if (type == null) {
          type = typeOf(property.field.getGenericType());
          property.type = type;
        }
        return type;
      }
      if (owner.kind == Kind.MAP) {
        return elementOf(owner);
      }
      return owner.keepsUnknownFields() && in.peek() != 'n' ? typeOf(Object.class) : null;
    }

    private ModelType elementOf(ModelType collection) {
      ModelType element = collection.element;
      if (element == null) {
        element = typeOf(collection.elementJavaType());
        collection.element = element;
      }
      return element;
    }

    private void push(@Nullable Object part) {
      if (size == parts.length) {
        parts = Arrays.copyOf(parts, 2 * size);
      }
      parts[size++] = part;
    }

    /** Decodes the value that the scanner has just skipped. */
    private @Nullable Object scalar(ModelType type) {
      hash = in.hash + type.hash;
      if (shared == null || in.position - in.start > MAX_SHARED_BYTES / 8) {
        return newScalar(type.javaType);
      }
      Object value = shared.find(hash, type, in.bytes, in.start, in.position);
      if (value == null) {
        value = newScalar(type.javaType);
        if (value != null) {
          shared.add(hash, type, Arrays.copyOfRange(in.bytes, in.start, in.position), value);
        }
      }
      return value;
    }

    private @Nullable Object newScalar(Type type) {
      if (type == String.class && in.isPlainString) {
        return in.plainString();
      }
      int number = type == Integer.class || type == Long.class ? smallNumber() : -1;
      if (number >= 0) {
        return type == Long.class ? (Object) (long) number : (Object) number;
      }
      byte[] json = Arrays.copyOfRange(in.bytes, in.start, in.position);
      String literal = type == Boolean.class ? new String(json, StandardCharsets.ISO_8859_1) : "";
      if (literal.equals("true") || literal.equals("false")) {
        return Boolean.valueOf(literal);
      }
      JsonMapper mapper = jackson.get();
      try {
        boolean isObject =
            type instanceof Class<?> model && HasMetadata.class.isAssignableFrom(model);
        int length = isObject ? ManagedFieldsStripper.strip(json) : json.length;
        return mapper.readValue(json, 0, length, mapper.constructType(type));
      } catch (JacksonException e) {
        throw e;
      } catch (RuntimeException e) {
        // Jackson wraps the exceptions of a custom deserializer only inside an object.
        throw new StreamReadException(null, "cannot decode a " + type.getTypeName(), e);
      }
    }

    /** Returns the skipped value if it is a short run of digits, or else -1. */
    private int smallNumber() {
      if (in.position - in.start > MAX_INT_DIGITS) {
        return -1;
      }
      int number = 0;
      for (int at = in.start; at < in.position; at++) {
        int digit = in.bytes[at] - '0';
        if (digit < 0 || digit > 9) {
          return -1;
        }
        number = 10 * number + digit;
      }
      return number;
    }
  }
}
