package kontiki.orchestrator.api.schema;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The schema of a value. Struct types are resolved on first use, so that types can be recursive and
 * a group is loaded only when it is needed. Effectively immutable and thread-safe.
 */
public final class Schema {
  /** The kinds of value, each described by its JSON representation. */
  public enum Kind {
    /** An object with known fields. */
    STRUCT,
    /** An object with arbitrary keys and values of one schema. */
    MAP,
    LIST,
    STRING,
    /** A 32-bit integer. */
    INT32,
    /** A 64-bit integer. */
    INT64,
    DOUBLE,
    BOOLEAN,
    /** A base64-encoded string. */
    BYTES,
    /** An RFC 3339 timestamp with second precision. */
    TIME,
    /** An RFC 3339 timestamp with microsecond precision. */
    MICRO_TIME,
    /** A string in Go's duration format. */
    DURATION,
    /** A string or a number; see {@link kontiki.orchestrator.api.value.Quantity}. */
    QUANTITY,
    /** A number or a string. */
    INT_OR_STRING,
    /** Any JSON value. */
    ANY,
    /** A list of strings, which protobuf wraps in a message. */
    STRINGS,
    /** A JSON schema or a boolean. */
    SCHEMA_OR_BOOL,
    /** A JSON schema or a list of them. */
    SCHEMA_OR_ARRAY,
    /** A JSON schema or a list of strings. */
    SCHEMA_OR_STRINGS
  }

  private final Kind kind;
  private final Merge merge;
  private final @Nullable Schema element;
  private final @Nullable Supplier<StructType> structSupplier;
  private final Overrides overrides;
  private @Nullable StructType struct;

  /** Settings of one field that take precedence over those of its type. */
  private record Overrides(boolean granular, @Nullable Object keyDefault) {}

  private Schema(
      Kind kind,
      Merge merge,
      @Nullable Schema element,
      @Nullable Supplier<StructType> structSupplier) {
    this(kind, merge, element, structSupplier, new Overrides(false, null));
  }

  private Schema(
      Kind kind,
      Merge merge,
      @Nullable Schema element,
      @Nullable Supplier<StructType> structSupplier,
      Overrides overrides) {
    this.overrides = overrides;
    this.kind = kind;
    this.merge = merge;
    this.element = element;
    this.structSupplier = structSupplier;
  }

  public static Schema scalar(Kind kind) {
    return new Schema(kind, Merge.PLAIN, null, null);
  }

  public static Schema struct(Supplier<StructType> structSupplier) {
    return new Schema(Kind.STRUCT, Merge.PLAIN, null, structSupplier);
  }

  /** Creates a schema of one of the three {@code SCHEMA_OR_*} union kinds. */
  public static Schema schemaOr(Kind kind, Supplier<StructType> structSupplier) {
    return new Schema(kind, Merge.PLAIN, null, structSupplier);
  }

  public static Schema list(Schema items) {
    return new Schema(Kind.LIST, Merge.PLAIN, items, null);
  }

  public static Schema map(Schema values) {
    return new Schema(Kind.MAP, Merge.PLAIN, values, null);
  }

  public Schema merging(Merge strategy) {
    return new Schema(kind, strategy, element, structSupplier, overrides);
  }

  /** Returns a copy that server-side apply merges by field even if its struct type is atomic. */
  Schema granular() {
    return new Schema(kind, merge, element, structSupplier, new Overrides(true, keyDefault()));
  }

  /** Returns a copy with the value that identifies a list item if it omits this key field. */
  public Schema withKeyDefault(@Nullable Object value) {
    return new Schema(
        kind, merge, element, structSupplier, new Overrides(overrides.granular(), value));
  }

  /** Returns the value set by {@link #withKeyDefault}, or null if there is none. */
  public @Nullable Object keyDefault() {
    return overrides.keyDefault();
  }

  public Kind kind() {
    return kind;
  }

  public Merge merge() {
    return merge;
  }

  /** Returns the schema of a list's items or a map's values. */
  public Schema element() {
    if (element == null) {
      throw new IllegalStateException(kind + " has no element");
    }
    return element;
  }

  /** Returns the struct type, or the JSON schema alternative of a {@code SCHEMA_OR_*} union. */
  public StructType struct() {
    StructType known = struct;
    if (known == null) {
      if (structSupplier == null) {
        throw new IllegalStateException(kind + " has no struct");
      }
      known = structSupplier.get();
      struct = known;
    }
    return known;
  }

  /** Returns whether server-side apply replaces the value as a whole. */
  public boolean atomic() {
    return merge.atomic() || kind == Kind.STRUCT && struct().atomic() && !overrides.granular();
  }

  /** Returns the Go type name used in messages: {@code int32}, {@code []string}, {@code v1.Pod}. */
  public String goType() {
    return switch (kind) {
      case STRUCT, SCHEMA_OR_BOOL, SCHEMA_OR_ARRAY, SCHEMA_OR_STRINGS ->
          struct().home().replaceFirst(".*/", "") + "." + struct().name();
      case MAP -> "map[string]" + element().goType();
      case LIST -> "[]" + element().goType();
      case STRING -> "string";
      case INT32 -> "int32";
      case INT64 -> "int64";
      case DOUBLE -> "float64";
      case BOOLEAN -> "bool";
      case BYTES -> "[]byte";
      case TIME -> "v1.Time";
      case MICRO_TIME -> "v1.MicroTime";
      case DURATION -> "v1.Duration";
      case QUANTITY -> "resource.Quantity";
      case INT_OR_STRING -> "intstr.IntOrString";
      case ANY -> "runtime.RawExtension";
      case STRINGS -> "[]string";
    };
  }
}
