package kontiki.orchestrator.api.cel.internal.runtime;

import com.google.common.primitives.UnsignedLong;
import dev.cel.common.values.CelByteString;
import dev.cel.common.values.NullValue;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** A CEL type used as a value, as in {@code type(self.port) == string}. */
public record CelTypeValue(String name) {
  public static CelTypeValue of(Object value) {
    return new CelTypeValue(
        switch (value) {
          case String text -> "string";
          case Long number -> "int";
          case Double number -> "double";
          case Boolean bool -> "bool";
          case UnsignedLong number -> "uint";
          case CelByteString bytes -> "bytes";
          case NullValue nullValue -> "null_type";
          case List<?> items -> "list";
          case Instant time -> "google.protobuf.Timestamp";
          case Duration time -> "google.protobuf.Duration";
          case CelTypeValue type -> "type";
          case Optional<?> optional -> "optional_type";
          default -> CelValues.isMap(value) ? "map" : value.getClass().getSimpleName();
        });
  }
}
