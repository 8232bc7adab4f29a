package kontiki.orchestrator.api.cel;

import com.google.common.primitives.UnsignedLong;
import dev.cel.common.types.CelType;
import dev.cel.common.types.ListType;
import dev.cel.common.types.OpaqueType;
import dev.cel.common.types.OptionalType;
import dev.cel.common.types.SimpleType;
import dev.cel.common.types.TypeParamType;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The type of a function's parameter or result.
 *
 * @param type the CEL type, for the type checker
 * @param form the Java class of its runtime values
 */
record Kind(CelType type, Class<?> form) {
  static final Kind ANY = new Kind(SimpleType.DYN, Object.class);
  static final Kind BOOL = new Kind(SimpleType.BOOL, Boolean.class);
  static final Kind INT = new Kind(SimpleType.INT, Long.class);
  static final Kind UINT = new Kind(SimpleType.UINT, UnsignedLong.class);
  static final Kind DOUBLE = new Kind(SimpleType.DOUBLE, Double.class);
  static final Kind STRING = new Kind(SimpleType.STRING, String.class);
  static final Kind DURATION = new Kind(SimpleType.DURATION, Duration.class);

  /**
   * The type parameter for list elements. It binds to the same type throughout one function
   * signature.
   */
  static final Kind ITEM = new Kind(TypeParamType.create("T"), Object.class);

  /** Creates an opaque type that is specific to Kubernetes. */
  static Kind own(String name, Class<?> form) {
    return new Kind(OpaqueType.create(name), form);
  }

  static Kind listOf(Kind item) {
    return new Kind(ListType.create(item.type()), List.class);
  }

  static Kind optionalOf(Kind value) {
    return new Kind(OptionalType.create(value.type()), Optional.class);
  }
}
