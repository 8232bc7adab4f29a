package kontiki.node.setup.cli.completion;

import java.util.Collection;
import java.util.List;

/**
 * What may stand at the cursor.
 *
 * @param values whole words; the user continues those that end with '=' or '/'
 * @param fallback what the shell completes by itself if no value matches
 */
public record Completion(List<String> values, Fallback fallback) {
  static final Completion NONE = new Completion(List.of(), Fallback.NONE);

  /** The paths that a shell can complete. */
  public enum Fallback {
    NONE,
    FILES,
    DIRECTORIES
  }

  static Completion of(Collection<String> values) {
    return new Completion(List.copyOf(values), Fallback.NONE);
  }

  Completion withPrefix(String prefix) {
    return new Completion(values.stream().map(prefix::concat).toList(), fallback);
  }
}
