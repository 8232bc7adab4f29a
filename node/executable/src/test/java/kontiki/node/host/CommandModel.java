package kontiki.node.host;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Gives the documentation tests the program's own picocli model. It runs no command. */
public final class CommandModel {
  private CommandModel() {}

  /** Returns the root command, with the subcommands that {@link Main} builds for the arguments. */
  public static CommandLine forArguments(String... arguments) {
    CommandLine root = Main.newCommandLine();
    Main.findCommand(arguments).ifPresent(entry -> entry.addTo(root, arguments));
    return root;
  }

  /** Returns the visible top-level commands with all their subcommands, by help group. */
  public static Map<String, List<CommandSpec>> visibleCommands() {
    CommandLine root = Main.newCommandLine();
    Map<String, List<CommandSpec>> groups = new LinkedHashMap<>();
    for (CommandTable.Entry entry : CommandTable.ENTRIES) {
      if (!entry.group().isEmpty()) {
        entry.addTo(root);
        groups
            .computeIfAbsent(entry.group(), _ -> new ArrayList<>())
            .add(root.getSubcommands().get(entry.name()).getCommandSpec());
      }
    }
    return groups;
  }

  /** Returns the description of a top-level command in {@code kontiki --help}. */
  public static String summary(CommandSpec command) {
    return CommandTable.find(command.name()).orElseThrow().description();
  }
}
