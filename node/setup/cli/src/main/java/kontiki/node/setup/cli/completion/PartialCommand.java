package kontiki.node.setup.cli.completion;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The finished words of a command line, matched against the picocli model. Unlike picocli's parser,
 * it accepts an incomplete line and converts no value. Not thread-safe.
 */
final class PartialCommand {
  private final Map<String, String> options = new HashMap<>();
  private final List<String> positionals = new ArrayList<>();
  private CommandSpec spec;
  private @Nullable OptionSpec awaitingValue;
  private boolean afterDoubleDash;

  PartialCommand(CommandSpec root, List<String> words) {
    spec = root;
    words.forEach(this::add);
  }

  private void add(String word) {
    CommandLine subcommand = spec.subcommands().get(word);
    if (awaitingValue != null) {
      options.put(awaitingValue.longestName(), word);
      awaitingValue = null;
    } else if (afterDoubleDash) {
      positionals.add(word);
    } else if (word.equals("--")) {
      afterDoubleDash = true;
    } else if (word.matches("--.+")) {
      String[] parts = word.split("=", 2);
      findOption(parts[0])
          .ifPresent(option -> addOption(option, parts.length > 1 ? parts[1] : null));
    } else if (word.matches("-.+")) {
      addShortOptions(word);
    } else if (subcommand != null && positionals.isEmpty()) {
      spec = subcommand.getCommandSpec();
    } else {
      positionals.add(word);
    }
  }

  /** Reads forms such as {@code -it}, {@code -nshop} and {@code -n=shop}. */
  private void addShortOptions(String word) {
    for (int at = 1; at < word.length(); at++) {
      OptionSpec option = findOption("-" + word.charAt(at)).orElse(null);
      if (option == null) {
        return;
      }
      String rest = word.substring(at + 1);
      addOption(option, rest.isEmpty() ? null : rest.replaceFirst("^=", ""));
      if (option.arity().max() > 0) {
        return;
      }
    }
  }

  private void addOption(OptionSpec option, @Nullable String value) {
    if (value == null && option.arity().min() > 0) {
      awaitingValue = option;
    } else {
      options.put(option.longestName(), Objects.requireNonNullElse(value, ""));
    }
  }

  /** Finds an option. {@code ctl} also accepts its subcommands' options before the subcommand. */
  Optional<OptionSpec> findOption(String name) {
    return isUnder("ctl")
        ? findBelow(spec, name)
        : Optional.ofNullable(spec.optionsMap().get(name));
  }

  private static Optional<OptionSpec> findBelow(CommandSpec command, String name) {
    return Optional.ofNullable(command.optionsMap().get(name))
        .or(() ->
            command.subcommands().values().stream()
                .flatMap(one -> findBelow(one.getCommandSpec(), name).stream())
                .findFirst());
  }

  /** Returns the innermost command that the words name. */
  CommandSpec spec() {
    return spec;
  }

  /** Returns whether this is the given command, such as "ctl rollout", or a subcommand of it. */
  boolean isUnder(String path) {
    return (spec.qualifiedName() + " ").startsWith(spec.root().name() + " " + path + " ");
  }

  /** Returns the last value given for an option, by its longest name. Empty text for a flag. */
  Optional<String> option(String name) {
    return Optional.ofNullable(options.get(name));
  }

  List<String> positionals() {
    return positionals;
  }

  /** Returns the option whose value is the next word. */
  Optional<OptionSpec> awaitingValue() {
    return Optional.ofNullable(awaitingValue);
  }

  boolean isAfterDoubleDash() {
    return afterDoubleDash;
  }
}
