package kontiki.orchestrator.api.cel;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Evaluates a {@code messageExpression} and validates its result. */
final class MessageExpressionEvaluator {
  private static final int MAX_BYTES = 5 * 1024;

  private MessageExpressionEvaluator() {}

  /**
   * Returns the message, or null if evaluation fails or the result is not a non-empty, single-line
   * string of at most 5 KiB.
   */
  static @Nullable String evaluate(Expression expression, Variables variables, Budget budget) {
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
    boolean valid =
        !message.isEmpty()
            && message.indexOf('\n') < 0
            && message.getBytes(StandardCharsets.UTF_8).length <= MAX_BYTES;
    return valid ? message : null;
  }
}
