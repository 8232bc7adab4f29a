package kontiki.orchestrator.api.schema;

import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A struct type of the Kubernetes API. Decoding, encoding, validation, merging and OpenAPI
 * generation all use this one description. Effectively immutable: the flattened view of inlined
 * structs is built on first use, and racing threads compute the same result.
 */
public final class StructType {
  private static final Field[] NONE = {};

  private final String home;
  private final String name;
  private final boolean typed;
  private final boolean atomic;
  private final Field[] fields;
  private final Field[] byNumber;
  private final Field[] ascending;
  private final Map<String, Field> own;
  private final boolean inlines;
  private volatile @Nullable Map<String, Field> flat;

  /**
   * @param home the package that declares the type, such as {@code core/v1}
   * @param typed whether its objects have a kind and an apiVersion
   * @param atomic whether server-side apply replaces it as a whole
   * @param fields the fields in Go's order, each at its {@link Field#position}
   */
  public StructType(String home, String name, boolean typed, boolean atomic, List<Field> fields) {
    this.home = home;
    this.name = name;
    this.typed = typed;
    this.atomic = atomic;
    this.fields = fields.toArray(NONE);
    this.ascending = fields.toArray(NONE);
    Arrays.sort(ascending, (a, b) -> Integer.compare(a.number(), b.number()));
    int highest = ascending.length == 0 ? 0 : ascending[ascending.length - 1].number();
    this.byNumber = new Field[highest + 1];
    this.own = new HashMap<>(fields.size() * 2);
    boolean inlined = false;
    for (int i = 0; i < this.fields.length; i++) {
      Field field = this.fields[i];
      if (field.position() != i) {
        throw new IllegalArgumentException(
            name + "." + field.name() + " is not at its declared position");
      }
      byNumber[field.number()] = field;
      inlined |= field.inline();
      if (!field.inline()) {
        own.put(field.name(), field);
      }
    }
    this.inlines = inlined;
  }

  /** Returns the package that declares the type, such as {@code core/v1}. */
  public String home() {
    return home;
  }

  /** Returns the Go type name, such as {@code PodSpec}. */
  public String name() {
    return name;
  }

  public boolean typed() {
    return typed;
  }

  public boolean atomic() {
    return atomic;
  }

  public int size() {
    return fields.length;
  }

  /** Returns the field at an index in Go's declaration order. */
  public Field field(int position) {
    return fields[position];
  }

  /** Returns the field at an index in protobuf field number order. */
  public Field ascending(int position) {
    return ascending[position];
  }

  public @Nullable Field byNumber(int number) {
    return number < byNumber.length ? byNumber[number] : null;
  }

  /** Returns a directly declared field by name. Fields of inlined structs are not included. */
  public @Nullable Field own(String name) {
    return own.get(name);
  }

  /** Returns whether the type has an inlined struct. */
  public boolean inlines() {
    return inlines;
  }

  /** Returns the fields by JSON key, in Go's order, including those of inlined structs. */
  public Map<String, Field> flat() {
    Map<String, Field> cached = flat;
    if (cached == null) {
      Map<String, Field> result = new LinkedHashMap<>();
      for (Field field : fields) {
        if (field.inline()) {
          result.putAll(field.schema().struct().flat());
        } else {
          result.put(field.name(), field);
        }
      }
      cached = Collections.unmodifiableMap(result);
      flat = cached;
    }
    return cached;
  }

  /** Returns the field for a JSON key, whether declared directly or in an inlined struct. */
  public @Nullable Field find(String key) {
    Field field = own.get(key);
    return field != null || !inlines ? field : flat().get(key);
  }

  @Override
  public String toString() {
    return home + "." + name;
  }
}
