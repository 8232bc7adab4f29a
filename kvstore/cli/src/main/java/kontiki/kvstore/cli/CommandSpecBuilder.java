package kontiki.kvstore.cli;

import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ScopeType;

/**
 * Declares a command's flags and arguments in code. In a newly started process, picocli's
 * annotation scanning takes longer than the command itself (docs/decisions/0004), so the most
 * common commands use this class instead. The suppliers return their values once the command line
 * has been parsed. Not thread-safe.
 */
final class CommandSpecBuilder {
  private final CommandSpec spec;

  CommandSpecBuilder(Runnable command, String name, String description) {
    spec = CommandSpec.wrapWithoutInspection(command).name(name);
    spec.usageMessage().description(description);
    // Picocli would replace a key or value such as @notes with the words of that file.
    spec.parser().expandAtFiles(false);
  }

  CommandSpec spec() {
    return spec;
  }

  /** Sets the examples, which are printed verbatim below the help. */
  void examples(String... lines) {
    spec.usageMessage().footerHeading("%nExamples:%n").footer(lines);
  }

  Supplier<Boolean> flag(String name, String description) {
    return add(OptionSpec.builder(name).type(boolean.class).initialValue(false), description);
  }

  Supplier<Long> longOption(String name, String label, String description) {
    var option = OptionSpec.builder(name).type(long.class).initialValue(0L);
    return add(option.paramLabel(label), description);
  }

  Supplier<String> stringOption(
      String name, String label, String defaultValue, String description) {
    var option = OptionSpec.builder(name).type(String.class).initialValue(defaultValue);
    return add(option.paramLabel(label), description);
  }

  /** Adds an option that may appear before or after a subcommand's name. */
  <T> Supplier<T> inheritedOption(OptionSpec.Builder option, String description) {
    return add(option.scopeType(ScopeType.INHERIT), description);
  }

  private <T> Supplier<T> add(OptionSpec.Builder option, String description) {
    var added = option.description(description).build();
    spec.addOption(added);
    return added::getValue;
  }

  /** Adds a positional parameter that takes any number of arguments. */
  Supplier<List<String>> arguments(String label, String description) {
    var added =
        PositionalParamSpec.builder()
            .index("0..*")
            .arity("0..*")
            .type(List.class)
            .auxiliaryTypes(String.class)
            .initialValue(List.of())
            .paramLabel(label)
            .description(description)
            .build();
    spec.addPositional(added);
    return added::getValue;
  }
}
