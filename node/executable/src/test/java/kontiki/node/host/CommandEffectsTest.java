package kontiki.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import kontiki.base.cli.GroupCommand;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Checks that command-effects.txt says of every command whether it can destroy data. */
class CommandEffectsTest {
  private static final Path TABLE = Path.of("src/test/resources/command-effects.txt");

  private final Map<String, CommandSpec> commands = runnableCommands();

  @Test
  void everyCommandReadsChangesOrDestroys() throws IOException {
    List<String> classified = new ArrayList<>(listed("reads"));
    classified.addAll(listed("changes"));
    classified.addAll(listed("destroys").stream().distinct().toList());
    assertThat(classified)
        .as("the commands in command-effects.txt")
        .containsExactlyInAnyOrderElementsOf(commands.keySet());
  }

  @Test
  void everyDestroyingCommandTakesYes() throws IOException {
    assertThat(listed("destroys")).isNotEmpty().allMatch(name -> takesYes(commands.get(name)));
  }

  /** A phase takes the flags of its parent command. */
  private static boolean takesYes(CommandSpec command) {
    return (command.name().equals("phase") ? command.parent() : command).findOption("--yes")
        != null;
  }

  private static List<String> listed(String effect) throws IOException {
    List<String> names = new ArrayList<>();
    for (String line : Files.readAllLines(TABLE)) {
      if (line.startsWith(effect + " ")) {
        String withoutArguments = line.substring(effect.length()).split("[|<]", 2)[0];
        Stream.of(withoutArguments.split(",", -1)).map(String::strip).forEach(names::add);
      }
    }
    return names;
  }

  private static Map<String, CommandSpec> runnableCommands() {
    CommandLine root = Main.newCommandLine();
    CommandTable.ENTRIES.forEach(entry -> entry.addTo(root));
    Map<String, CommandSpec> found = new TreeMap<>();
    root.getSubcommands().values().forEach(line -> collect(line.getCommandSpec(), found));
    return found;
  }

  /** A group only prints its help, so it has no effect of its own. */
  private static void collect(CommandSpec command, Map<String, CommandSpec> found) {
    if (command.subcommands().isEmpty() || !(command.userObject() instanceof GroupCommand)) {
      found.put(command.qualifiedName().substring("kontiki ".length()), command);
    }
    command.subcommands().values().forEach(line -> collect(line.getCommandSpec(), found));
  }
}
