package kontiki.node.setup.cli.completion;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import kontiki.node.setup.spec.HostClusters;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Completes the last word of a command line: a subcommand, an option or a value.
 *
 * @param timeout how long to wait for the API server
 */
public record CommandCompleter(HostClusters clusters, Duration timeout) {

  /** Returns the sorted values that begin with {@code current}, or else the fallback. */
  public Completion complete(CommandSpec root, List<String> arguments, String current) {
    Completion all = candidates(new PartialCommand(root, arguments), current);
    List<String> matches =
        all.values().stream().filter(one -> one.startsWith(current)).distinct().sorted().toList();
    return matches.isEmpty() ? new Completion(matches, all.fallback()) : Completion.of(matches);
  }

  private Completion candidates(PartialCommand command, String current) {
    var values = new ValueCompleter(command, clusters, new ObjectCompleter(command, timeout));
    if (command.awaitingValue().isPresent()) {
      return values.ofOption(command.awaitingValue().get(), current);
    }
    if (command.isAfterDoubleDash()) {
      return Completion.NONE;
    }
    if (current.startsWith("-")) {
      // A value follows '=', or directly follows a short name.
      int valueAt = current.indexOf('=') + 1;
      String name = current.substring(0, Math.max(valueAt - 1, 0));
      if (current.matches("-[^-][^=].*")) {
        valueAt = 2;
        name = current.substring(0, 2);
      }
      String prefix = current.substring(0, valueAt);
      String value = current.substring(valueAt);
      return prefix.isEmpty()
          ? Completion.of(optionNames(command))
          : command
              .findOption(name)
              .map(option -> values.ofOption(option, value).withPrefix(prefix))
              .orElse(Completion.NONE);
    }
    Completion positional = values.ofPositional(current);
    List<String> words = new ArrayList<>(positional.values());
    if (command.positionals().isEmpty()) {
      command
          .spec()
          .subcommands()
          .forEach((name, subcommand) -> {
            CommandSpec spec = subcommand.getCommandSpec();
            if (!spec.usageMessage().hidden() && name.equals(spec.name())) {
              words.add(name);
            }
          });
    }
    return new Completion(words, positional.fallback());
  }

  private static List<String> optionNames(PartialCommand command) {
    return command.spec().options().stream()
        .filter(option -> !option.hidden())
        .filter(option -> option.isMultiValue() || command.option(option.longestName()).isEmpty())
        .map(OptionSpec::names)
        .flatMap(Stream::of)
        .toList();
  }
}
