package kontiki.kvstore.server;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Stack;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Converts what Go's flag package and etcd accept to what picocli expects: flags with one dash,
 * booleans such as {@code 1} and {@code T}, deprecated names, and empty values, which mean the
 * default.
 */
final class GoFlagSyntax implements IParameterPreprocessor {
  private static final Map<String, EtcdFlags.Flag> FLAGS = EtcdFlags.all();

  @Override
  public boolean preprocess(
      Stack<String> arguments,
      CommandSpec command,
      @Nullable ArgSpec argument,
      Map<String, Object> info) {
    // As in etcd, the last occurrence of a repeated flag wins.
    command.commandLine().setOverwrittenOptionsAllowed(true);
    // The first argument is on top of the stack.
    List<String> normalized = normalize(arguments.reversed());
    arguments.clear();
    arguments.addAll(normalized.reversed());
    return false;
  }

  private static List<String> normalize(List<String> arguments) {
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
        if (value.isEmpty()) {
          result.removeIf(earlier -> earlier.startsWith(flag.name() + "="));
        } else {
          result.add(flag.name() + "=" + (flag.isBoolean() ? booleanText(value) : value));
        }
      }
    }
    return result;
  }

  /** Returns the environment without empty variables, and with current names and plain booleans. */
  static Map<String, String> normalize(Map<String, String> environment) {
    Map<String, String> set = new TreeMap<>(environment);
    set.values().removeIf(String::isEmpty);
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
