package kontiki.orchestrator.api.cel.internal.runtime;

import com.google.common.primitives.UnsignedLong;
import dev.cel.common.types.CelType;
import dev.cel.common.types.ListType;
import dev.cel.common.values.CelByteString;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.function.UnaryOperator;
import kontiki.orchestrator.api.cel.EvaluationException;
import kontiki.orchestrator.api.internal.SchemaDuration;
import kontiki.orchestrator.api.value.Timestamps;
import org.jspecify.annotations.Nullable;

/** Converts JSON values to their schema's CEL types, such as strings to timestamps. */
final class SchemaValueConverter {
  private SchemaValueConverter() {}

  /** Returns the conversion to a CEL type, or null if JSON values need none. */
  static @Nullable UnaryOperator<Object> forType(@Nullable CelType type) {
    if (type == null) {
      return null;
    }
    return switch (type.kind()) {
      case DOUBLE ->
          value -> value instanceof Long integer ? (Object) integer.doubleValue() : value;
      case UINT -> value -> value instanceof Long integer ? UnsignedLong.valueOf(integer) : value;
      case TIMESTAMP -> value -> value instanceof String text ? parseTime(text) : value;
      case DURATION -> value -> value instanceof String text ? parseDuration(text) : value;
      case BYTES -> value -> value instanceof String text ? decodeBase64(text) : value;
      case LIST -> {
        UnaryOperator<Object> item = forType(((ListType) type).elemType());
        yield item == null
            ? null
            : value -> value instanceof List<?> items ? convertList(items, item) : value;
      }
      default -> null;
    };
  }

  private static List<?> convertList(List<?> items, UnaryOperator<Object> conversion) {
    boolean unchanged = true;
    List<Object> converted = new CelValues.MutableList();
    for (Object item : items) {
      Object result = conversion.apply(CelValues.of(item));
      unchanged &= result == item;
      converted.add(result);
    }
    if (unchanged) {
      return items;
    }
    return items instanceof KeyedList keyed ? keyed.withItems(converted) : converted;
  }

  static Instant parseTime(String text) {
    boolean isDate = text.length() == "2006-01-02".length();
    Instant time = Timestamps.parse(isDate ? text + "T00:00:00Z" : text);
    if (time == null) {
      throw new EvaluationException("invalid time: " + text);
    }
    return time;
  }

  private static Duration parseDuration(String text) {
    Long nanos = SchemaDuration.parse(text);
    if (nanos == null) {
      throw new EvaluationException("invalid duration: " + text);
    }
    return Duration.ofNanos(nanos);
  }

  private static CelByteString decodeBase64(String text) {
    try {
      return CelByteString.of(Base64.getDecoder().decode(text));
    } catch (IllegalArgumentException malformed) {
      throw new EvaluationException("invalid base64: " + malformed.getMessage());
    }
  }
}
