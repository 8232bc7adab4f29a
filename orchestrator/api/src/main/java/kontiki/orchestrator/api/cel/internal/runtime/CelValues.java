package kontiki.orchestrator.api.cel.internal.runtime;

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
import kontiki.orchestrator.api.cel.EvaluationException;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Operations on CEL runtime values. JSON trees are used without conversion: a {@link JsonObject} is
 * a map with string keys and a {@link JsonArray} is a list. Expressions create {@link List} and
 * {@link Map} values, and null is {@link NullValue}. No method here modifies its arguments.
 */
public final class CelValues {
  private CelValues() {}

  /** A value that is not a JSON tree and whose fields may be computed on demand. */
  public interface LazyFields {
    /** Returns the value of a field, or null if there is no such field. */
    @Nullable Object field(String name);
  }

  /** Converts a JSON value to a CEL value. */
  public static Object of(@Nullable Object tree) {
    return switch (tree) {
      case null -> NullValue.NULL_VALUE;
      case BigInteger large -> large.doubleValue();
      default -> tree;
    };
  }

  /** Converts a CEL value to a JSON tree that can be stored or sent. */
  public static @Nullable Object toTree(Object value) {
    return switch (value) {
      case NullValue nullValue -> null;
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
      case Optional<?> optional -> optional.map(CelValues::toTree).orElse(null);
      case UnsignedLong number -> number.longValue();
      case String text -> text;
      case Long number -> number;
      case Double number -> number;
      case Boolean bool -> bool;
      default -> CelValueFormatter.stringify(value);
    };
  }

  /** Returns the value for a key in a map or object, or null if the key is missing. */
  public static @Nullable Object find(Object container, Object key) {
    return switch (container) {
      case JsonObject object when key instanceof String name -> {
        int index = object.indexOf(name);
        yield index < 0 ? null : of(object.valueAt(index));
      }
      case LazyFields fields when key instanceof String name -> fields.field(name);
      case Map<?, ?> map -> map.get(key instanceof Double number ? normalizeKey(number) : key);
      default -> null;
    };
  }

  private static Object normalizeKey(Double number) {
    return number == Math.rint(number) ? (Object) number.longValue() : number;
  }

  /** Returns the number of characters, bytes, items or keys in a value, or 1 for any other type. */
  public static long size(Object value) {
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
  public static Iterator<?> iterate(Object value) {
    return switch (value) {
      case List<?> items -> items.iterator();
      case JsonObject object -> object.keys().iterator();
      case Map<?, ?> map -> map.keySet().iterator();
      default -> throw noSuchOverload();
    };
  }

  /**
   * Returns whether two values are equal. Numbers of different types are compared numerically.
   *
   * @param costTracker charged for the elements that are compared
   */
  public static boolean equal(Object one, Object other, CelCostTracker costTracker) {
    if (one == other) {
      return true;
    }
    return switch (one) {
      case Number number -> other instanceof Number another && compare(number, another) == 0;
      case List<?> items ->
          other instanceof List<?> others && listsEqual(items, others, costTracker);
      case JsonObject object -> isMap(other) && mapsEqual(object, other, costTracker);
      case Map<?, ?> map -> isMap(other) && mapsEqual(map, other, costTracker);
      case Optional<?> optional when optional.isPresent() ->
          other instanceof Optional<?> another
              && another.isPresent()
              && equal(optional.get(), another.get(), costTracker);
      default -> one.equals(other);
    };
  }

  public static boolean isMap(Object value) {
    return value instanceof JsonObject || value instanceof Map<?, ?>;
  }

  private static boolean listsEqual(List<?> items, List<?> others, CelCostTracker costTracker) {
    if (items.size() != others.size()) {
      return false;
    }
    costTracker.charge(items.size() / 10);
    if (items instanceof KeyedList keyed) {
      return keyed.hasSameItems(others, costTracker);
    }
    Iterator<?> next = others.iterator();
    for (Object item : items) {
      if (!equal(of(item), of(next.next()), costTracker)) {
        return false;
      }
    }
    return true;
  }

  private static boolean mapsEqual(Object map, Object other, CelCostTracker costTracker) {
    if (size(map) != size(other)) {
      return false;
    }
    costTracker.charge(size(map) / 10);
    for (Iterator<?> keys = iterate(map); keys.hasNext(); ) {
      Object key = keys.next();
      Object otherValue = find(other, key);
      if (otherValue == null
          || !equal(Objects.requireNonNull(find(map, key)), otherValue, costTracker)) {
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
      case Long integer -> BigDecimal.valueOf(integer);
      default -> new BigDecimal(number.doubleValue());
    };
  }

  /** Compares two values of the same ordered type. */
  public static int order(Object one, Object other) {
    if (one instanceof Number a && other instanceof Number b) {
      return compare(a, b);
    }
    return switch (one) {
      case String a when other instanceof String b -> a.compareTo(b);
      case CelByteString a when other instanceof CelByteString b ->
          CelByteString.unsignedLexicographicalComparator().compare(a, b);
      case Boolean a when other instanceof Boolean b -> a.compareTo(b);
      case Instant a when other instanceof Instant b -> a.compareTo(b);
      case Duration a when other instanceof Duration b -> a.compareTo(b);
      default -> throw noSuchOverload();
    };
  }

  /** Merges a list into a set or map list, or else returns a view of the two concatenated. */
  public static List<Object> concat(List<?> first, List<?> second) {
    if (first instanceof KeyedList keyed) {
      return keyed.merge(second);
    }
    return new AbstractList<>() {
      private final int middle = first.size();
      private final int end = middle + second.size();

      @Override
      public Object get(int index) {
        return of(index < middle ? first.get(index) : second.get(index - middle));
      }

      @Override
      public int size() {
        return end;
      }
    };
  }

  /** A list that a macro can append to in place, without a copy for each item. */
  public static final class MutableList extends ArrayList<Object> {
    public MutableList() {
      super(8);
    }
  }

  /** A map built by a map literal or a macro. */
  public static class MutableMap extends LinkedHashMap<Object, Object> {
    public void insert(Object key, Object value) {
      if (putIfAbsent(key, value) != null) {
        throw new EvaluationException(
            "insert failed: key " + CelValueFormatter.stringify(key) + " already exists");
      }
    }
  }

  /** An object built by a typed literal, such as {@code Object.spec{...}}. */
  public static final class ObjectLiteral extends MutableMap {
    private final String type;

    ObjectLiteral(String type) {
      this.type = type;
    }

    public String type() {
      return type;
    }
  }

  /** Creates the error for a function or operator that does not accept the argument types. */
  public static EvaluationException noSuchOverload() {
    return new EvaluationException("no such overload");
  }
}
