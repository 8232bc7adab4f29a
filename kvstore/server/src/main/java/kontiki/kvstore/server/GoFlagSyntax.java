package kontiki.kvstore.server;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.Stack;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Converts what Go's flag package and etcd accept to what picocli expects: flags with one dash,
 * booleans such as {@code 1} and {@code T}, deprecated names, and empty values, which mean the
 * default unless the flag is in {@link #ALLOWS_EMPTY}.
 */
final class GoFlagSyntax implements IParameterPreprocessor {
  private static final Map<String, EtcdFlags.Flag> FLAGS = EtcdFlags.all();

  /**
   * Flags whose empty value differs from their default. Existing members depend on that for their
   * data directory and IDs. An empty CA file must not silently become the system's CAs.
   */
  private static final List<String> ALLOWS_EMPTY =
      List.of(
          "--advertise-client-urls",
          "--data-dir",
          "--feature-gates",
          "--initial-cluster-token",
          "--name",
          "--peer-trusted-ca-file",
          "--trusted-ca-file");

  @Override
  public boolean preprocess(
      Stack<String> arguments,
      CommandSpec command,
      @Nullable ArgSpec argument,
      Map<String, Object> info) {
    // As in etcd, the last occurrence of a repeated flag wins.
    command.commandLine().setOverwrittenOptionsAllowed(true);
    Set<String> reset = new HashSet<>();
    // The first argument is on top of the stack.
    List<String> normalized = normalize(arguments.reversed(), reset);
    arguments.clear();
    arguments.addAll(normalized.reversed());
    IDefaultValueProvider variables = command.defaultValueProvider();
    if (variables != null && !reset.isEmpty()) {
      // An empty flag overrides its environment variable, like any other flag.
      command.defaultValueProvider(other ->
          other instanceof OptionSpec option && reset.contains(option.longestName())
              ? null
              : variables.defaultValue(other));
    }
    return false;
  }

  /** Adds the flags that an empty value resets to their default to {@code reset}. */
  private static List<String> normalize(List<String> arguments, Set<String> reset) {
    List<String> result = new ArrayList<>();
    for (Iterator<String> rest = arguments.iterator(); rest.hasNext(); ) {
      String original = rest.next();
      String[] parts =
          DeprecatedFlags.translate(original.replaceFirst("^-(?!-)", "--")).split("=", 2);
      EtcdFlags.Flag flag = FLAGS.get(parts[0]);
      if (flag == null) {
        result.add(original);
      } else if (parts.length == 1 && (flag.isBoolean() || !rest.hasNext())) {
        result.add(flag.name());
      } else {
        String value = parts.length == 1 ? rest.next() : parts[1];
        if (value.isEmpty() && !ALLOWS_EMPTY.contains(flag.name())) {
          reset.add(flag.name());
          result.removeIf(earlier -> earlier.startsWith(flag.name() + "="));
        } else {
          result.add(flag.name() + "=" + (flag.isBoolean() ? booleanText(value) : value));
        }
      }
    }
    return result;
  }

  /**
   * Returns the environment with current names and plain booleans, and without variables that mean
   * the default.
   */
  static Map<String, String> normalize(Map<String, String> environment) {
    Map<String, String> set = new TreeMap<>(environment);
    List<String> allowsEmpty =
        ALLOWS_EMPTY.stream().map(UnsupportedEtcdFlagChecker::environmentVariable).toList();
    set.entrySet()
        .removeIf(entry -> entry.getValue().isEmpty() && !allowsEmpty.contains(entry.getKey()));
    Map<String, String> current = new TreeMap<>(DeprecatedFlags.translate(set));
    for (EtcdFlags.Flag flag : FLAGS.values()) {
      if (flag.isBoolean()) {
        current.computeIfPresent(
            UnsupportedEtcdFlagChecker.environmentVariable(flag.name()),
            (_, value) -> booleanText(value));
      }
    }
    return current;
  }

  /** Returns "true" or "false", or the text itself if it is not a boolean. */
  static String booleanText(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "1", "t", "true" -> "true";
      case "0", "f", "false" -> "false";
      default -> text;
    };
  }
}
