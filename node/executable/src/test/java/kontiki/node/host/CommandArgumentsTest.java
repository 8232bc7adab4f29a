package kontiki.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import kontiki.node.setup.cli.completion.CommandCompleter;
import kontiki.node.setup.spec.ClusterSlot;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ExternalTrafficSettings;
import kontiki.node.setup.spec.HostClusters;
import kontiki.node.setup.spec.IpFamilyMode;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.node.setup.spec.ProcessMode;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;

/** Checks each argument of each command against the parser. No command is run. */
class CommandArgumentsTest {
  private static final List<CommandSpec> COMMANDS =
      CommandModel.visibleCommands().values().stream()
          .flatMap(List::stream)
          .flatMap(CommandArgumentsTest::withSubcommands)
          .toList();

  @TempDir Path directory;

  @BeforeAll
  static void collectErrors() {
    COMMANDS.forEach(command -> command.parser().collectErrors(true));
  }

  private static Stream<CommandSpec> withSubcommands(CommandSpec command) {
    return Stream.concat(
        Stream.of(command),
        command.subcommands().values().stream()
            .distinct()
            .flatMap(one -> withSubcommands(one.getCommandSpec())));
  }

  private static List<String> path(CommandSpec command) {
    return Stream.of(command.qualifiedName().split(" ")).skip(1).toList();
  }

  /** Returns the options that take a value, and the first positional parameter. */
  private static List<ArgSpec> arguments(CommandSpec command) {
    return command.args().stream()
        .filter(one -> !one.inherited() && one.arity().max() > 0)
        .filter(one -> !(one instanceof PositionalParamSpec at) || at.index().contains(0))
        .toList();
  }

  private static String prefix(ArgSpec argument) {
    return argument instanceof OptionSpec option ? option.longestName() + "=" : "";
  }

  /** Returns all usage errors of the words, including those for missing arguments. */
  private static List<ParameterException> errors(CommandSpec command, String... words) {
    String[] all = Stream.concat(path(command).stream(), Stream.of(words)).toArray(String[]::new);
    try {
      return command.root().commandLine().parseArgs(all).asCommandLineList().stream()
          .flatMap(line -> line.getParseResult().errors().stream())
          .map(ParameterException.class::cast)
          .toList();
    } catch (ParameterException fromPreprocessor) {
      return List.of(fromPreprocessor);
    }
  }

  @Test
  void parserAcceptsEveryCompletedValue() {
    var completer =
        new CommandCompleter(
            new HostClusters(directory.resolve("spec"), directory.resolve("data")), Duration.ZERO);
    Set<String> offered = new HashSet<>();
    for (CommandSpec command : COMMANDS) {
      List<String> words = new ArrayList<>(path(command));
      words.add("--kubeconfig=" + directory.resolve("none"));
      for (ArgSpec argument : arguments(command)) {
        for (String word : completer.complete(command.root(), words, prefix(argument)).values()) {
          offered.add(String.join(" ", path(command)) + " " + word);
          assertThat(errors(command, word))
              .as("%s %s", command.qualifiedName(), word)
              .noneMatch(error -> error.getArgSpec() != null)
              .noneMatch(CommandLine.UnmatchedArgumentException.class::isInstance);
        }
      }
    }
    assertThat(offered)
        .contains(
            "pki issue store-peer",
            "pki issue --use=client",
            "up --proxy-mode=ipvs",
            "init --pod-network=vxlan",
            "up --ip-family=dual",
            "ctl get --output=wide",
            "ctl get --output=custom-columns=",
            "ctl apply --output=jsonpath=",
            "ctl apply --dry-run=server",
            "status --output=json",
            "kv --write-out=table",
            "kv get --consistency=s",
            "etcd --tls-min-version=TLS1.3",
            "apiserver --tls-min-version=VersionTLS13",
            "completion fish")
        .doesNotContain(
            "ctl apply --output=wide",
            "status --output=yaml",
            "etcd --tls-min-version=VersionTLS13",
            "ctl create secret generic --type=NodePort");
  }

  @Test
  void completesClusterNamesOnlyWhereAClusterIsMeant() throws IOException {
    var host = new HostClusters(directory.resolve("spec"), directory.resolve("data"));
    NetworkSpec network = IpFamilyMode.IPV4.network().inSlot(new ClusterSlot("west", 1));
    Path data = Files.createDirectories(host.namedRoot().resolve("west"));
    ClusterSpec west =
        ClusterSpec.create(
            data, 1, 1, ProcessMode.SHARED, network, ExternalTrafficSettings.development(network));
    west.write(west.layout().spec());
    var completer = new CommandCompleter(host, Duration.ZERO);
    Predicate<String> offersWest =
        line -> {
          List<String> words = List.of(line.split(" "));
          return completer
              .complete(CompletionCommand.model(words), words, "")
              .values()
              .contains("west");
        };
    assertThat(
            List.of(
                "up --name",
                "kv get --cluster-name",
                "down --name",
                "registry set --name",
                "image ls --cluster"))
        .allMatch(offersWest);
    assertThat(List.of("image load --name", "ctl expose --name", "etcd --name"))
        .noneMatch(offersWest);
  }

  @Test
  void usageErrorsShowNoParserInternals() {
    Set<String> messages = new HashSet<>();
    for (CommandSpec command : COMMANDS) {
      List<ParameterException> errors = new ArrayList<>(errors(command));
      errors.addAll(errors(command, "a", "b", "c", "-hx", "--none"));
      errors.addAll(errors(command, "a", "b", "c"));
      for (ArgSpec argument : arguments(command)) {
        String word = prefix(argument) + "%?";
        errors.addAll(errors(command, word, word));
      }
      errors.forEach(error -> messages.add(UsageHints.text(error)));
    }
    assertThat(messages)
        .hasSizeGreaterThan(100)
        .filteredOn(message ->
            message.matches(
                ".*((?<!--)index|positional|java\\.|Exception|Error:|Unmatched|cannot convert"
                    + "|invoke|case-sensitive|option option"
                    + "|not an? (int|long|double|boolean)\\b).*"))
        .isEmpty();
  }
}
