package kontiki.node.kubelet.runtime;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Expands {@code $(NAME)} references. Unknown names are left unchanged, and {@code $$} is an
 * escaped dollar sign (docs: "Define Dependent Environment Variables").
 */
final class VariableExpander {
  /** Linux's limit on a program's argument or variable (MAX_ARG_STRLEN with 64 KiB pages). */
  static final int MAX_LENGTH = 2 << 20;

  private VariableExpander() {}

  /**
   * Expands the text, and charges the result to the budget as it grows.
   *
   * @param values returns null for an unknown name
   */
  static String expand(
      String text, Function<String, @Nullable String> values, PodSetupHeapLimiter budget) {
    budget.charge(text.length());
    StringBuilder out = new StringBuilder();
    int lastClose = text.lastIndexOf(')');
    int position = 0;
    while (position < text.length()) {
      if (text.startsWith("$(", position) && position < lastClose) {
        int close = text.indexOf(')', position);
        String value = values.apply(text.substring(position + 2, close));
        value = value == null ? text.substring(position, close + 1) : value;
        budget.charge(value.length());
        if (out.length() + value.length() > MAX_LENGTH) {
          throw new ContainerConfigException(
              "expanding $(...) references gives more than %d MiB of text: shorten the variables"
                  .formatted(MAX_LENGTH >> 20));
        }
        out.append(value);
        position = close + 1;
      } else {
        out.append(text.charAt(position));
        position += text.startsWith("$$", position) ? 2 : 1;
      }
    }
    return out.toString();
  }
}
