package kontiki.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import kontiki.base.cli.ClusterNames;
import kontiki.orchestrator.client.KubeConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Checks that one flag selects a named cluster in every command. */
class ClusterSelectionTest {
  /** The commands that have no named cluster to act on, with their subcommands. */
  private static final List<String> EXEMPT =
      List.of(
          // A multi-node cluster has no name, and does not share its host.
          "init",
          "join",
          "reset",
          "migrate",
          "upgrade cluster",
          // These work on files, or start their own servers.
          "config",
          "compose config",
          "compose convert",
          "compose version",
          "monitoring rules",
          "completion",
          "envtest",
          "test-cluster",
          "chaos",
          // This takes the flags of its parent.
          "upgrade apply phase");

  @TempDir private Path directory;
  private final StringWriter err = new StringWriter();

  private static List<CommandSpec> commands() {
    CommandLine root = Main.newCommandLine();
    CommandTable.ENTRIES.stream()
        .filter(entry -> !entry.isLongRunning() && !entry.group().isEmpty())
        .forEach(entry -> entry.addTo(root));
    return root.getSubcommands().values().stream().flatMap(ClusterSelectionTest::leaves).toList();
  }

  private static Stream<CommandSpec> leaves(CommandLine command) {
    if (command.getCommandSpec().usageMessage().hidden()) {
      return Stream.empty();
    }
    return command.getSubcommands().isEmpty()
        ? Stream.of(command.getCommandSpec())
        : command.getSubcommands().values().stream()
            .distinct()
            .flatMap(ClusterSelectionTest::leaves);
  }

  private static boolean isUnder(CommandSpec command, String words) {
    return (command.qualifiedName() + " ").startsWith("kontiki " + words + " ");
  }

  private static boolean hasFlag(CommandSpec command) {
    OptionSpec flag = command.optionsMap().get(ClusterNames.FLAG);
    return flag != null
        && Stream.of(flag.converters()).anyMatch(ClusterNames.Converter.class::isInstance);
  }

  @Test
  void everyCommandThatActsOnAClusterHasTheFlag() {
    assertThat(commands())
        .filteredOn(command -> EXEMPT.stream().noneMatch(words -> isUnder(command, words)))
        .hasSizeGreaterThan(100)
        .filteredOn(command -> !hasFlag(command))
        .map(CommandSpec::qualifiedName)
        .isEmpty();
  }

  @Test
  void theExceptionsAreCommands() {
    List<CommandSpec> commands = commands();
    assertThat(EXEMPT)
        .allMatch(words ->
            commands.stream().anyMatch(command -> isUnder(command, words) && !hasFlag(command)));
    assertThat(commands)
        .map(CommandSpec::qualifiedName)
        .containsAll(ClusterSelectionCheck.WITHOUT_CLUSTER);
  }

  /** These commands only read, so that a defect cannot change a cluster on this host. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          status --cluster-name missing                         | no cluster named missing
          status --name missing                                 | no cluster named missing
          status --cluster-name=                                | a cluster name has
          status --cluster-name a --name b                      | only once
          cis --cluster-name missing                            | no cluster named missing
          image ls --cluster-name missing                       | no cluster named missing
          image --cluster missing ls                            | no cluster named missing
          image --cluster a ls --cluster-name b                 | only once
          registry --cluster-name missing                       | no cluster named missing
          secrets status --cluster-name missing                 | no cluster named missing
          kv get a --cluster-name missing                       | no cluster named missing
          kv endpoint status --cluster --cluster-name missing   | no cluster named missing
          kv get a --cluster-name=                              | a cluster name has
          kv get a --data-dir=                                  | is empty
          kv --cluster-name a get a --cluster-name b            | only once
          kv get a --cluster-name a --endpoints http://127.0.0.1:1 | may be different clusters
          kv get a --cluster-name a --endpoints 127.0.0.1:1 --cacert CONFIG | may be different
          kv snapshot status CONFIG --cluster-name a            | does not connect to a cluster
          pki list --cluster-name missing                       | no cluster named missing
          pki list --dir=                                       | --dir is empty
          ctl get pods --cluster-name missing --kubeconfig CONFIG | no cluster named missing
          ctl --cluster-name east get pods --kubeconfig CONFIG  | cluster east has no certificate-authority
          ctl get pods --cluster-name= --kubeconfig CONFIG      | a cluster name has
          ctl get pods --cluster-name east --context prod --kubeconfig CONFIG | different clusters
          ctl get pods --cluster-name east --contexts prod --kubeconfig CONFIG | cannot be used with
          compose -p a ps --cluster-name missing --kubeconfig CONFIG | no cluster named missing
          federation clusters --cluster-name missing --kubeconfig CONFIG | no cluster named missing
          token list --cluster-name missing --kubeconfig CONFIG | no cluster named missing
          """)
  void neverFallsBackToAnotherCluster(String command, String message) throws IOException {
    Path file = directory.resolve("config");
    KubeConfig.parse(
            """
            current-context: prod
            contexts:
            - {name: prod, context: {cluster: prod, user: me}}
            - {name: kontiki-east, context: {cluster: east, user: me}}
            clusters:
            - {name: prod, cluster: {server: "http://127.0.0.1:1"}}
            - {name: east, cluster: {server: "http://127.0.0.1:2"}}
            users: [{name: me, user: {token: none}}]
            """,
            directory)
        .write(file);
    String[] arguments = command.replace("CONFIG", file.toString()).split(" ");

    int code = Main.run(new PrintWriter(Writer.nullWriter()), new PrintWriter(err), arguments);

    assertThat(err.toString()).contains(message);
    assertThat(code).isNotZero();
  }
}
