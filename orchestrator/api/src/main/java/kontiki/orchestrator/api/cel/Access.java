package kontiki.orchestrator.api.cel;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Implements CEL field selection and indexing, including on optional values. */
final class Access {
  private Access() {}

  /** Selects a field by its CEL identifier, which may be escaped. */
  static Optional<Object> field(Object owner, String identifier) {
    if (owner instanceof Optional<?> optional) {
      return optional.isPresent() ? field(optional.get(), identifier) : Optional.empty();
    }
    Object value = Values.find(owner, identifier);
    if (value == null && identifier.contains("__")) {
      value = Values.find(owner, Escaping.unescape(identifier));
    }
    return Optional.ofNullable(value);
  }

  /** Returns {@code operand[key]}, or empty if there is no such entry. */
  static Optional<Object> item(Object owner, Object key) {
    return Optional.ofNullable(at(owner, key));
  }

  private static @Nullable Object at(Object owner, Object key) {
    if (owner instanceof Optional<?> optional) {
      return optional.isPresent() ? at(optional.get(), key) : null;
    }
    if (owner instanceof List<?> items) {
      if (!(key instanceof Number number) || number.doubleValue() != number.longValue()) {
        throw EvaluationException.noSuchOverload();
      }
      long at = number.longValue();
      return at < 0 || at >= items.size() ? null : Values.of(items.get((int) at));
    }
    if (!Values.isMap(owner)) {
      throw EvaluationException.noSuchOverload();
    }
    return Values.find(owner, key);
  }

  /** Returns {@code operand[key]}. A missing entry is an error unless the operand is optional. */
  static Object index(Object owner, Object key) {
    Optional<Object> value = item(owner, key);
    if (owner instanceof Optional<?>) {
      return value;
    }
    return value.orElseThrow(() ->
        new EvaluationException(
            (owner instanceof List<?> ? "index out of bounds: " : "no such key: ")
                + Texts.of(key)));
  }

  static Optional<?> optional(Object value) {
    if (value instanceof Optional<?> optional) {
      return optional;
    }
    throw EvaluationException.noSuchOverload();
  }

  /**
   * Implements {@code or} and {@code orValue}. The alternative is evaluated only if it is needed.
   */
  static Object otherwise(Object value, String function, Program other, Program.Frame frame) {
    Optional<?> optional = optional(value);
    if (optional.isEmpty()) {
      return other.run(frame);
    }
    return function.equals("or") ? optional : optional.get();
  }
}
