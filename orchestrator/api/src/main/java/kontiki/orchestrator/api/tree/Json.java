package kontiki.orchestrator.api.tree;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Parses and serializes JSON trees. The output matches Go's encoding/json (compact, {@code < > &}
 * escaped, Go's number format), so stored objects are identical to those that kube-apiserver
 * stores. Stateless and thread-safe.
 */
public final class Json {
  private Json() {}

  /** Parses one document within {@link JsonLimits#REQUEST}. The last duplicate of a key wins. */
  public static @Nullable Object parse(byte[] document) {
    return parse(document, JsonLimits.REQUEST);
  }

  /** Parses one document. Throws {@link TreeSyntaxException} if it is malformed or too large. */
  public static @Nullable Object parse(byte[] document, JsonLimits limits) {
    return read(document, limits, null);
  }

  /**
   * Parses one document and reports the path of every duplicate key, such as {@code
   * spec.containers[0].name}. Strict field validation rejects such keys.
   */
  public static @Nullable Object parse(
      byte[] document, JsonLimits limits, Consumer<String> duplicateField) {
    return read(document, limits, duplicateField);
  }

  private static @Nullable Object read(
      byte[] document, JsonLimits limits, @Nullable Consumer<String> duplicateField) {
    // The fast path checks only the depth. A document has fewer keys than bytes.
    boolean isWithinLimits = document.length <= Math.min(limits.bytes(), limits.keys());
    CompactJsonParser.ParseResult read =
        isWithinLimits ? CompactJsonParser.read(document, limits.depth()) : null;
    return read == null ? JsonTreeParser.read(document, limits, duplicateField) : read.value();
  }

  /** Parses valid JSON faster for a caller that reads no array: arrays may come back empty. */
  public static JsonObject parseObjectOutsideArrays(byte[] document) {
    CompactJsonParser.ParseResult read =
        CompactJsonParser.read(document, JsonLimits.TRUSTED.depth(), true);
    return read == null ? parseObject(document, JsonLimits.TRUSTED) : asObject(read.value());
  }

  public static JsonObject parseObject(byte[] document) {
    return asObject(parse(document));
  }

  public static JsonObject parseObject(byte[] document, JsonLimits limits) {
    return asObject(parse(document, limits));
  }

  public static JsonObject parseObject(String document) {
    return parseObject(document.getBytes(StandardCharsets.UTF_8));
  }

  private static JsonObject asObject(@Nullable Object value) {
    if (value instanceof JsonObject object) {
      return object;
    }
    throw new TreeSyntaxException("expected a JSON object, got " + kindOf(value));
  }

  /** Returns the type as Go's errors name it: object, array, string, number, bool or null. */
  public static String kindOf(@Nullable Object value) {
    return switch (value) {
      case null -> "null";
      case JsonObject object -> "object";
      case List<?> list -> "array";
      case String text -> "string";
      case Boolean flag -> "bool";
      case Number number -> "number";
      default -> value.getClass().getSimpleName();
    };
  }

  /** Returns whether two values are equal as JSON. Numbers compare as stored, so 1.0 equals 1. */
  public static boolean equal(@Nullable Object one, @Nullable Object other) {
    return Objects.equals(one, other)
        || (one instanceof Double || other instanceof Double)
            && Objects.equals(asStored(one), asStored(other));
  }

  /** Returns a hash code that is consistent with {@link #equal}. */
  static int hash(@Nullable Object value) {
    return Objects.hashCode(asStored(value));
  }

  private static @Nullable Object asStored(@Nullable Object value) {
    if (value instanceof Double real && real == Math.rint(real) && Math.abs(real) < 1e21) {
      BigInteger whole = new BigInteger(JsonWriter.number(real));
      return whole.bitLength() < Long.SIZE ? (Object) whole.longValue() : whole;
    }
    return value;
  }

  /** Serializes a tree as compact JSON in UTF-8. */
  public static byte[] write(@Nullable Object value) {
    JsonWriter writer = new JsonWriter(value instanceof JsonObject ? 2048 : 128);
    writer.value(value);
    return writer.toByteArray();
  }

  public static String writeText(@Nullable Object value) {
    return new String(write(value), StandardCharsets.UTF_8);
  }

  /** Serializes a tree as JSON with one key per line, indented by two spaces per level. */
  public static byte[] writeIndented(@Nullable Object value) {
    JsonWriter writer = new JsonWriter(1024);
    writer.indented(value, 0);
    return writer.toByteArray();
  }

  /** Serializes a tree and returns the bytes as a stream. */
  public static InputStream stream(@Nullable Object value) {
    return new ByteArrayInputStream(write(value));
  }
}
