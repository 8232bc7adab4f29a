package kontiki.node.gateway.objects;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Reads the ingress-nginx annotations of one Ingress, and tracks which are unread. A parser rejects
 * a value by throwing {@link IllegalArgumentException}.
 */
final class NginxAnnotationReader {
  static final String PREFIX = "nginx.ingress.kubernetes.io/";
  static final int MAX_VALUE_LENGTH = 32 << 10;

  private final Map<String, String> all;
  private final SortedMap<String, String> unread;
  private final IngressProblemCollector problems;

  NginxAnnotationReader(Map<String, String> all, IngressProblemCollector problems) {
    this.all = all;
    this.unread = new TreeMap<>(all);
    this.problems = problems;
  }

  boolean has(String name) {
    return all.containsKey(PREFIX + name);
  }

  /** Reads a value that affects access or routing. If it is invalid, the Ingress is blocked. */
  <T> Optional<T> strict(String name, Function<String, T> parser) {
    return read(name, parser, problems::block);
  }

  /** Reads a value that affects whole hosts. If it is invalid, they are blocked. */
  <T> Optional<T> strictForHosts(String name, Function<String, T> parser) {
    return read(name, parser, problems::blockHosts);
  }

  /** Reads a tuning value. If it is invalid, the default applies. */
  <T> Optional<T> lenient(String name, Function<String, T> parser) {
    return read(
        name,
        parser,
        reason ->
            problems.add(
                IngressProblem.Reason.ANNOTATION_IGNORED, "The default applies: " + reason));
  }

  private <T> Optional<T> read(
      String name, Function<String, T> parser, Consumer<String> onInvalid) {
    String value = all.get(PREFIX + name);
    unread.remove(PREFIX + name);
    if (value == null) {
      return Optional.empty();
    }
    try {
      require(
          value.length() <= MAX_VALUE_LENGTH,
          "it is longer than " + MAX_VALUE_LENGTH + " characters");
      return Optional.of(parser.apply(value.strip()));
    } catch (IllegalArgumentException e) {
      onInvalid.accept("the annotation " + PREFIX + name + " cannot be used: " + e.getMessage());
      return Optional.empty();
    }
  }

  /** Reads a tuning value that is a whole number. */
  Optional<Integer> count(String name) {
    return lenient(name, NginxAnnotationReader::wholeNumber);
  }

  static int wholeNumber(String text) {
    require(text.matches("[0-9]{1,9}"), "it must be a whole number");
    return Integer.parseInt(text);
  }

  /**
   * Reads a list of what is allowed. An invalid entry is left out, which allows less. If no entry
   * is valid, the Ingress is blocked.
   */
  <T> Optional<List<T>> allowed(String name, int maxEntries, Function<String, T> parser) {
    return strict(
        name,
        text -> {
          List<String> entries = list(text, maxEntries, entry -> entry);
          List<T> valid = new ArrayList<>();
          List<String> errors = new ArrayList<>();
          for (String entry : entries) {
            try {
              valid.add(parser.apply(entry));
            } catch (IllegalArgumentException e) {
              errors.add("'" + entry + "' is invalid: " + e.getMessage());
            }
          }
          if (!errors.isEmpty()) {
            require(!valid.isEmpty(), errors.getFirst());
            problems.add(
                IngressProblem.Reason.ANNOTATION_IGNORED,
                "Only %d of the %d entries of %s apply. %s"
                    .formatted(valid.size(), entries.size(), PREFIX + name, errors.getFirst()));
          }
          return valid;
        });
  }

  SortedMap<String, String> unread() {
    return unread;
  }

  static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }

  static boolean bool(String text) {
    return List.of("true", "t", "1").contains(oneOf(text, "true", "false", "t", "f", "1", "0"));
  }

  static boolean isTrue(String text) {
    return text.strip().matches("(?i)true|t|1");
  }

  static boolean isFalse(String text) {
    return text.strip().matches("(?i)false|f|0");
  }

  /** Returns the choice that matches, ignoring case, in its canonical spelling. */
  static String oneOf(String text, String... choices) {
    return Arrays.stream(choices)
        .filter(text::equalsIgnoreCase)
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException("the supported values are " + String.join(", ", choices)));
  }

  static long seconds(String text) {
    require(text.matches("[0-9]{1,9}s?"), "it must be a number of seconds");
    return Long.parseLong(text.replace("s", ""));
  }

  static long bytes(String text) {
    require(
        text.matches("[0-9]{1,15}|[0-9]{1,9}[kKmMgG]"), "it must be a size such as 512k, 8m or 1g");
    int unit = "kmg".indexOf(text.toLowerCase(Locale.ROOT).charAt(text.length() - 1)) + 1;
    return Long.parseLong(unit == 0 ? text : text.substring(0, text.length() - 1)) << (10 * unit);
  }

  /** Parses a comma-separated list. */
  static <T> List<T> list(String text, int maxEntries, Function<String, T> parser) {
    List<String> entries =
        Arrays.stream(text.split(",", -1))
            .map(String::strip)
            .filter(entry -> !entry.isEmpty())
            .toList();
    require(entries.size() <= maxEntries, "it has more than " + maxEntries + " entries");
    return entries.stream().map(parser).toList();
  }
}
