package kontiki.orchestrator.api.cel;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Evaluates a {@code messageExpression} and validates its result. */
final class Messages {
  private static final int MOST_BYTES = 5 * 1024;

  private Messages() {}

  /**
   * Returns the message, or null if evaluation fails or the result is not a non-empty, single-line
   * string of at most 5 KiB.
   */
  static @Nullable String of(Expression expression, Variables variables, Budget budget) {
    Object value;
    try {
      value = expression.evaluate(variables, budget);
    } catch (EvaluationException failed) {
      return null;
    }
    if (!(value instanceof String text)) {
      return null;
    }
    String message = text.strip();
    boolean fits =
        !message.isEmpty()
            && message.indexOf('\n') < 0
            && message.getBytes(StandardCharsets.UTF_8).length <= MOST_BYTES;
    return fits ? message : null;
  }
}
