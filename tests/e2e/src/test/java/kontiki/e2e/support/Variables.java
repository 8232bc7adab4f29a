package kontiki.e2e.support;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads the environment variables that change a test. An empty variable counts as unset. */
public final class Variables {
  private Variables() {}

  public static Optional<String> text(String name) {
    return Optional.ofNullable(System.getenv(name)).filter(value -> !value.isBlank());
  }

  public static int number(String name, int defaultValue) {
    return text(name).map(Integer::parseInt).orElse(defaultValue);
  }

  /** Returns the words of a variable, which spaces separate. */
  public static List<String> words(String name) {
    return text(name).stream()
        .flatMap(value -> Pattern.compile(" +").splitAsStream(value.strip()))
        .toList();
  }
}
