package kontiki.orchestrator.api.cel.internal.runtime;

import com.google.common.primitives.UnsignedLong;
import dev.cel.common.values.CelByteString;
import dev.cel.common.values.NullValue;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import kontiki.orchestrator.api.cel.Authorizer;
import kontiki.orchestrator.api.cel.internal.types.Address;
import kontiki.orchestrator.api.cel.internal.types.Semver;
import kontiki.orchestrator.api.internal.GoUrl;
import kontiki.orchestrator.api.value.Quantity;

/** A CEL type used as a value, as in {@code type(self.port) == string}. */
public record CelTypeValue(String name) {
  /** A value of a function library that knows its CEL type. */
  public interface Opaque {
    String typeName();
  }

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
          case Address address -> address.prefixLength() < 0 ? "net.IP" : "net.CIDR";
          case GoUrl url -> "kubernetes.URL";
          case Quantity quantity -> "kubernetes.Quantity";
          case Semver version -> "kubernetes.Semver";
          case Authorizer.Decision decision -> "kubernetes.authorization.Decision";
          case Opaque opaque -> opaque.typeName();
          default -> CelValues.isMap(value) ? "map" : "object";
        });
  }
}
