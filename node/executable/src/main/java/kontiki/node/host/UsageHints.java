package kontiki.node.host;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import kontiki.base.cli.UsageErrorFormatter;
import kontiki.node.setup.spec.HostClusters;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Adds to a usage error what the user probably meant. */
final class UsageHints {
  /** The options with which the various commands select a cluster. */
  private static final Set<String> CLUSTER_OPTIONS =
      Set.of("--name", "--cluster", "--context", "--data-dir", "--dir");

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
    String directory = HostClusters.LOCAL.namedRoot() + "/NAME";
    if (command.optionsMap().containsKey("--context")) {
      return Optional.of("--context kontiki-NAME");
    }
    return Optional.ofNullable(
        switch (command.qualifiedName().replaceFirst("^\\S+ (\\S+).*", "$1")) {
          case "pki" -> command.findOption("--dir") == null ? null : "--dir " + directory + "/pki";
          case "kv" -> "--data-dir " + directory;
          case "image" -> "--cluster NAME";
          case "up", "down", "status", "doctor", "backup", "upgrade", "secrets", "registry" ->
              command.findOption("--name") == null ? null : "--name NAME";
          default -> null;
        });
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
