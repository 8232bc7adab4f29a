package kontiki.orchestrator.api.cel.internal.runtime;

import java.util.List;
import java.util.Optional;
import kontiki.orchestrator.api.cel.EvaluationException;
import kontiki.orchestrator.api.cel.internal.schema.CelIdentifierEscaper;
import org.jspecify.annotations.Nullable;

/** Implements CEL field selection and indexing, including on optional values. */
public final class FieldAccess {
  private FieldAccess() {}

  /** Selects a field by its CEL identifier, which may be escaped. */
  public static Optional<Object> field(Object operand, String identifier) {
    if (operand instanceof Optional<?> optional) {
      return optional.isPresent() ? field(optional.get(), identifier) : Optional.empty();
    }
    Object value = CelValues.find(operand, identifier);
    if (value == null && identifier.contains("__")) {
      value = CelValues.find(operand, CelIdentifierEscaper.unescape(identifier));
    }
    return Optional.ofNullable(value);
  }

  /** Returns {@code operand[key]}, or empty if there is no such entry. */
  public static Optional<Object> item(Object operand, Object key) {
    return Optional.ofNullable(lookup(operand, key));
  }

  private static @Nullable Object lookup(Object operand, Object key) {
    if (operand instanceof Optional<?> optional) {
      return optional.isPresent() ? lookup(optional.get(), key) : null;
    }
    if (operand instanceof List<?> items) {
      if (!(key instanceof Number number) || number.doubleValue() != number.longValue()) {
        throw CelValues.noSuchOverload();
      }
      long position = number.longValue();
      return position < 0 || position >= items.size()
          ? null
          : CelValues.of(items.get((int) position));
    }
    if (!CelValues.isMap(operand)) {
      throw CelValues.noSuchOverload();
    }
    return CelValues.find(operand, key);
  }

  /** Returns {@code operand[key]}. A missing entry is an error unless the operand is optional. */
  public static Object index(Object operand, Object key) {
    Optional<Object> value = item(operand, key);
    if (operand instanceof Optional<?>) {
      return value;
    }
    return value.orElseThrow(() ->
        new EvaluationException(
            (operand instanceof List<?> ? "index out of bounds: " : "no such key: ")
                + CelValueFormatter.stringify(key)));
  }

  public static Optional<?> asOptional(Object value) {
    if (value instanceof Optional<?> optional) {
      return optional;
    }
    throw CelValues.noSuchOverload();
  }

  /** Implements {@code or} and {@code orValue}, evaluating the alternative only if needed. */
  static Object orElse(Object value, String function, CelEvalNode other, CelEvalNode.Frame frame) {
    Optional<?> optional = asOptional(value);
    if (optional.isEmpty()) {
      return other.run(frame);
    }
    return function.equals("or") ? optional : optional.get();
  }
}
