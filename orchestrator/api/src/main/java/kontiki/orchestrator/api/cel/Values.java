package kontiki.orchestrator.api.cel;

import com.google.common.primitives.UnsignedLong;
import dev.cel.common.values.CelByteString;
import dev.cel.common.values.NullValue;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Operations on CEL runtime values. JSON trees are used without conversion: a {@link JsonObject} is
 * a map with string keys and a {@link JsonArray} is a list. Expressions create {@link List} and
 * {@link Map} values, and null is {@link NullValue}. No method here modifies its arguments.
 */
final class Values {
  private Values() {}

  /** A value that is not a JSON tree and whose fields may be computed on demand. */
  interface Fields {
    /** Returns the value of a field, or null if there is no such field. */
    @Nullable Object field(String name);
  }

  /** Converts a JSON value to a CEL value. */
  static Object of(@Nullable Object tree) {
    return switch (tree) {
      case null -> NullValue.NULL_VALUE;
      case BigInteger large -> large.doubleValue();
      default -> tree;
    };
  }

  /** Converts a CEL value to a JSON tree that can be stored or sent. */
  static @Nullable Object toTree(Object value) {
    return switch (value) {
      case NullValue nothing -> null;
      case JsonObject object -> object.deepCopy();
      case List<?> items -> {
        JsonArray array = new JsonArray(items.size());
        items.forEach(item -> array.append(toTree(of(item))));
        yield array;
      }
      case Map<?, ?> map -> {
        JsonObject object = new JsonObject(map.size());
        map.forEach((key, item) -> object.put(String.valueOf(key), toTree(item)));
        yield object;
      }
      case Optional<?> optional -> optional.map(Values::toTree).orElse(null);
      case UnsignedLong number -> number.longValue();
      case String text -> text;
      case Long number -> number;
      case Double number -> number;
      case Boolean truth -> truth;
      default -> Texts.of(value);
    };
  }

  /** Returns the value for a key in a map or object, or null if the key is missing. */
  static @Nullable Object find(Object container, Object key) {
    return switch (container) {
      case JsonObject object when key instanceof String name -> {
        int at = object.indexOf(name);
        yield at < 0 ? null : of(object.valueAt(at));
      }
      case Fields fields when key instanceof String name -> fields.field(name);
      case Map<?, ?> map -> map.get(key instanceof Double number ? whole(number) : key);
      default -> null;
    };
  }

  private static Object whole(Double number) {
    return number == Math.rint(number) ? (Object) number.longValue() : number;
  }

  /** Returns the number of characters, bytes, items or keys in a value, or 1 for any other type. */
  static long size(Object value) {
    return switch (value) {
      case String text -> text.codePointCount(0, text.length());
      case List<?> items -> items.size();
      case JsonObject object -> object.size();
      case Map<?, ?> map -> map.size();
      case CelByteString bytes -> bytes.size();
      case Optional<?> optional when optional.isPresent() -> size(optional.get());
      default -> 1;
    };
  }

  /** Iterates over the range of a macro: the items of a list or the keys of a map. */
  static Iterator<?> iterate(Object value) {
    return switch (value) {
      case List<?> items -> items.iterator();
      case JsonObject object -> object.keys().iterator();
      case Map<?, ?> map -> map.keySet().iterator();
      default -> throw EvaluationException.noSuchOverload();
    };
  }

  /**
   * Returns whether two values are equal. Numbers of different types are compared numerically.
   *
   * @param meter charged for the elements that are compared
   */
  static boolean equal(Object one, Object other, Meter meter) {
    if (one == other) {
      return true;
    }
    return switch (one) {
      case Number number -> other instanceof Number another && compare(number, another) == 0;
      case List<?> items -> other instanceof List<?> others && sameItems(items, others, meter);
      case JsonObject object -> isMap(other) && sameKeys(object, other, meter);
      case Map<?, ?> map -> isMap(other) && sameKeys(map, other, meter);
      case Optional<?> optional when optional.isPresent() ->
          other instanceof Optional<?> another
              && another.isPresent()
              && equal(optional.get(), another.get(), meter);
      default -> one.equals(other);
    };
  }

  static boolean isMap(Object value) {
    return value instanceof JsonObject || value instanceof Map<?, ?>;
  }

  private static boolean sameItems(List<?> items, List<?> others, Meter meter) {
    if (items.size() != others.size()) {
      return false;
    }
    meter.charge(items.size() / 10);
    Iterator<?> next = others.iterator();
    for (Object item : items) {
      if (!equal(of(item), of(next.next()), meter)) {
        return false;
      }
    }
    return true;
  }

  private static boolean sameKeys(Object map, Object other, Meter meter) {
    if (size(map) != size(other)) {
      return false;
    }
    meter.charge(size(map) / 10);
    for (Iterator<?> keys = iterate(map); keys.hasNext(); ) {
      Object key = keys.next();
      Object there = find(other, key);
      if (there == null || !equal(Objects.requireNonNull(find(map, key)), there, meter)) {
        return false;
      }
    }
    return true;
  }

  /** Compares two numbers of any type. Returns 1 if either is NaN. */
  static int compare(Number one, Number other) {
    if (one instanceof Long a && other instanceof Long b) {
      return Long.compare(a, b);
    }
    double first = one.doubleValue();
    double second = other.doubleValue();
    if (Double.isNaN(first) || Double.isNaN(second)) {
      return 1;
    }
    return Double.isInfinite(first) || Double.isInfinite(second)
        ? Double.compare(first, second)
        : decimal(one).compareTo(decimal(other));
  }

  private static BigDecimal decimal(Number number) {
    return switch (number) {
      case UnsignedLong large -> new BigDecimal(large.bigIntegerValue());
      case Long whole -> BigDecimal.valueOf(whole);
      default -> new BigDecimal(number.doubleValue());
    };
  }

  /** Compares two values of the same ordered type. */
  static int order(Object one, Object other) {
    if (one instanceof Number a && other instanceof Number b) {
      return compare(a, b);
    }
    return switch (one) {
      case String a when other instanceof String b -> a.compareTo(b);
      case Boolean a when other instanceof Boolean b -> a.compareTo(b);
      case Instant a when other instanceof Instant b -> a.compareTo(b);
      case Duration a when other instanceof Duration b -> a.compareTo(b);
      default -> throw EvaluationException.noSuchOverload();
    };
  }

  /** Returns a view of two lists concatenated, without copying them. */
  static List<Object> joined(List<?> first, List<?> second) {
    return new AbstractList<>() {
      private final int middle = first.size();
      private final int end = middle + second.size();

      @Override
      public Object get(int at) {
        return of(at < middle ? first.get(at) : second.get(at - middle));
      }

      @Override
      public int size() {
        return end;
      }
    };
  }

  /** A list that a macro can append to in place, without a copy for each item. */
  static final class Growing extends ArrayList<Object> {
    Growing() {
      super(8);
    }
  }

  /** A map built by a map literal or a macro. */
  static class GrowingMap extends LinkedHashMap<Object, Object> {
    void insert(Object key, Object value) {
      if (putIfAbsent(key, value) != null) {
        throw new EvaluationException("insert failed: key " + Texts.of(key) + " already exists");
      }
    }
  }

  /** An object built by a typed literal, such as {@code Object.spec{...}}. */
  static final class Written extends GrowingMap {
    private final String type;

    Written(String type) {
      this.type = type;
    }

    String type() {
      return type;
    }
  }
}
