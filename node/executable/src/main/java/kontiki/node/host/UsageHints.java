package kontiki.node.host;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import kontiki.base.cli.ClusterNames;
import kontiki.base.cli.UsageErrorFormatter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Adds to a usage error what the user probably meant. */
final class UsageHints {
  /** The options with which a user may try to select a cluster. */
  private static final Set<String> CLUSTER_OPTIONS =
      Set.of(ClusterNames.FLAG, "--name", "--cluster", "--context", "--data-dir", "--dir");

  /** The programs that users know, and the commands that replace them. */
  private static final Map<String, String> REPLACEMENTS =
      Map.of("kubectl", "ctl", "etcdctl", "kv", "etcdutl", "kv", "docker-compose", "compose");

  private UsageHints() {}

  /** Returns the message on one line, without the prefix. */
  static String text(ParameterException failure) {
    Optional<String> hint =
        failure instanceof UnmatchedArgumentException unmatched
                && unmatched.isUnknownOption()
                && CLUSTER_OPTIONS.contains(
                    unmatched.getUnmatched().getFirst().replaceFirst("=.*", ""))
            ? clusterOption(failure.getCommandLine().getCommandSpec())
            : Optional.empty();
    return UsageErrorFormatter.text(failure)
        + hint.map("; select a cluster with "::concat).orElse("");
  }

  private static Optional<String> clusterOption(CommandSpec command) {
    String hint = ClusterNames.FLAG + " NAME";
    if (selectsCluster(command)) {
      return Optional.of(hint);
    }
    return command.parent() != null
            && command.subcommands().values().stream()
                .anyMatch(subcommand -> selectsCluster(subcommand.getCommandSpec()))
        ? Optional.of(hint + " after the subcommand")
        : Optional.empty();
  }

  private static boolean selectsCluster(CommandSpec command) {
    return command.optionsMap().containsKey(ClusterNames.FLAG);
  }

  /** Describes an unknown top-level command, which may be one of {@code ctl} or {@code kv}. */
  static String unknownCommand(String word) {
    return UsageErrorFormatter.unknownCommand(
        word,
        Optional.ofNullable(REPLACEMENTS.get(word))
            .or(() -> subcommand("ctl", word))
            .or(() -> subcommand("kv", word))
            .or(() ->
                UsageErrorFormatter.closest(
                    word, CommandTable.ENTRIES.stream().map(CommandTable.Entry::name).toList())));
  }

  private static Optional<String> subcommand(String parent, String word) {
    var command = CompletionCommand.model(List.of(parent)).subcommands().get(parent);
    return Optional.ofNullable(command)
        .filter(one -> one.getSubcommands().containsKey(word))
        .map(_ -> parent + " " + word);
  }
}
