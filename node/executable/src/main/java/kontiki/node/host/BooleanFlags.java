package kontiki.node.host;

import java.util.List;
import java.util.Locale;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;

/** Reads the values of boolean flags as kubectl does. */
final class BooleanFlags {
  private BooleanFlags() {}

  /** Applies to the command line and the subcommands that it has now. */
  static void install(CommandLine line) {
    line.registerConverter(boolean.class, BooleanFlags::parse);
    line.registerConverter(Boolean.class, BooleanFlags::parse);
    line.setExecutionStrategy(parsed -> {
      parsed.asCommandLineList().forEach(command -> rejectEmpty(command, parsed.originalArgs()));
      return new CommandLine.RunLast().execute(parsed);
    });
  }

  private static boolean parse(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "true", "t", "1" -> true;
      case "false", "f", "0" -> false;
      default -> throw new TypeConversionException("'" + text + "' is not true or false");
    };
  }

  /** Picocli reads an empty value as false, so "--keep-data=$UNSET" would delete the data. */
  private static void rejectEmpty(CommandLine command, List<String> arguments) {
    List<String> words = arguments.stream().takeWhile(word -> !word.equals("--")).toList();
    for (OptionSpec option : command.getParseResult().matchedOptions()) {
      for (String name : option.names()) {
        if (option.typeInfo().isBoolean() && words.contains(name + "=")) {
          throw new ParameterException(command, name + " has an empty value: use true or false");
        }
      }
    }
  }
}
