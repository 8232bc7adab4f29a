package kontiki.orchestrator.api.cel.internal.types;

import com.google.common.primitives.UnsignedLong;
import dev.cel.common.types.CelType;
import dev.cel.common.types.ListType;
import dev.cel.common.types.OpaqueType;
import dev.cel.common.types.OptionalType;
import dev.cel.common.types.SimpleType;
import dev.cel.common.types.TypeParamType;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The type of a function's parameter or result, for the type checker and at runtime. */
public record CelValueType(CelType type, Class<?> javaClass) {
  public static final CelValueType ANY = new CelValueType(SimpleType.DYN, Object.class);
  public static final CelValueType BOOL = new CelValueType(SimpleType.BOOL, Boolean.class);
  public static final CelValueType INT = new CelValueType(SimpleType.INT, Long.class);
  public static final CelValueType UINT = new CelValueType(SimpleType.UINT, UnsignedLong.class);
  public static final CelValueType DOUBLE = new CelValueType(SimpleType.DOUBLE, Double.class);
  public static final CelValueType STRING = new CelValueType(SimpleType.STRING, String.class);
  public static final CelValueType DURATION = new CelValueType(SimpleType.DURATION, Duration.class);
  public static final CelValueType TIMESTAMP =
      new CelValueType(SimpleType.TIMESTAMP, Instant.class);

  /** The type parameter for list elements. It binds to one type within a function signature. */
  public static final CelValueType ITEM = new CelValueType(TypeParamType.create("T"), Object.class);

  /** Creates an opaque type that is specific to Kubernetes. */
  public static CelValueType opaque(String name, Class<?> javaClass) {
    return new CelValueType(OpaqueType.create(name), javaClass);
  }

  public static CelValueType listOf(CelValueType item) {
    return new CelValueType(ListType.create(item.type()), List.class);
  }

  public static CelValueType optionalOf(CelValueType value) {
    return new CelValueType(OptionalType.create(value.type()), Optional.class);
  }
}
