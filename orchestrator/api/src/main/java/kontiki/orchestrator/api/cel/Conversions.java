package kontiki.orchestrator.api.cel;

import com.google.common.primitives.UnsignedLong;
import dev.cel.common.types.CelType;
import dev.cel.common.types.ListType;
import dev.cel.common.values.CelByteString;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.function.UnaryOperator;
import kontiki.orchestrator.api.value.GoDuration;
import kontiki.orchestrator.api.value.Timestamps;
import org.jspecify.annotations.Nullable;

/**
 * Converts JSON values to the CEL types that their schema declares, such as strings to timestamps.
 */
final class Conversions {
  private Conversions() {}

  /** Returns the conversion to a CEL type, or null if JSON values need none. */
  static @Nullable UnaryOperator<Object> to(@Nullable CelType type) {
    if (type == null) {
      return null;
    }
    return switch (type.kind()) {
      case DOUBLE -> value -> value instanceof Long whole ? (Object) whole.doubleValue() : value;
      case UINT -> value -> value instanceof Long whole ? UnsignedLong.valueOf(whole) : value;
      case TIMESTAMP -> value -> value instanceof String text ? time(text) : value;
      case DURATION -> value -> value instanceof String text ? duration(text) : value;
      case BYTES -> value -> value instanceof String text ? bytes(text) : value;
      case LIST -> {
        UnaryOperator<Object> item = to(((ListType) type).elemType());
        yield item == null
            ? null
            : value -> value instanceof List<?> items ? converted(items, item) : value;
      }
      default -> null;
    };
  }

  private static List<?> converted(List<?> items, UnaryOperator<Object> conversion) {
    boolean same = true;
    List<Object> converted = new Values.Growing();
    for (Object item : items) {
      Object made = conversion.apply(Values.of(item));
      same &= made == item;
      converted.add(made);
    }
    return same ? items : converted;
  }

  static Instant time(String text) {
    Instant time = Timestamps.parse(text);
    if (time == null) {
      throw new EvaluationException("invalid time: " + text);
    }
    return time;
  }

  private static Duration duration(String text) {
    Long nanos = GoDuration.parse(text);
    if (nanos == null) {
      throw new EvaluationException("invalid duration: " + text);
    }
    return Duration.ofNanos(nanos);
  }

  private static CelByteString bytes(String text) {
    try {
      return CelByteString.of(Base64.getDecoder().decode(text));
    } catch (IllegalArgumentException malformed) {
      throw new EvaluationException("invalid base64: " + malformed.getMessage());
    }
  }
}
